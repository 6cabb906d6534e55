package io.cartwheel.cluster.bus.order;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.request.ExpiryCheck.Verdict;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExpiryChecksTest {
  private static final int KEYS = 1_000;

  private final SimulatedTime time = new SimulatedTime(1);
  private final List<Key> confirmed = new ArrayList<>();
  private final ExpiryChecks checks =
      new ExpiryChecks(time.newLoop(), (key, row, isStored) -> confirmed.add(key), 20_000);
  private Verdict verdict = Verdict.EXPIRED;

  @BeforeEach
  void answerAfterAMillisecond() {
    checks.checkWith((key, row, done) -> time.afterMillis(1, () -> done.accept(verdict)));
  }

  private static Key key(int number) {
    return new Key(("k" + number).getBytes(UTF_8));
  }

  private void addAllAsRoomComes() {
    for (int i = 0; i < KEYS; i++) {
      assertTrue(time.runUntil(() -> !checks.isBusy(), 10));
      checks.add(key(i), Row.EMPTY);
    }
    time.advanceMillis(10);
  }

  @Test
  void burst_isHeldBack_andLosesNoKey() {
    addAllAsRoomComes();

    assertEquals(KEYS, confirmed.size());
    assertTrue(checks.isEmpty());
  }

  @Test
  void keysWithoutAVerdict_holdNothingBack_andAreRepeatedWithinTheirMemory() {
    verdict = Verdict.UNKNOWN;
    addAllAsRoomComes();
    assertEquals(List.of(), confirmed);

    verdict = Verdict.EXPIRED;
    time.advanceMillis(1_000);

    assertTrue(confirmed.contains(key(0)) && confirmed.size() <= 50, confirmed.size() + " keys");
    assertTrue(checks.isEmpty());
  }

  @Test
  void keyThatIsWrittenDuringItsCheck_isNotConfirmed() {
    checks.checkWith((key, row, done) -> time.afterMillis(50, () -> done.accept(verdict)));
    checks.add(key(0), Row.EMPTY);
    time.advanceMillis(10);

    checks.cancel(key(0));
    time.advanceMillis(100);

    assertEquals(List.of(), confirmed);
  }
}
