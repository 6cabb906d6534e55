package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.RecentlyUsed;

/** What the scripts of a node share when they run as transactions. Safe for use by all threads. */
final class ScriptResources {
  /** Most permits belong to transactions that wait for locks, and occupy no thread yet. */
  static final int MAX_THREADS = 256;

  private static final long HISTORY_BYTES = 1 << 20;

  final ScriptThreads threads;

  /**
   * One is taken before a transaction asks for its first lock. If it waited for a thread later, all
   * threads could be suspended on its locks.
   */
  final Permits threadPermits = new Permits(MAX_THREADS);

  final LongScripts longScripts = new LongScripts();

  private final RecentlyUsed<ScriptHistory> histories =
      new RecentlyUsed<>(HISTORY_BYTES, history -> ScriptHistory.SIZE_BYTES);

  ScriptResources(ScriptThreads threads) {
    this.threads = threads;
  }

  ScriptHistory historyOf(Source source) {
    ScriptHistory history = histories.get(source.id());
    if (history == null) {
      history = new ScriptHistory();
      histories.put(source.id(), history);
    }
    return history;
  }

  boolean isKnownToExceedShortPath(Source source) {
    ScriptHistory history = histories.get(source.id());
    return history != null && history.exceedsShortPath();
  }
}
