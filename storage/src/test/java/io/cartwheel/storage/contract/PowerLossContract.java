package io.cartwheel.storage.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.storage.Durability;
import io.cartwheel.storage.DurableFiles;
import io.cartwheel.storage.StorageEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What is left after a power loss, from the first write of the first opening on. A process runs a
 * workload once, and <i>crash images</i> are built from its system calls. Each image must open with
 * a prefix of the batches that includes all synced ones, and must take further writes.
 */
@NullMarked
public abstract class PowerLossContract extends LifecycleContract {
  private static final int IMAGES = Integer.getInteger("cartwheel.images", 200);
  private static final long SEED = Long.getLong("cartwheel.seed", 1);
  private static final double[] SURVIVAL_PROBABILITIES = {0.1, 0.5, 0.9};
  private static final int LARGE_SYNC_BYTES = 8192;

  private final CrashWorkload workload = new CrashWorkload(SEED);

  /** False for an engine that keeps its rows on a server, or writes them through mapped memory. */
  protected boolean writesFiles() {
    return isDurable();
  }

  @Test
  @Tag("long")
  @Tag("storage")
  @Timeout(900)
  void afterAPowerLossNothingSyncedIsMissing() throws IOException {
    assumeTrue(writesFiles(), "the engine promises nothing after a power loss by its own files");
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/strace")), "strace is not installed");
    Path mount = Files.createDirectory(temporary.resolve("disk")).toRealPath();
    List<SystemCall> calls =
        EngineProcess.trace(temporary, engineName(), mount.resolve("db"), workload, settings());
    SplittableRandom random = new SplittableRandom(SEED);
    int[] crashes = crashesBefore(calls, random);

    TracedDisk disk = new TracedDisk(mount);
    List<String> failures = new ArrayList<>();
    int acknowledged = 0;
    for (int i = 0; i < calls.size(); i++) {
      for (int n = 0; n < crashes[i]; n++) {
        Path image = temporary.resolve("image");
        disk.writeImage(
            image,
            new PageCache.Survival(
                random, SURVIVAL_PROBABILITIES[random.nextInt(SURVIVAL_PROBABILITIES.length)]));
        try {
          recover(image.resolve("db"), acknowledged);
        } catch (RuntimeException | AssertionError e) {
          failures.add("before call %d, after batch %d: %s".formatted(i, acknowledged, e));
        }
        DurableFiles.deleteTree(image);
      }
      SystemCall call = calls.get(i);
      if (!call.isOutput()) {
        disk.apply(call);
      } else if (call.text(1).matches("[0-9]+\n")) {
        acknowledged = Integer.parseInt(call.text(1).strip());
      }
    }

    assertTrue(acknowledged > 0, "the trace has no acknowledgement");
    assertEquals(
        0, failures.size(), "-Dcartwheel.seed=" + SEED + "\n" + String.join("\n", failures));
  }

  /**
   * How many images to take before each call. A third goes round the syncs of the first opening, a
   * third precedes any sync, and a third precedes a sync of several pages.
   */
  private static int[] crashesBefore(List<SystemCall> calls, SplittableRandom random) {
    int[] syncs = IntStream.range(0, calls.size()).filter(i -> calls.get(i).isSync()).toArray();
    int[] large =
        IntStream.range(1, syncs.length)
            .filter(n ->
                calls.subList(syncs[n - 1], syncs[n]).stream()
                        .mapToInt(SystemCall::writtenBytes)
                        .sum()
                    > LARGE_SYNC_BYTES)
            .map(n -> syncs[n])
            .toArray();
    long early =
        calls.stream().takeWhile(call -> !call.isOutput()).filter(SystemCall::isSync).count();
    int[] crashes = new int[calls.size()];
    for (int image = 0; image < IMAGES; image++) {
      int call =
          switch (image % 3) {
            case 0 -> syncs[(int) (image / 3 % (early + 1))];
            case 1 -> syncs[random.nextInt(syncs.length)];
            default -> large[random.nextInt(large.length)];
          };
      crashes[call]++;
    }
    return crashes;
  }

  private void recover(Path directory, int acknowledged) {
    int next;
    try (StorageEngine engine = openEngine(directory, TABLES)) {
      next = 1 + requirePrefix(engine, acknowledged);
      workload.write(engine, next, Durability.SYNCED);
    }
    try (StorageEngine engine = openEngine(directory, TABLES)) {
      assertEquals(next, requirePrefix(engine, next));
    }
  }

  /** Returns how many batches the engine has. */
  private int requirePrefix(StorageEngine engine, int acknowledged) {
    String last = get(engine, META, CrashWorkload.LAST);
    int batches = last == null ? 0 : Integer.parseInt(last);
    assertTrue(batches >= acknowledged, "only " + batches + " batches are left");
    List<String> rows =
        workload.rowsAfter(batches).entrySet().stream().map(Object::toString).toList();
    assertTrue(rows.equals(range(engine, ROWS, null, null)), "wrong rows after batch " + batches);
    return batches;
  }
}
