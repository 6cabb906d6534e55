package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Commits of a shard that must be on the disk before anybody hears of them. The loop goes on while
 * they are being synced: what it commits meanwhile waits for the next sync, which so serves many
 * turns. On the shard's loop only.
 *
 * <p>If the disk breaks, nobody hears anything.
 */
final class UnsyncedRows {
  /**
   * @param number as {@link Disk#commit} has returned it
   * @param turn of the {@link RowTable}
   * @param sinceNanos by the machine's clock
   * @param waiting what to run once it is on the disk
   */
  private record Commit(
      long number, long turn, long sinceNanos, List<EntryId> rows, List<Runnable> waiting) {}

  /** A sound disk takes less. */
  private static final long SLOW_NANOS = 100_000_000;

  private final EventLoop loop;
  private final Disk disk;
  private final Runnable onFewer;
  private final ArrayDeque<Commit> commits = new ArrayDeque<>();

  /** The last of these commits that has changed each row. */
  private final Map<EntryId, Commit> byRow = new HashMap<>();

  /** The last one that has changed an element of each key. */
  private final Map<Key, Commit> byCollection = new HashMap<>();

  private boolean syncing;

  /**
   * @param onFewer run when commits have reached the disk, before anybody else hears of it
   */
  UnsyncedRows(EventLoop loop, Disk disk, Runnable onFewer) {
    this.loop = loop;
    this.disk = disk;
    this.onFewer = onFewer;
  }

  /** Runs what waits for a commit, and for those before it, once they are on the disk. */
  void add(long number, long turn, List<RowTable.Staged> changed, List<Runnable> waiting) {
    List<EntryId> rows = new ArrayList<>(changed.size());
    Commit commit = new Commit(number, turn, disk.nanos(), rows, waiting);
    for (RowTable.Staged row : changed) {
      rows.add(row.id());
      byRow.put(row.id(), commit);
      if (!(row.id() instanceof Key)) {
        byCollection.put(Key.of(row.id()), commit);
      }
    }
    commits.add(commit);
    sync();
  }

  /** Runs a task once the row is on the disk; returns false if there is nothing to wait for. */
  boolean await(EntryId id, Runnable task) {
    @Nullable Commit commit = lastCommitOf(id);
    if (commit == null) {
      return false;
    }
    commit.waiting.add(task);
    return true;
  }

  /** Runs a task once all rows of these keys are on the disk. */
  void awaitKeys(List<? extends EntryId> keys, Runnable task) {
    Commit last = null;
    for (int i = 0; i < keys.size() && !commits.isEmpty(); i++) {
      Key key = Key.of(keys.get(i));
      last = later(last, later(byRow.get(key), byCollection.get(key)));
    }
    runAfter(last, task);
  }

  /** Runs a task once all rows that the test accepts are on the disk. */
  void awaitRows(Predicate<EntryId> isRead, Runnable task) {
    runAfter(
        commits.reversed().stream()
            .filter(commit -> commit.rows.stream().anyMatch(isRead))
            .findFirst()
            .orElse(null),
        task);
  }

  private static void runAfter(@Nullable Commit commit, Runnable task) {
    if (commit == null) {
      task.run();
    } else {
      commit.waiting.add(task);
    }
  }

  private static @Nullable Commit later(@Nullable Commit one, @Nullable Commit other) {
    return one == null || (other != null && other.turn > one.turn) ? other : one;
  }

  boolean isEmpty() {
    return commits.isEmpty();
  }

  /** The turn of the first of these commits; {@link Long#MAX_VALUE} if there is none. */
  long firstTurn() {
    Commit first = commits.peek();
    return first == null ? Long.MAX_VALUE : first.turn;
  }

  /** Whether one of these commits has changed the row. */
  boolean has(EntryId id) {
    return lastCommitOf(id) != null;
  }

  /** An element may be in its key's pack, so a commit of the key counts too. */
  private @Nullable Commit lastCommitOf(EntryId id) {
    if (byRow.isEmpty()) {
      return null;
    }
    return later(byRow.get(id), id instanceof Key ? null : byRow.get(Key.of(id)));
  }

  /** Whether the disk takes so long that whoever waits for it must be patient. */
  boolean isDiskSlow() {
    Commit first = commits.peek();
    return first != null && disk.nanos() - first.sinceNanos > SLOW_NANOS;
  }

  /** Runs a task once all commits so far are on the disk that have to be. */
  void awaitAll(Runnable task) {
    runAfter(commits.peekLast(), task);
  }

  private void sync() {
    if (!syncing && !commits.isEmpty()) {
      syncing = true;
      disk.afterSync(loop, this::onSynced);
    }
  }

  private void onSynced() {
    syncing = false;
    for (Commit first = commits.peek();
        first != null && disk.isSynced(first.number);
        first = commits.peek()) {
      Commit synced = commits.remove();
      synced.rows.forEach(id -> forget(id, synced));
      loop.atTurnEnd(Phase.RELEASE, () -> synced.waiting.forEach(Runnable::run));
    }
    onFewer.run();
    sync();
  }

  private void forget(EntryId id, Commit synced) {
    byRow.remove(id, synced);
    if (!(id instanceof Key)) {
      byCollection.remove(Key.of(id), synced);
    }
  }
}
