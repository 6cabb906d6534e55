package io.cartwheel.cluster.replica.rows.commit;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes what a turn has staged as one batch, in the phase COMMIT, and then tells whoever waits for
 * it: in RELEASE, or in that of a later turn if it must be on the disk first (see {@link
 * UnsyncedRows}).
 *
 * <p>If the engine takes no writes for a while, the batch stays staged and is tried again. If the
 * disk breaks, nobody is told anything any more. On the shard's loop only, except for {@link
 * #shown} and {@link #isStalledForLong}.
 */
public final class GroupCommit {
  private static final Logger log = LoggerFactory.getLogger(GroupCommit.class);

  /** An index that waits for the disk so long is taken for a stall of the engine. */
  private static final long INDEX_MILLIS = 1_000;

  private final EventLoop loop;
  private final Disk disk;
  private final RowTable table;
  private final WriteBatch batch;
  private final ByteBudget merges;
  private final UnsyncedRows unsynced;
  private final SyncWaiters answers;
  private final List<SecondaryIndex> indexes = new ArrayList<>();
  private final WriteStall stall = new WriteStall();

  /** Whether this turn's commit must be on the disk before anybody hears of it. */
  private boolean awaitsSync;

  /**
   * Whether this turn changes a row of an earlier commit that must be on the disk before anybody
   * hears of it, and with it of what this turn makes of the row. This turn's own commit need not
   * be.
   */
  private boolean followsUnsynced;

  private boolean stagedToSync;
  private boolean commitComes;
  private boolean isSealed;
  private List<Runnable> afterCommit = new ArrayList<>();

  /** Unlike {@link #afterCommit}, these wait for no sync that others of their turn ask for. */
  private List<Runnable> afterWrite = new ArrayList<>();

  private final List<Runnable> atBoundary = new ArrayList<>();

  /** Room that small merges of this turn give back together, once they have been committed. */
  private long smallMergeBytes;

  /** The number of the last commit, as {@link Disk#commit} has returned it. */
  private long lastCommit;

  private volatile long shown;

  /** Set while the commit waits for an index. */
  private EventLoop.@Nullable Timer indexTimer;

  /** What has been put off since it first did; null while it does not. */
  private @Nullable List<Runnable> afterIndex;

  private long indexSinceNanos;

  /**
   * @param table has staged what is to be committed
   * @param batch to which the table adds it
   * @param merges room for what peers send to be merged
   */
  public GroupCommit(
      EventLoop loop, Disk disk, RowTable table, WriteBatch batch, ByteBudget merges) {
    this.loop = loop;
    this.disk = disk;
    this.table = table;
    this.batch = batch;
    this.merges = merges;
    this.unsynced = new UnsyncedRows(loop, disk, this::show);
    this.answers = new SyncWaiters(loop, disk);
  }

  public void maintain(SecondaryIndex index) {
    indexes.add(index);
  }

  /**
   * A row has been staged.
   *
   * @param toSync whether it is to reach the disk soon, though nobody may wait for that
   */
  public void onStaged(EntryId id, boolean toSync) {
    followsUnsynced |= unsynced.has(id);
    stagedToSync |= toSync;
  }

  /** An index has changed, and needs a commit even if no row does. */
  public void onIndexChanged() {
    stagedToSync = true;
    willCome();
    if (indexTimer != null) {
      indexTimer.cancel();
      indexTimer = null;
      loop.atTurnEnd(Phase.COMMIT, this::commit);
    }
  }

  /** Runs {@code stored} once what has been staged by now is as durable as asked. */
  public void then(Durability durability, Runnable stored) {
    awaitsSync |= durability == Durability.SYNCED;
    afterCommit.add(stored);
    willCome();
  }

  /**
   * The same for an answer that has to wait for the disk, though the row itself may be seen before:
   * nobody else in this turn has to wait for it.
   */
  public void thenOnDisk(Runnable stored) {
    then(Durability.BUFFERED, () -> answers.await(lastCommit, stored));
  }

