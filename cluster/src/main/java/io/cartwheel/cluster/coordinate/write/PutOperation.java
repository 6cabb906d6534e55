package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.Gather;
import io.cartwheel.cluster.coordinate.write.PendingWrite.Stage;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates writes that begin together. Asks other owners what they know, unless this node is the
 * first owner and current, and stamps all the writes in one step; then a {@link StampedWrites} goes
 * on. This node is an owner or, if no owner can be reached, the first reachable fallback.
 *
 * <p>Replicas are asked row by row, so a write of several keys may reach one of them between two
 * answers. If they tell this node anything new, a write that reads several keys therefore asks
 * again, until it hears the same twice: the double collect of Afek and others, "Atomic Snapshots of
 * Shared Memory" (1993).
 */
final class PutOperation extends Operation {
  /** If replicas still say something else after so many rounds, the write is refused as busy. */
  private static final int MOST_ROUNDS = 5;

  private final Turns turns;
  private final KeyQueues.Group<PendingWrite> group;
  private final WriteGroup writes;
  private final long begunMachineNanos;

  /** Hybrid time before anything was read. */
  private final long readTime;

  private final int partition;
  private final PutRow[] rows;

  /** Answers that were known when the writes were stamped, and are given after that. */
  private List<Runnable> verdicts = List.of();

  private int gathering;
  private boolean hasAsked;

  /** How often replicas have been asked for all rows, and whether the last time brought news. */
  private int rounds;

  private boolean hasNews;

  /** Whether this node has turned out to lack a write. */
  private boolean hasMissed;

  /** Whether all owners have answered for all rows, the last time. */
  private boolean hasHeardAllOwners;

  private long learnedBytes;

  /** Whether the store has been asked to run {@link #step}, and whether that has run. */
  private boolean isStepAsked;

  private boolean hasStepped;

  /** Who goes on once the writes are stamped; null before that step is asked for. */
  private @Nullable StampedWrites next;

  PutOperation(RequestShard shard, Turns turns, KeyQueues.Group<PendingWrite> group) {
    super(shard);
    this.turns = turns;
    this.group = group;
    this.writes = new WriteGroup(group.writes());
    this.begunMachineNanos = shard.time().machineNanos();
    this.readTime = shard.hybrid().now();
    this.partition = shard.ring().requireTable().partitionOf(group.keys().get(0));
    this.rows = PutRow.of(shard, group.keys());
  }

  /** Begins; begins again if the partition has moved meanwhile. */
  void start() {
    Outcome refusal = PutRow.refusal(rows, group.writes());
    if (refusal == null) {
      learn();
    } else {
      refuse(refusal);
    }
  }

  private void refuse(Outcome why) {
    end();
    if (next != null) {
      next.finish();
    }
    turns.onStamped(group);
    group.writes().forEach(write -> write.end(Ended.refused(why)));
  }

  private void learn() {
    rounds++;
    learnedBytes = 0;
    hasNews = false;
    hasHeardAllOwners = true;
    boolean knowsAll = rows[0].isFirstOwner(shard.self()) && shard.freshness().isCurrent(partition);
    boolean reads = writes.anyNeedsRead();
    boolean asksAll = Handback.wantsAllOwners(shard, group.writes(), partition);
    gathering = rows.length;
    for (int k = 0; k < rows.length && !isEnded() && next == null; k++) {
      PutRow row = rows[k];
      int usual = !knowsAll ? row.replicasToAsk() : reads ? row.r() : 1;
      int needed = asksAll ? row.owners().copies() : usual;
      if (knowsAll && needed == 1) {
        hasHeardAllOwners &= row.owners().copies() == 1;
        onLearned(row, Row.EMPTY, 1);
      } else {
        hasAsked = true;
        gather(row, needed);
      }
    }
  }

  private void gather(PutRow row, int needed) {
    // An overwrite soon goes on with what is known by then; a read would have nothing to go on
    // with.
    long patienceMillis =
        writes.allNeedRead()
            ? shard.settings().attemptTimeoutMillis()
            : shard.settings().replicaTimeoutMillis();
    long deadlineNanos =
        Math.min(
            shard.time().nanos() + patienceMillis * NANOS_PER_MILLI, writes.lastDeadlineNanos());
    boolean wantsValues = !Stamping.needVersionsOnly(group.writes());
    row.gather(
        new Gather.Plan(needed, wantsValues, false, deadlineNanos),
        (gather, end) -> {
          if (end == Gather.End.MOVED) {
            onMoved();
          } else {
            hasNews |=
                rows.length > 1 && (rounds == 1 ? gather.hasNews() : !row.wasTold(gather.merged()));
            hasHeardAllOwners &= gather.hasHeardAllOwners();
            hasMissed |= hasNews && gather.hasMissed();
            onLearned(row, gather.merged(), gather.answered());
          }
        });
  }

  private void onMoved() {
    if (gathering > 0) {
      // The answers for the other keys, if any, no longer matter: all are asked for again.
      gathering = 0;
      PutOperation again = new PutOperation(shard, turns, group);
      end();
      again.start();
    }
  }

