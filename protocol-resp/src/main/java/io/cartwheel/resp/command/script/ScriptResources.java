package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.RecentlyUsed;
import java.util.concurrent.atomic.AtomicBoolean;

/** What the scripts of a node share when they run as transactions. Safe for use by all threads. */
final class ScriptResources {
  /** Most permits belong to transactions that wait for locks, and occupy no thread yet. */
  static final int MAX_THREADS = 256;

  private static final long HISTORY_BYTES = 256 << 10;

  final ScriptThreads threads;

  /**
   * One is taken before a transaction asks for its first lock. If it waited for a thread later, all
   * threads could be suspended on its locks. It is given back during a wait for a blocked key.
   */
  final Permits threadPermits = new Permits(MAX_THREADS);

  final LongScripts longScripts = new LongScripts();

  /**
   * By script, whether its latest run would have left the short path, so that trying that is a
   * waste.
   */
  private final RecentlyUsed<AtomicBoolean> exceedsShortPath =
      new RecentlyUsed<>(HISTORY_BYTES, flag -> 0);

  final KeyFamilies families = new KeyFamilies();

  ScriptResources(ScriptThreads threads) {
    this.threads = threads;
  }

  void onRun(Source source, boolean hasExceededShortPath) {
    AtomicBoolean known = exceedsShortPath.get(source.id());
    if (known != null) {
      known.set(hasExceededShortPath);
    } else if (hasExceededShortPath) {
      exceedsShortPath.put(source.id(), new AtomicBoolean(true));
    }
  }

  boolean isKnownToExceedShortPath(Source source) {
    AtomicBoolean known = exceedsShortPath.get(source.id());
    return known != null && known.get();
  }
}
