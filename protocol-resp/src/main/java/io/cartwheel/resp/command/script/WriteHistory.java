package io.cartwheel.resp.command.script;

import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.NullMarked;

/**
 * Guesses which scripts only read, since few are flagged so. A wrong guess costs only time, so
 * scripts may share an entry. Safe for use by all threads.
 */
@NullMarked
final class WriteHistory {
  private static final int ENTRIES = 1_024;

  /** A script that writes now and then wastes at most one attempt in so many runs. */
  private static final int CONVINCING_RUNS = 16;

  /** The runs since the last one that has written or published. */
  private final AtomicIntegerArray readingRuns = new AtomicIntegerArray(ENTRIES);

  void onRun(Source script, boolean hasWritten) {
    int entry = entryOf(script);
    int before = readingRuns.get(entry);
    int after = hasWritten ? 0 : Math.min(CONVINCING_RUNS, before + 1);
    if (after != before) {
      readingRuns.set(entry, after);
    }
  }

  boolean isLikelyReadOnly(Source script) {
    return readingRuns.get(entryOf(script)) == CONVINCING_RUNS;
  }

  private static int entryOf(Source script) {
    return Math.floorMod(31 * script.sha().hashCode() + script.function().hashCode(), ENTRIES);
  }
}