  private void onLearned(PutRow row, Row told, int replicas) {
    if (gathering == 0) {
      return;
    }
    row.onLearned(told, replicas);
    gathering--;
    learnedBytes += told.sizeBytes();
    if (rows.length > 1 && learnedBytes > limits().writeBytes()) {
      gathering = 0;
      refuse(Outcome.TOO_LARGE);
      return;
    }
    if (gathering > 0) {
      return;
    }
    if (!hasNews || !writes.anyNeedsRead()) {
      stamp();
    } else if (rounds == MOST_ROUNDS) {
      refuse(Outcome.BUSY);
    } else {
      if (hasMissed && shard.freshness().isCurrent(partition)) {
        // It was mistaken: from now on the other owners count, and its own rows do not.
        shard.freshness().onMissed(partition);
      }
      learn();
    }
  }

  private void stamp() {
    if (shard.ring().epochOf(partition) != rows[0].epoch()) {
      // Another node may be the first owner now, and stamp the next write without seeing these.
      gathering = rows.length;
      onMoved();
      return;
    }
    StampedWrites stamped = new StampedWrites(shard, turns, writes, rows, begunMachineNanos);
    next = stamped;
    shard
        .rows()
        .update(
            group.keys(),
            this::step,
            PutRow.durability(rows),
            stamped::onStoredHere,
            rows.length == 1
                ? null
                : new RowBound(
                    limits().writeBytes(),
                    () -> refuse(Outcome.TOO_LARGE),
                    () -> refuse(Outcome.BUSY)));
    isStepAsked = true;
    if (hasStepped) {
      afterStep();
    }
  }

  private Stamping.Limits limits() {
    return new Stamping.Limits(shard.settings().siblingLimit(), shard.settings().rowLimitBytes());
  }

  /** Decides and stamps all writes. */
  private List<StoredRow> step(List<StoredRow> own) {
    boolean isSealed = shard.rows().isSealed(partition);
    List<Stamping.Known> known = new ArrayList<>(own.size());
    boolean isFresh = shard.isRecent(readTime);
    for (int k = 0; k < rows.length; k++) {
      known.add(rows[k].known(own.get(k), isFresh));
    }
    Stamping stamping = new Stamping(shard.minter(), shard.hybrid(), limits(), known);
    long nowNanos = shard.time().exactMachineNanos();
    for (PendingWrite write : writes.all()) {
      write.onDisks(PutRow.noSpace(rows, write));
      if (isSealed || Handback.holdsUp(shard, write, rows, hasHeardAllOwners)) {
        endSoon(write, Ended.refused(Outcome.BUSY));
      } else {
        judge(write, stamping, stamping.execute(write, nowNanos));
      }
    }
    StampedRows changed = new StampedRows(shard.ring(), readTime);
    for (int k = 0; k < rows.length; k++) {
      if (stamping.isTouched(k)) {
        Row after = stamping.rows().get(k).row();
        rows[k].onStamped(own.get(k).row(), after, changed);
      }
    }
    next().onStamped(changed);
    hasStepped = true;
    if (isStepAsked) {
      // The rows were cold; what follows must find the new ones staged, and leave before the
      // commit.
      shard.loop().atTurnEnd(Phase.STAMP, this::afterStep);
    }
    return stamping.rows();
  }

  private void judge(PendingWrite write, Stamping stamping, Stamping.Verdict verdict) {
    switch (verdict) {
      case STAMPED, FOUND -> write.stage = Stage.STAMPED;
      case UNCHANGED -> write.stage = Stage.UNCHANGED;
      case UNREAD -> {
        if (hasAsked) {
          PutRow row = leastHeard();
          endSoon(write, Ended.unread(row.heard(), row.r()));
        } else {
          write.onOnlyReads();
          write.stage = Stage.TO_BE_ASKED;
        }
      }
      case LATE -> endSoon(write, Ended.refused(Outcome.LATE));
      case ROOMLESS -> {
        shard.metrics().busy.inc();
        endSoon(write, Ended.refused(Outcome.BUSY));
      }
      case NO_SPACE -> endSoon(write, write.noSpace());
      case TOO_MANY_SIBLINGS -> endSoon(write, Ended.tooManySiblings(stamping.siblingsInTheWay()));
      case TOO_LARGE -> endSoon(write, Ended.refused(Outcome.TOO_LARGE));
      case REPLY_LOST -> endSoon(write, Ended.noQuorum(0, rows[0].needed(write)));
    }
  }

  private void endSoon(PendingWrite write, Ended how) {
    verdicts = verdicts.isEmpty() ? new ArrayList<>() : verdicts;
    verdicts.add(() -> write.end(how));
  }

  /** The row that is furthest short of the replicas it needs to hear from. */
  private PutRow leastHeard() {
    return Collections.min(
        Arrays.asList(rows), Comparator.comparingInt(row -> row.heard() - row.r()));
  }

  private void afterStep() {
    end();
    next().begin(verdicts);
    List<PendingWrite> unread = writes.letGoOfUnread();
    turns.onStamped(group);
    unread.forEach(turns::enqueueAgain);
  }

  /** Set before the step that stamps. */
  @SuppressWarnings("NullAway")
  private StampedWrites next() {
    return next;
  }

  @Override
  protected void onReachable(NodeName peer) {
    // Whoever asks other owners tries again by itself.
  }

  @Override
  protected void onTimer() {
    throw new AssertionError("no timer was set");
  }
}
