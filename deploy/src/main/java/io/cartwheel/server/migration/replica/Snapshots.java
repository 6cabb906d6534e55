package io.cartwheel.server.migration.replica;

import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.live.BetweenPages;
import io.cartwheel.server.migration.live.FullCopy;
import io.cartwheel.server.migration.live.ImportPolicy;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Applies the {@link ImportPolicy} to the snapshots of a source's masters. Thread-safe.
 *
 * <p>Each master's thread handles the extra keys of its own slots, between its snapshot and its
 * first command. Any later, a command could build on an outdated key. The snapshot decides what is
 * extra, and not the running source, which may have renamed a key that the stream still needs.
 */
final class Snapshots {
  private static final long POLL_MILLIS = 50;

  private final int masters;
  private final ImportPolicy policy;

  /** The number of selected keys in each stream's latest snapshot. */
  private final Map<String, Long> keysByStream = new ConcurrentHashMap<>();

  private final Set<String> handled = ConcurrentHashMap.newKeySet();

  /** The masters are in different stages, so the import's progress shows only their copying. */
  private final Report hiddenProgress = new Report(problem -> {}, warning -> {});

  Snapshots(int masters, ImportPolicy policy) {
    this.masters = masters;
    this.policy = policy;
  }

  /** The stream continues from a stored position, which has the counts of its snapshot. */
  void onResumed(String stream, Status.Line position) {
    keysByStream.put(
        stream,
        position.number(Report.Outcome.WRITTEN.text())
            + position.number(Report.Outcome.KEPT.text()));
    onHandled(stream);
  }

  /** A deletion first waits until the other masters have been read too. */
  void onApplied(String stream, long keys, FullCopy.Source snapshot, Transfer transfer)
      throws IOException {
    keysByStream.put(stream, keys);
    while (policy.deletes() && keysByStream.size() < masters) {
      Retries.sleep(POLL_MILLIS);
    }
    // Masters that are still unread are assumed to be as large as the others.
    long all = readKeys() * masters / keysByStream.size();
    policy.afterCopy(
        new FullCopy(all, snapshot, transfer, BetweenPages.NOTHING, hiddenProgress), enough -> all);
    onHandled(stream);
  }

  private void onHandled(String stream) {
    handled.add(stream);
    if (handled.size() == masters) {
      policy.onCopyEnded(readKeys());
    }
  }

  private long readKeys() {
    return keysByStream.values().stream().mapToLong(Long::longValue).sum();
  }
}
