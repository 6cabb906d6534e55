package io.cartwheel.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.Finding.Severity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class LatestCheckupTest {
  private static final Checkup CLEAN = Checkup.of(Map.of());

  private final Queue<Runnable> runs = new ArrayDeque<>();
  private long nanos;
  private Supplier<Optional<Checkup>> doctor = () -> Optional.of(CLEAN);
  private final LatestCheckup latest =
      new LatestCheckup(() -> doctor.get(), runs::add, () -> nanos);

  @Test
  void pages_shareOneRun_andDoNotWaitForIt() {
    for (int page = 0; page < 1_000; page++) {
      assertNull(latest.get());
      nanos += LatestCheckup.PAUSE_NANOS;
    }
    assertEquals(1, runs.size());
    runs.remove().run();

    nanos += LatestCheckup.PAUSE_NANOS - 1;
    assertEquals(CLEAN, latest.get());
    assertEquals(0, runs.size());

    nanos++;
    assertEquals(CLEAN, latest.get());
    assertEquals(1, runs.size());
  }

  @Test
  void resultFromBeforeThePagesWereClosed_isNotShown() {
    latest.get();
    runs.remove().run();

    nanos += LatestCheckup.VALID_NANOS + 1;

    assertNull(latest.get());
  }

  @Test
  void runThatFails_leavesNoVerdict_andIsRepeatedAfterAPause() {
    latest.get();
    runs.remove().run();
    doctor =
        () -> {
          throw new IllegalStateException("on purpose");
        };
    nanos += LatestCheckup.PAUSE_NANOS;
    latest.get();

    runs.remove().run();

    assertNull(latest.get());
    assertEquals(0, runs.size());
    nanos += LatestCheckup.PAUSE_NANOS;
    latest.get();
    assertEquals(1, runs.size());
  }

  @Test
  void manyWarnings_areCounted_andHideNoFailure() {
    List<Finding> all =
        new ArrayList<>(Collections.nCopies(500, new Finding(Severity.WARNING, "w", "")));
    all.add(new Finding(Severity.FAILURE, "f", ""));

    Checkup checkup = Checkup.of(Map.of("heap", all));

    assertEquals(List.of(1, 500), List.of(checkup.failures(), checkup.warnings()));
    assertEquals(Checkup.MAX_FINDINGS, checkup.findings().size());
    assertTrue(checkup.findings().get(0).isFailure());
  }
}