  /** As {@code LocalRows.whenWritten}. */
  public void thenWritten(Consumer<Executor> written) {
    afterWrite.add(() -> {
      long commit = lastCommit;
      written.accept(task -> answers.await(commit, task));
    });
    willCome();
  }

  /** As {@code RowStore.whenShown}. */
  public void thenShown(List<? extends EntryId> keys, Runnable task) {
    afterWrite.add(() -> unsynced.awaitKeys(keys, task));
    willCome();
  }

  /** As {@code RowStore.whenCommitted}, for the rows that a test accepts. */
  public void whenCommitted(Predicate<EntryId> isRead, Runnable task) {
    unsynced.awaitRows(isRead, task);
  }

  /** As {@code RowStore.whenNodeOnDisk}. */
  public void thenNodeOnDisk(Runnable stored) {
    afterWrite.add(() -> answers.await(disk.lastCommit(), stored));
    willCome();
  }

  /** A merge of this turn holds so much of its room until it has been committed. */
  public void holdBudget(long bytes) {
    if (bytes > ByteBudget.SMALL_BYTES) {
      afterCommit.add(() -> merges.giveBack(bytes));
    } else {
      smallMergeBytes += bytes;
    }
  }

  /** As {@code RowStore.whenCommitted}. */
  public void whenCommitted(EntryId id, Runnable task) {
    if (table.isRecordStaged(id)) {
      afterCommit.add(task);
    } else if (!unsynced.await(id, task)) {
      task.run();
    }
  }

  /** As {@code RowStore.whenAllCommitted}. */
  public void whenAllCommitted(Runnable task) {
    unsynced.awaitAll(task);
  }

  /** As {@code RowStore.atBoundary}. */
  public void atBoundary(Runnable task) {
    if (table.staged().isEmpty()) {
      task.run();
    } else {
      atBoundary.add(task);
    }
  }

  /** Commits once more, and never again; runs {@code sealed} in between. */
  public void seal(Runnable sealed) {
    atBoundary.add(
        0,
        () -> {
          if (table.staged().isEmpty()) {
            isSealed = true;
            sealed.run();
          } else {
            seal(sealed);
          }
        });
    willCome();
  }

  /** Whether the row as it is now may be shown at once. */
  public boolean isShown(EntryId id) {
    return !table.isRecordStaged(id) && !unsynced.has(id);
  }

  /**
   * Rows of this turn of the {@link RowTable}, and of those before it, may be shown; from any
   * thread.
   */
  public long shown() {
    return shown;
  }

  public boolean isDiskSlow() {
    return unsynced.isDiskSlow();
  }

  public boolean isStalled() {
    return stall.refuses();
  }

  public boolean isStalledForLong() {
    return stall.isLong(disk.nanos(), disk.lastProgressNanos());
  }

  private void willCome() {
    if (!commitComes) {
      commitComes = true;
      loop.atTurnEnd(Phase.COMMIT, this::commit);
    }
  }

  private boolean haveIndexesCaughtUp() {
    boolean have = true;
    for (int i = 0; i < indexes.size(); i++) {
      have &= indexes.get(i).catchUp();
    }
    return have;
  }

  private void awaitIndex() {
    if (afterIndex == null) {
      afterIndex = new ArrayList<>();
      indexSinceNanos = disk.nanos();
    }
    long leftMillis = INDEX_MILLIS - TimeUnit.NANOSECONDS.toMillis(disk.nanos() - indexSinceNanos);
    if (leftMillis > 0) {
      indexTimer = loop.schedule(leftMillis, this::onIndexLate);
    } else {
      onIndexLate();
    }
  }

  private void onIndexReady() {
    if (afterIndex != null) {
      afterIndex.forEach(loop::execute);
      afterIndex = null;
    }
  }

  /** As {@code RowStore.putOff}. */
  public boolean putOff(Runnable task) {
    return afterIndex != null && afterIndex.add(task);
  }

  /** Whether {@link #putOff} would take a task. */
  public boolean isPuttingOff() {
    return afterIndex != null;
  }

