package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of this shard on this node, as its coordinator uses them. On the shard's loop only,
 * except for {@link #tryLocalRead}.
 */
public interface LocalRows {
  /**
   * Calls {@code reader} with the current row, {@link StoredRow#ABSENT} if there is none; at once
   * if it is warm, committed, and on the disk if it has to be. Never, if so many wait for the disk
   * that it must have been silent for long: this node is then like a peer that does not answer.
   */
  void read(EntryId id, Consumer<StoredRow> reader);

  /**
   * The current row, {@link StoredRow#ABSENT} if there is none; null if it takes more than a look
   * to know, so that {@link #read} must be asked.
   */
  @Nullable StoredRow ifResident(EntryId id);

  /**
   * Like {@link #ifResident}, from any thread: so that a read need not wait for this loop's turn.
   * Null also if the row is just being changed.
   */
  @Nullable StoredRow tryLocalRead(EntryId id);

  /**
   * Rows are about to be updated, one after the other: has the processor fetch some of them
   * together.
   *
   * @param from the first of {@code ids}
   * @return after the last that is expected now
   */
  int expect(List<? extends EntryId> ids, int from);

  /** The same for a few rows that are about to be read; from any thread. */
  void expectReads(List<? extends EntryId> ids);

  /**
   * The row as it is now, with what this turn has staged, but perhaps without its values; null if
   * it is not on the heap, something waits for it, or its partition is being given away. Nobody
   * else may be told of it yet.
   */
  @Nullable StoredRow latestVersions(EntryId id);

  /** Whether the row as it is now is committed, and on the disk if it has to be. */
  boolean isCommitted(EntryId id);

  /**
   * Stages a row for this turn's commit.
   *
   * @param before what {@link #latestVersions} has just returned
   */
  void replace(EntryId id, StoredRow before, StoredRow after);

  /** Runs {@code stored} in the phase RELEASE once what has been staged is as durable as asked. */
  void whenStored(Durability durability, Runnable stored);

  /**
   * Calls {@code written} once the engine has what has been staged, and asks for no sync yet. Any
   * sync that a later commit of this node waits for covers it too.
   *
   * @param written gets an executor that runs a task once all that is on the disk
   */
  void whenWritten(Consumer<Executor> written);

  /** Runs {@code task} once every change so far is on the disk, and holds up no other answer. */
  void whenOnDisk(Runnable task);

  /** As {@link #whenOnDisk}, but also for what the node's other shards have written. */
  void whenNodeOnDisk(Runnable task);

  /**
   * Whether another node is about to own the partition instead of this one: nothing more is stamped
   * here, else the two might do so side by side.
   */
  boolean isSealed(int partition);

  /**
   * Whether the engine has taken no writes for a while. Whatever is written anyway has to wait, so
   * coordinators should refuse.
   */
  boolean isStalled();

  /** Whether that has been so for longer than a busy engine takes: then it is of no use to wait. */
  boolean isStalledForLong();

  /** Whether rows that must be on the disk have been waiting for that for long. */
  boolean isDiskSlow();

  /**
   * In one step, reads the rows, lets {@code step} compute what they become, and stages what
   * changed for this turn's commit. The step runs at once if all rows are warm, otherwise when they
   * have been read; nothing comes between.
   *
   * @param step turns the rows, in the order of {@code ids}, into the new rows; returning the same
   *     object means no change
   * @param stored called in the phase RELEASE once the rows are as durable as asked, even if
   *     nothing changed
   */
  default void update(
      List<? extends EntryId> ids,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored) {
    update(ids, step, durability, stored, null);
  }

  /** The same within a bound, if there is one. */
  void update(
      List<? extends EntryId> ids,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored,
      @Nullable RowBound bound);

  /**
   * Keeps a row for an owner that lacks it, and hands it on when that owner can be reached. This is
   * noted with what this turn stages. If there is no room for it, the row is left to repair.
   */
  void keepFor(NodeName owner, EntryId id, Row row);

  /** Whether this node may take in rows that others own, to hand them on. */
  boolean hasSpaceForOthers();
}
