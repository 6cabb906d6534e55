package io.cartwheel.cluster.node.admin;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/** Decides when one kind of work has waited long enough for a warning. Pure. */
@NullMarked
final class WaitTimer {
  /** Longer than a restart of a node. */
  static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Without a known fault the work may only be slow, so it gets more time. */
  static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(120);

  private final Map<String, Long> blockedSinceNanos = new TreeMap<>();
  private final Map<String, Long> idleSinceNanos = new TreeMap<>();
  private long progress;

  /** Takes the next sample, and returns whom the work has awaited for too long, with reasons. */
  SortedMap<String, String> onSample(Backlog backlog, long nowNanos) {
    if (backlog.progress() != progress) {
      progress = backlog.progress();
      idleSinceNanos.clear();
    }
    SortedMap<String, String> blockers =
        overdue(backlog.blockers(), blockedSinceNanos, BLOCKED_NANOS, nowNanos);
    if (!blockers.isEmpty()) {
      // The partners have had no chance, and get their full time once the fault has ended.
      idleSinceNanos.clear();
      return blockers;
    }
    return overdue(backlog.partners(), idleSinceNanos, IDLE_NANOS, nowNanos);
  }

  private static SortedMap<String, String> overdue(
      SortedMap<String, String> awaited,
      Map<String, Long> sinceNanos,
      long limitNanos,
      long nowNanos) {
    sinceNanos.keySet().retainAll(awaited.keySet());
    SortedMap<String, String> overdue = new TreeMap<>();
    awaited.forEach((name, reason) -> {
      if (nowNanos - sinceNanos.computeIfAbsent(name, any -> nowNanos) >= limitNanos) {
        overdue.put(name, reason);
      }
    });
    return overdue;
  }
}
