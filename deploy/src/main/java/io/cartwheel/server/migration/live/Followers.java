package io.cartwheel.server.migration.live;

import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Divides the copying thread's time among a scan, the changed keys of all shards, and the large
 * ones among those. It also reports the lag.
 *
 * <p>One thread reads and writes, so an older value never overwrites a newer one. The sink is
 * flushed around each batch for the same reason: it may repeat a failed write after later ones.
 */
final class Followers {
  /** Large keys get one part in so many of the time. */
  private static final int LARGE_KEY_PARTS = 5;

  /** Unused time counts for large keys up to this, so that several quick ones fit into a turn. */
  private static final long LARGE_KEY_CREDIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Changes get as much time as the scan, but so many times more if a backlog is half full. */
  private static final int URGENT_FACTOR = 9;

  private static final long RECOUNT_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final List<Follower> all;
  private final Transfer transfer;
  private final Report report;
  private boolean isScanning = true;
  private long turnEndedNanos = System.nanoTime();
  private long largeKeyDueNanos = System.nanoTime();
  private long countedNanos = System.nanoTime();

  /**
   * @param all empty for a copy that does not follow
   */
  Followers(List<Follower> all, Transfer transfer, Report report) {
    this.all = all;
    this.transfer = transfer;
    this.report = report;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  boolean namesDatabases() {
    return all.stream().allMatch(one -> one.feed().namesDatabases());
  }

  /** From any thread. */
  long backlog() {
    return all.stream().mapToLong(Follower::backlog).sum();
  }

  /** Why changes were missed since the latest scan began; null if none were. */
  @Nullable String gap() {
    return all.stream()
        .map(one -> one.feed().gap())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  void onScanBegun() throws IOException {
    isScanning = true;
    for (Follower follower : all) {
      follower.onFullScan();
    }
  }

  void onKeysIn(int database) {
    all.forEach(follower -> follower.onKeysIn(database));
  }

  void onScanEnded() throws IOException {
    isScanning = false;
    reportLag();
  }

  /** Takes a turn between two pages of a scan. */
  void copyBetweenPages() throws IOException {
    long startNanos = System.nanoTime();
    boolean isUrgent = all.stream().anyMatch(one -> one.feed().isHalfFull());
    long deadlineNanos =
        startNanos + (startNanos - turnEndedNanos) * (isUrgent ? URGENT_FACTOR : 1);
    boolean hasCopied;
    do {
      hasCopied = copySome(startNanos, true);
    } while (hasCopied && System.nanoTime() - deadlineNanos < 0);
    turnEndedNanos = System.nanoTime();
  }

  /** Takes a turn while no scan runs. Returns whether there was anything to do. */
  boolean copyChanges() throws IOException {
    boolean hasCopied = copySome(System.nanoTime(), true);
    turnEndedNanos = System.nanoTime();
    copyNewDatabases(turnEndedNanos - countedNanos > RECOUNT_NANOS);
    reportLag();
    return hasCopied;
  }

  /** Copies all that was announced before the call. */
  void drain() throws IOException {
    for (Follower follower : all) {
      follower.feed().catchUp();
    }
    long untilNanos = System.nanoTime();
    while (copySome(untilNanos, false)) {
      reportLag();
    }
    copyNewDatabases(true);
  }

  void copyUnannouncedTypes(Follower.PageCopier copier) throws IOException {
    for (Follower follower : all) {
      follower.copyUnannouncedTypes(copier, report);
    }
    transfer.flush();
  }

  /** Copies some of the keys that changed before a time. Returns false if none was due. */
  private boolean copySome(long untilNanos, boolean pacesLargeKeys) throws IOException {
    boolean hasCopied = false;
    for (Follower follower : all) {
      if (follower.feed().oldestOr(untilNanos) != untilNanos) {
        transfer.flush();
        int keys = follower.copyBatch();
        transfer.flush();
        report.advance(isScanning ? 0 : keys, 0);
        hasCopied = true;
      }
      while (follower.hasTooManyLargeKeys()) {
        copyLargeKey(follower);
      }
    }
    for (Follower next = withOldestLargeKey(untilNanos);
        next != null && (!pacesLargeKeys || System.nanoTime() - largeKeyDueNanos >= 0);
        next = withOldestLargeKey(untilNanos)) {
      long startNanos = System.nanoTime();
      long creditNanos =
          Math.max(0, Math.min(LARGE_KEY_CREDIT_NANOS, startNanos - largeKeyDueNanos));
      copyLargeKey(next);
      largeKeyDueNanos =
          startNanos - creditNanos + LARGE_KEY_PARTS * (System.nanoTime() - startNanos);
      hasCopied = true;
    }
    return hasCopied;
  }

  private @Nullable Follower withOldestLargeKey(long untilNanos) {
    Follower found = null;
    long oldestNanos = untilNanos;
    for (Follower follower : all) {
      long nanos = follower.oldestLargeOr(oldestNanos);
      if (nanos != oldestNanos) {
        oldestNanos = nanos;
        found = follower;
      }
    }
    return found;
  }

  private void copyLargeKey(Follower follower) throws IOException {
    transfer.flush();
    follower.copyLargeKey();
    transfer.flush();
  }

  /**
   * @param recounts whether to ask the servers for what they do not announce
   */
  private void copyNewDatabases(boolean recounts) throws IOException {
    for (Follower follower : all) {
      if (recounts) {
        follower.requireSameServer();
        follower.findNewDatabases();
        countedNanos = System.nanoTime();
      }
      follower.copyNewDatabases(report, this::copyBetweenPages);
    }
    transfer.flush();
  }

  /** While a scan is needed, nothing is known of the keys that it has not reached. */
  private void reportLag() throws IOException {
    long nanos = System.nanoTime();
    for (Follower follower : all) {
      nanos = follower.oldestOr(nanos);
    }
    if (!isEmpty() && gap() == null && all.stream().noneMatch(Follower::hasNewDatabases)) {
      report.onCaughtUpTo(nanos);
    }
  }
}
