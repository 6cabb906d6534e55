package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.write.PendingWrite.Stage;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Minter;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates the usual write: it overwrites one key, nothing else is under way for that, this node
 * is its first owner, current, and has the row at hand, and all other owners can be reached. Such a
 * write is stamped and sent at once, and then only counted. As soon as anything is out of the
 * ordinary, a {@link StampedWrites} goes on from there.
 *
 * <p>If another owner has forwarded the write, that owner gets the row only when this node has
 * stored it, and with it the answer: once it has stored the row too, two have, and it need not wait
 * to hear so.
 */
final class UsualPut extends Operation
    implements Calls.TimedAnswer, LongFunction<Message>, Runnable {
  private static final long[] NO_CALLS = {};
  private static final int NOBODY = -1;

  /** How many have stored a write when this node and the owner that has forwarded it have. */
  private static final int WITH_ANSWERER = 2;

  private final Turns turns;
  private final PendingWrite write;
  private final Owners owners;
  private final int needed;
  private final PutRow.Stamped stamped;
  private final long sentNanos;

  /** The calls to the other owners, in the owners' order. */
  private final long[] calls;

  /** Whose call brings the answer to the write that it has forwarded, or {@link #NOBODY}. */
  private final int answerer;

  /** Which of the calls have been answered: their owners have stored the row. */
  private long answered;

  private boolean storedHere;
  private boolean lingers;

  /** Goes on if something was out of the ordinary. */
  private @Nullable StampedWrites successor;

  private UsualPut(
      RequestShard shard,
      Turns turns,
      PendingWrite write,
      int needed,
      PutRow.Stamped stamped,
      int answerer) {
    super(shard);
    this.turns = turns;
    this.write = write;
    this.owners = stamped.owners();
    this.needed = needed;
    this.stamped = stamped;
    this.answerer = answerer;
    this.sentNanos = shard.time().nanosAt(stamped.begunMachineNanos());
    this.calls = owners.copies() == 1 ? NO_CALLS : new long[owners.copies() - 1];
  }

  /**
   * The time, read once for some writes that are stamped one after the other.
   *
   * @param hybrid as {@link HybridClock#now}
   * @param expiryMillis by which expiry is judged
   */
  record Present(long hybrid, long machineNanos, long expiryMillis) {
    static Present of(RequestShard shard) {
      HybridClock clock = shard.hybrid();
      return new Present(clock.now(), shard.time().exactMachineNanos(), clock.expiry().nowMillis());
    }
  }

  /**
   * Begins, if the write is a usual one.
   *
   * @param write for whose key no other write waits or is being stamped
   * @param owners of the key
   * @return false if nothing has begun
   */
  static boolean begin(
      RequestShard shard, Turns turns, PendingWrite write, Owners owners, Present present) {
    Write asked = write.write();
    if (asked.kind() != Write.Kind.PLAIN
        || asked.retry()
        || write.needsRead()
        || shard.rows().isSealed(owners.partition())
        || present.machineNanos > write.refusedAfterNanos()) {
      return false;
    }
    EntryId entry = write.entries().get(0);
    Keyspace keyspace = shard.ring().keyspaces().of(entry.key());
    if (!mayAllStore(shard, owners) || !shard.freshness().isCurrent(owners.partition())) {
      return false;
    }
    StoredRow own = shard.rows().latestVersions(entry);
    if (own == null || own.row().holds(asked.request())) {
      return false;
    }
    Row before = own.row();
    // The disk may remember something later than an attempt when the process does not.
    if (Math.max(present.hybrid, before.latestTime()) > asked.deadline()) {
      return false;
    }
    Update.Change.Put put = decide(write, before, keyspace, present.expiryMillis);
    if (put == null) {
      return false;
    }
    Minter.NewValue value =
        new Minter.NewValue(put.value(), put.type(), put.expiryMillis(), asked.request(), false);
    long time = shard.hybrid().stepAfter(before.latestTime());
    StoredRow after = shard.minter().overwrite(own, value, time);
    PutRow.Stamped stamped =
        new PutRow.Stamped(
            owners, before, after.row(), present.hybrid, shard.time().machineNanos());
    int needed = keyspace.quorums(owners.copies()).w(asked.w());
    write.stage = Stage.STAMPED;
    Durability durability = PutRow.isToBeSynced(keyspace) ? Durability.SYNCED : Durability.BUFFERED;
    boolean answersSoon =
        needed <= WITH_ANSWERER
            && durability == Durability.BUFFERED
            && after.row().sizeBytes() <= ByteBudget.SMALL_BYTES;
    int answerer = answersSoon ? placeOf(write.forwarder(), owners) : NOBODY;
    UsualPut begun = new UsualPut(shard, turns, write, needed, stamped, answerer);
    shard.rows().replace(entry, own, after, durability, begun);
    begun.send();
    return true;
  }

  /** Whether this node is the first owner, and a value can be stored there and at the others. */
  private static boolean mayAllStore(RequestShard shard, Owners owners) {
    List<NodeName> all = owners.committed();
    if (!all.get(0).equals(shard.self())
        || all.size() > Long.SIZE
        || shard.ring().isDiskLow(shard.self())) {
      return false;
    }
    for (int i = 1; i < all.size(); i++) {
      if (!shard.ring().takesValues(all.get(i))) {
        return false;
      }
    }
    return true;
  }

  /** The value that the write puts there; null if it is not so simple. */
  private static Update.Change.@Nullable Put decide(
      PendingWrite write, Row before, Keyspace keyspace, long nowMillis) {
    boolean newest = keyspace.conflicts() == Keyspace.Conflicts.NEWEST;
    List<Reading> current = List.of(Reading.of(before, newest, nowMillis));
Update.Decision decision = write.update().decide(current, nowMillis);
if (decision.changes().get(0) instanceof Update.Change.Put put && write.onDecided(decision.reply())) {
  write.onStamped(current, decision, nowMillis);
  return put;
}
return null;
  }

  /** Which of the other owners a node is, or {@link #NOBODY}. */
  private static int placeOf(@Nullable NodeName node, Owners owners) {
    for (int i = 1; i < owners.committed().size(); i++) {
      if (owners.committed().get(i).equals(node)) {
        return i - 1;
      }
    }
    return NOBODY;
  }

  private void send() {
    boolean haveAllLeft = true;
    for (int i = 0; i < calls.length; i++) {
      haveAllLeft &= i == answerer || send(i);
    }
    if (haveAllLeft) {
      long patienceNanos = shard.settings().replicaTimeoutNanos(stamped.after().sizeBytes());
      setTimer(sentNanos, Math.min(patienceNanos, write.answeredByNanos() - sentNanos));
    } else {
      // There is no room at the moment; the next attempt is made soon.
      successor().awaitMore(sentNanos, false);
    }
  }

  private boolean send(int place) {
    calls[place] = shard.calls().ask(owners.committed().get(place + 1), this, this);
    return calls[place] != 0;
  }

  @Override
  public Message apply(long id) {
    return new Message.Merge(
        id,
        owners.partition(),
        owners.epoch(),
        write.entries().get(0),
        stamped.after(),
        stamped.readTime(),
        false,
        null,
        false,
        storedHere ? write.successFor(shard.hybrid()) : null);
  }

  /** The row has been stored here. */
  @Override
  public void run() {
    if (successor != null) {
      successor.onStoredHere();
    } else {
      storedHere = true;
      if (answerer != NOBODY && !send(answerer)) {
        successor().awaitMore(sentNanos, false);
        return;
      }
      onProgress();
    }
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    if (successor == null && reply instanceof Message.Merged merged && merged.held().isEmpty()) {
      shard.reports().onTold(owners.partition(), from, merged.current());
      for (int i = 0; i < calls.length; i++) {
        answered |= calls[i] == reply.id() ? 1L << i : 0;
      }
      onProgress();
    } else {
      successor().replication().onReply(from, reply);
    }
  }

  private void onProgress() {
    if (!storedHere) {
      return;
    }
    int others = Long.bitCount(answered);
    if (write.awaitsOwners() && answerer == NOBODY && others + 1 >= needed) {
      write.end(Ended.done(write.reply()));
    } else if (write.awaitsOwners() && hasStored(answerer)) {
      write.endKnown();
    }
    if (others == calls.length) {
      finish();
    } else if (!write.awaitsOwners() && !lingers) {
      lingers = turns.mayLinger(stamped.after().sizeBytes());
      if (!lingers) {
        successor().finish();
      }
    }
  }

  private boolean hasStored(int place) {
    return place != NOBODY && (answered & 1L << place) != 0;
  }

  private void finish() {
    if (lingers) {
      turns.onLingered(stamped.after().sizeBytes());
    }
    end();
  }

  /** Who goes on; from the first call on this only passes on what it hears. */
  private StampedWrites successor() {
    if (successor == null) {
      end();
      successor = StampedWrites.of(shard, turns, write, stamped, storedHere, lingers);
      successor.replication().resume(sentNanos, calls, answered);
      successor.awaitMore(sentNanos, answerer == NOBODY || calls[answerer] != 0);
    }
    return successor;
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    successor().replication().onDisconnected(id, peer);
  }

  @Override
  protected void onReachable(NodeName peer) {
    // It could be reached when the row was sent, and if that was lost, this has ended.
  }

  @Override
  protected void onTimer() {
    // It has the same timer, which is due.
    successor = successor();
  }
}
