package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.RecentlyUsed;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** What the scripts of a node share when they run as transactions. Safe for use by all threads. */
final class ScriptResources {
  /** Most permits belong to transactions that wait for locks, and occupy no thread yet. */
  static final int MAX_THREADS = 256;

  private static final long HISTORY_BYTES = 256 << 10;

  /** A script that often leaves the short path wastes one transaction in so many calls. */
  private static final int BACKOFF_CALLS = 64;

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

  /** By script, how many more calls across slots take a thread without trying the short path. */
  private final RecentlyUsed<AtomicInteger> backoff = new RecentlyUsed<>(HISTORY_BYTES, calls -> 0);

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

  /** The cause may be one that a run on a thread does not show, such as a late cache miss. */
  void onShortTransactionFailed(Source source) {
    AtomicInteger left = backoff.get(source.id());
    if (left != null) {
      left.set(BACKOFF_CALLS);
    } else {
      backoff.put(source.id(), new AtomicInteger(BACKOFF_CALLS));
    }
  }

  /** Counts the call. */
  boolean mayTryShortTransaction(Source source) {
    AtomicInteger left = backoff.get(source.id());
    return left == null || left.getAndUpdate(calls -> Math.max(0, calls - 1)) == 0;
  }

  boolean isKnownToExceedShortPath(Source source) {
    AtomicBoolean known = exceedsShortPath.get(source.id());
    return known != null && known.get();
  }
}
