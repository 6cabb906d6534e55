package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite.Stage;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * Writes that have been stamped together: sends their rows to the owners, or to the nodes that
 * stand in for them, and answers each write when as many as it wants have stored it.
 */
final class StampedWrites extends Operation {
  /** How many times per replica timeout to retry what could not be sent. */
  private static final int PAUSES = 8;

  /** Up to about a second between two sends of a row. */
  private static final int MOST_DOUBLINGS = 3;

  private final Turns turns;
  private final WriteGroup writes;
  private final PutRow[] rows;
  private final long begunMachineNanos;
  private final List<Replication> replications = new ArrayList<>(1);

  /** How many bytes it holds for the last owners. */
  private long heldBytes;

  private boolean begun;
  private boolean storedHere;
  private boolean lingers;
  private int timesSent;

  /**
   * @param rows of the writes' keys, stamped by the time of {@link #begin}
   * @param begunMachineNanos when the writes began
   */
  StampedWrites(
      RequestShard shard, Turns turns, WriteGroup writes, PutRow[] rows, long begunMachineNanos) {
    super(shard);
    this.turns = turns;
    this.writes = writes;
    this.rows = rows;
    this.begunMachineNanos = begunMachineNanos;
  }

  /** Goes on with a write that {@link UsualPuts} has stamped and staged. */
  static StampedWrites of(
      RequestShard shard,
      Turns turns,
      PendingWrite write,
      PutRow.Stamped stamped,
      boolean storedHere) {
    PutRow row = new PutRow(shard, write.entries().get(0), stamped.owners());
    StampedWrites goesOn =
        new StampedWrites(
            shard,
            turns,
            new WriteGroup(List.of(write)),
            new PutRow[] {row},
            stamped.begunMachineNanos());
    StampedRows changed = new StampedRows(shard.ring(), stamped.readTime());
    row.onStamped(stamped.before(), stamped.after(), changed);
    goesOn.onStamped(changed);
    goesOn.begun = true;
    goesOn.storedHere = storedHere;

    if (storedHere) {
      row.replication().onOwnStored();
    }
    return goesOn;
  }

  /** These rows have been changed. */
  void onStamped(StampedRows changed) {
    heldBytes = changed.sizeBytes();
    for (StampedRows.Part part : changed.parts()) {
      Replication replication = new Replication(shard, changed, part, this::onProgress);
      replications.add(replication);
      for (PutRow row : rows) {
        row.onReplicated(replication);
      }
    }
  }

  /** The replication of the only row. */
  Replication replication() {
    return rows[0].replication();
  }

  /** Sends the only row to an owner that has not answered for it; if there is no room, soon. */
  void sendAgain(NodeName owner) {
    if (!replication().sendAgain(owner)) {
      awaitMore(shard.time().nanos(), false);
    }
  }

  /** Whether nothing is left to do. */
  boolean isOver() {
    return isEnded();
  }

  /**
   * The rows have been stamped and staged: sends them.
   *
   * @param verdicts answers that are known already, and are given after that
   */
  void begin(List<Runnable> verdicts) {
    begun = true;
    boolean hasLeft = sendAll();
    verdicts.forEach(Runnable::run);
    onProgress();
    awaitMore(shard.time().nanos(), hasLeft);
  }

  /** The rows have been stored here. */
  void onStoredHere() {
    if (isEnded()) {
      // The store was held up for longer than anybody waited.
      return;
    }
    storedHere = true;
    for (PendingWrite write : writes.all()) {
      if (write.stage == Stage.UNCHANGED) {
        write.end(Ended.done(write.reply()));
      }
    }
    replications.forEach(Replication::onOwnStored);
    onProgress();
  }

  void onProgress() {
    if (!storedHere) {
      return;
    }
    boolean isAnyAwaited = false;
    for (PendingWrite write : writes.all()) {
      if (write.awaitsOwners() && isMet(write)) {
        write.end(Ended.stored(write.reply(), fewestOwners(), rows[0].needed(write)));
      }
      isAnyAwaited |= write.awaitsOwners();
    }
    if (!begun || isAnyAwaited) {
      return;
    }
    if (isComplete()) {
      finish();
    } else if (!lingers) {
      lingers = turns.mayLinger(heldBytes);
      if (!lingers) {
        finish();
      }
    }
  }

  /** Whether all owners have the changed rows, or somebody keeps them for the owners. */
  private boolean isComplete() {
    for (Replication replication : replications) {
      if (!replication.isComplete()) {
        return false;
      }
    }
    return true;
  }

  private int fewestOwners() {
    int fewest = Integer.MAX_VALUE;
    for (Replication replication : replications) {
      fewest = Math.min(fewest, replication.storedByOwners());
    }
    return fewest;
  }

  private boolean isMet(PendingWrite write) {
    for (PutRow row : rows) {
      if (row.isChanged() && row.surplus(write) < 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Sends all changed rows; returns false if one could not be sent to an owner that is reachable.
   */
  private boolean sendAll() {
    boolean hasLeft = true;
    for (Replication replication : replications) {
      hasLeft &= replication.send();
    }
    return hasLeft;
  }

  /**
   * Sets the timer for the next attempt to send what is missing somewhere.
   *
   * @param nowNanos when the last one was made
   * @param hasLeft what {@link #sendAll} has returned
   */
  void awaitMore(long nowNanos, boolean hasLeft) {
    long pauseNanos = shard.settings().replicaTimeoutNanos() / PAUSES;
    if (hasLeft) {
      // More messages do not help a busy node: each pause is twice as long as the one before.
      pauseNanos =
          shard.settings().replicaTimeoutNanos(heldBytes) << Math.min(timesSent, MOST_DOUBLINGS);
      timesSent++;
    }
    setTimer(nowNanos, Math.min(pauseNanos, writes.nextDeadlineNanos() - nowNanos));
  }

  @Override
  protected void onTimer() {
    long now = shard.time().nanos();
    for (PendingWrite write : writes.all()) {
      if (!write.isEnded() && write.answeredByNanos() <= now) {
        write.answerBy(
            shard.time().deadlineAfter(write.answeredByNanos(), begunMachineNanos, !storedHere));
      }
      if (write.awaitsOwners() && write.answeredByNanos() <= now) {
        PutRow worst = leastStored(write);
        write.end(Ended.noQuorum(worst.replication().stored(), worst.needed(write)));
      }
    }
    if (writes.lastDeadlineNanos() <= now) {
      finish();
      return;
    }
    awaitMore(now, sendAll());
  }

  /** The changed row that is furthest short of the owners that a write needs. */
  private PutRow leastStored(PendingWrite write) {
    return Arrays.stream(rows)
        .filter(PutRow::isChanged)
        .min(Comparator.comparingInt(row -> row.surplus(write)))
        .orElseThrow();
  }

  /** Leaves the rest to hints. */
  void finish() {
    if (lingers) {
      lingers = false;
      turns.onLingered(heldBytes);
    }
    replications.forEach(Replication::end);
    for (PendingWrite write : writes.all()) {
      if (write.stage == Stage.UNCHANGED) {
        // If this node's store has not answered in time, nobody else will end it.
        write.end(Ended.noQuorum(0, 1));
      }
    }
    end();
  }

  @Override
  protected void onReachable(NodeName peer) {
    replications.forEach(replication -> replication.onReachable(peer));
  }
}