  private void onIndexLate() {
    indexTimer = null;
    commitLater(stall.onQueued(disk.nanos()));
  }

  private void commit() {
    if (isSealed) {
      return;
    }
    if (!haveIndexesCaughtUp()) {
      awaitIndex();
      return;
    }
    onIndexReady();
    switch (write()) {
      case QUEUED -> {
        commitLater(stall.onQueued(disk.nanos()));
        return;
      }
      case STALLED -> {
        commitLater(stall.onRefused(disk.nanos()));
        return;
      }
      case BROKEN -> {
        commitComes = false;
        return;
      }
      case STORED -> {
        commitComes = false;
        onTaken();
      }
    }
    List<Runnable> waiting = afterCommit;
    if (smallMergeBytes > 0) {
      long bytes = smallMergeBytes;
      waiting.add(() -> merges.giveBackSmall(bytes));
      smallMergeBytes = 0;
    }
    afterCommit = new ArrayList<>();
    // An update that changed nothing may rest on a row that an earlier turn wrote without a sync.
    if (awaitsSync && !disk.isSynced(lastCommit)) {
      unsynced.add(lastCommit, table.turn(), table.staged(), waiting);
    } else if (followsUnsynced && !unsynced.isEmpty()) {
      unsynced.awaitAll(() -> waiting.forEach(Runnable::run));
    } else {
      loop.atTurnEnd(Phase.RELEASE, () -> waiting.forEach(Runnable::run));
    }
    if (!afterWrite.isEmpty()) {
      List<Runnable> written = afterWrite;
      afterWrite = new ArrayList<>();
      loop.atTurnEnd(Phase.RELEASE, () -> written.forEach(Runnable::run));
    }
    awaitsSync = false;
    followsUnsynced = false;
    stagedToSync = false;
    table.onCommitted();
    show();
    indexes.forEach(SecondaryIndex::onCommitted);
    List<Runnable> boundary = List.copyOf(atBoundary);
    atBoundary.clear();
    boundary.forEach(Runnable::run);
  }

  /** More turns may be shown now, before anybody is told that they are stored. */
  private void show() {
    shown = Math.min(table.turn(), unsynced.firstTurn()) - 1;
  }

  /** Tries the commit again later; nothing else may commit before it. */
  private void commitLater(long millis) {
    if (stall.becomesLong(disk.nanos())) {
      disk.metrics().stalls.inc();
      disk.metrics().stalled.inc();
      log.warn(
          "the storage engine takes no writes; they go to other nodes or wait ({} rows are staged)",
          table.staged().size());
    }
    loop.schedule(millis, () -> loop.atTurnEnd(Phase.COMMIT, this::commit));
  }

  private void onTaken() {
    if (stall.refuses()) {
      disk.metrics().stalled.dec();
      log.info(
          "the storage engine takes writes again, after {} ms",
          TimeUnit.NANOSECONDS.toMillis(stall.waitedNanos(disk.nanos())));
    }
    stall.onTaken();
  }

  private enum Written {
    /** The engine has everything that was staged. */
    STORED,
    /** The engine has taken nothing. */
    STALLED,
    /** It was not asked, since others have waited for longer. */
    QUEUED,
    /** The disk is broken. */
    BROKEN
  }

  private Written write() {
    if (!table.staged().isEmpty() || hasAnyIndexChanged()) {
      table.completeBatch();
      int size = batch.size();
      int end = batch.end();
      indexes.forEach(index -> index.addChangesTo(batch));
      long commit = disk.commit(batch, stagedToSync);
      if (commit < 0) {
        batch.cut(size, end);
        return commit == Disk.BROKEN
            ? Written.BROKEN
            : commit == Disk.QUEUED ? Written.QUEUED : Written.STALLED;
      }
      lastCommit = commit;
    }
    return disk.isBroken() ? Written.BROKEN : Written.STORED;
  }

  private boolean hasAnyIndexChanged() {
    for (int i = 0; i < indexes.size(); i++) {
      if (indexes.get(i).hasChanged()) {
        return true;
      }
    }
    return false;
  }
}
