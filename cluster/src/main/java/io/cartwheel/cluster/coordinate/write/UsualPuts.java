package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain UsualPut usual writes} of a turn, as one operation with one timer: each other
 * owner gets their rows in one {@link Message.Overwrite}, and says in one answer which it has
 * stored.
 *
 * <p>For an owner that is known to be away it keeps hints; it copes with no other fault itself. A
 * write whose row an owner has not taken, or not in time, is handed over to a {@link
 * StampedWrites}, which sends it again, finds stand-ins and keeps hints. The other writes are not
 * held up by that.
 */
final class UsualPuts extends Operation {
  /** A longer row gains nothing by travelling with others. */
  private static final int LONG_ROW_BYTES = 16 << 10;

  /** With this much and one more row, a message is still a short one. */
  private static final int ENOUGH_BYTES = 40 << 10;

  /** What {@link #awayOf} returns for owners whose writes are not usual ones. */
  private static final long UNUSUAL = -1;

  private final Turns turns;
  private final UsualPut.Present present;
  private final long begunMachineNanos;
  private final long begunNanos;
  private final List<UsualPut> puts = new ArrayList<>();
  private final List<Shipment> shipments = new ArrayList<>(2);

  /** The latest owners of whom it is known that all may store a value; many have the same. */
  private List<NodeName> ready = List.of();

  private long sizeBytes;
  private boolean storedHere;
  private boolean lingers;

  /** How many writes have neither reached all their owners nor been handed over. */
  private int unfinished;

  UsualPuts(RequestShard shard, Turns turns) {
    super(shard);
    this.turns = turns;
    this.present = UsualPut.Present.of(shard);
    this.begunMachineNanos = shard.time().machineNanos();
    this.begunNanos = shard.time().nanosAt(begunMachineNanos);
  }

  /**
   * Stamps the write, if it is a usual one; {@link #send} follows in this step.
   *
   * @param write for whose key no other write waits or is being stamped
   * @param owners of the key
   * @return false if nothing has been done
   */
  boolean add(PendingWrite write, Owners owners) {
    long away = awayOf(owners);
    UsualPut put = away == UNUSUAL ? null : UsualPut.stamp(shard, write, owners, away, present);
    if (put == null) {
      return false;
    }
    puts.add(put);
    unfinished++;
    sizeBytes += put.sizeBytes();
    return true;
  }

  /**
   * A bit for each owner that cannot be reached, by its place. {@link #UNUSUAL} unless this node is
   * the first owner, all that can be reached may store a value, and nobody could stand in.
   */
  // Equal lists of owners are usually the same object.
  @SuppressWarnings("ReferenceEquality")
  private long awayOf(Owners owners) {
    List<NodeName> all = owners.committed();
    if (all == ready) {
      return 0;
    }
    if (!all.get(0).equals(shard.self()) || all.size() >= Long.SIZE) {
      return UNUSUAL;
    }
    long away = 0;
    for (int i = 0; i < all.size(); i++) {
      if (!shard.ring().takesValues(all.get(i))) {
        if (i == 0 || shard.ring().isReachable(all.get(i)) || isAnyReachable(owners.standIns())) {
          return UNUSUAL;
        }
        away |= 1L << i;
      }
    }
    ready = away == 0 ? all : ready;
    return away;
  }

  private boolean isAnyReachable(List<NodeName> nodes) {
    return !nodes.isEmpty() && nodes.stream().anyMatch(shard.ring()::isReachable);
  }

  /** Whether no more writes may be added. */
  boolean isFull() {
    return puts.size() == Message.Overwrite.MOST_ROWS
        || sizeBytes >= ENOUGH_BYTES
        || (!puts.isEmpty() && travelsAlone(puts.get(puts.size() - 1)));
  }

  private static boolean travelsAlone(UsualPut put) {
    return put.sizeBytes() > LONG_ROW_BYTES && put.owners.copies() > 1;
  }

  /** Whether one of these entries has been stamped here. */
  boolean hasAny(List<? extends EntryId> entries) {
    for (int i = 0; i < puts.size(); i++) {
      if (entries.contains(puts.get(i).key)) {
        return true;
      }
    }
    return false;
  }

  /** All writes have been added: sends their rows, but for those that bring an answer. */
  void send() {
    if (puts.isEmpty()) {
      end();
      return;
    }
    boolean isToBeSynced = false;
    long dueNanos = begunNanos + shard.settings().replicaTimeoutNanos();
    for (int i = 0; i < puts.size(); i++) {
      UsualPut put = puts.get(i);
      isToBeSynced |= put.isToBeSynced;
      dueNanos = Math.min(dueNanos, put.write.answeredByNanos());
      if (!travelsAlone(put)) {
        pack(put);
      }
    }
    shard.rows().whenStored(isToBeSynced ? Durability.SYNCED : Durability.BUFFERED, this::onStored);
    setTimer(begunNanos, dueNanos - begunNanos);
    sendShipments(false);
    // After the others, because rows of one key should arrive in order; a long one is the last.
    UsualPut last = puts.get(puts.size() - 1);
    if (travelsAlone(last)) {
      handOver(last).begin(List.of());
    }
  }

  private void pack(UsualPut put) {
    List<NodeName> owners = put.owners.committed();
    for (int i = 1; i < owners.size(); i++) {
      NodeName to = owners.get(i);
      if (put.isAway(i)) {
        shard.rows().keepFor(to, put.key, put.after);
      } else {
        shipmentFor(to, put.owners.partition(), to.equals(put.answerer)).puts.add(put);
      }
    }
  }

  private Shipment shipmentFor(NodeName to, int partition, boolean bringsAnswers) {
    for (int i = 0; i < shipments.size(); i++) {
      Shipment known = shipments.get(i);
      if (known.bringsAnswers == bringsAnswers
          && known.to.equals(to)
          && known.share.has(partition)) {
        return known;
      }
    }
    int shards = shard.reports().shardsOf(to);
    Shipment fresh =
        new Shipment(to, new Share(Share.shardOf(partition, shards), shards), bringsAnswers);
    shipments.add(fresh);
    return fresh;
  }

  private void sendShipments(boolean withAnswers) {
    for (int i = 0; i < shipments.size(); i++) {
      if (shipments.get(i).bringsAnswers == withAnswers) {
        shipments.get(i).send();
      }
    }
  }

  /** The rows have been stored here. */
  private void onStored() {
    storedHere = true;
    sendShipments(true);
    for (int i = 0; i < puts.size(); i++) {
      UsualPut put = puts.get(i);
      if (put.successor != null) {
        put.successor.onStoredHere();
      } else {
        onProgress(put);
      }
    }
    endOrLinger();
  }

  /** Not called again once the row is everywhere. */
  private void onProgress(UsualPut put) {
    if (storedHere) {
      put.answerIfMet();
      unfinished -= put.isEverywhere() ? 1 : 0;
    }
  }

  /** Writes that have been answered keep their rows only while there is room for that. */
  private void endOrLinger() {
    if (unfinished > 0 && !lingers && isAnyAnswered()) {
      lingers = turns.mayLinger(sizeBytes);
      if (!lingers) {
        handOverAll();
      }
    }
    if (unfinished == 0 && !isEnded() && !isAnyReplyWanted()) {
      if (lingers) {
        turns.onLingered(sizeBytes);
      }
      end();
    }
  }

  private boolean isAnyAnswered() {
    for (int i = 0; i < puts.size(); i++) {
      if (!puts.get(i).write.awaitsOwners()) {
        return true;
      }
    }
    return false;
  }

  /** A late reply still counts for a write that has been handed over. */
  private boolean isAnyReplyWanted() {
    for (int i = 0; i < shipments.size(); i++) {
      if (shipments.get(i).isOpen && shipments.get(i).isWanted()) {
        return true;
      }
    }
    return false;
  }

  private boolean isUnfinished(UsualPut put) {
    return put.successor == null && !(storedHere && put.isEverywhere());
  }

  private void handOverAll() {
    for (UsualPut put : puts) {
      if (isUnfinished(put)) {
        successorOf(put, true);
      }
    }
  }

  /** Who goes on with a write; from then on this only passes on what it hears. */
  private StampedWrites handOver(UsualPut put) {
    unfinished--;
    PutRow.Stamped stamped =
        new PutRow.Stamped(put.owners, put.before, put.after, present.hybrid(), begunMachineNanos);
    put.successor = StampedWrites.of(shard, turns, put.write, stamped, storedHere);
    return put.successor;
  }

  /**
   * The same for a write whose row is on its way, unless it has been handed over before.
   *
   * @param hasLeft false if there was no room to send it, so that it is to be sent again soon
   */
  private StampedWrites successorOf(UsualPut put, boolean hasLeft) {
    if (put.successor != null) {
      return put.successor;
    }
    StampedWrites successor = handOver(put);
    successor.replication().resume(begunNanos, put.storedAt(), put.away);
    successor.awaitMore(begunNanos, hasLeft && (storedHere || put.answerer == null));
    successor.onProgress();
    return successor;
  }

  @Override
  protected void onReachable(NodeName peer) {
    // Any other write has been sent to all its owners, and was handed over if that was lost.
    for (UsualPut put : puts) {
      if (put.away != 0 && isUnfinished(put)) {
        StampedWrites successor = successorOf(put, true);
        if (!successor.isOver()) {
          successor.replication().onReachable(peer);
        }
      }
    }
    endOrLinger();
  }

  @Override
  protected void onTimer() {
    // Their timers are the same, and due.
    handOverAll();
    endOrLinger();
    setTimer(shard.settings().replicaTimeoutNanos());
  }

  /** The rows for one shard of one owner, and its answer. */
  private final class Shipment implements Calls.TimedAnswer {
    private final NodeName to;
    private final Share share;
    private final boolean bringsAnswers;
    private final List<UsualPut> puts = new ArrayList<>(UsualPuts.this.puts.size());

    /** Whether it has been sent, and a reply may come. */
    private boolean isOpen;

    Shipment(NodeName to, Share share, boolean bringsAnswers) {
      this.to = to;
      this.share = share;
      this.bringsAnswers = bringsAnswers;
    }

    void send() {
      if (bringsAnswers) {
        // A successor sends the row by itself, and the answer too.
        puts.removeIf(put -> put.successor != null);
      }
      isOpen = !puts.isEmpty() && call(to, this, this::message) != 0;
      for (int i = 0; i < puts.size() && !isOpen; i++) {
        successorOf(puts.get(i), false);
      }
    }

    private Message message(long id) {
      List<Message.NewRow> rows = new ArrayList<>(puts.size());
      for (int i = 0; i < puts.size(); i++) {
        rows.add(puts.get(i).newRow(bringsAnswers, shard.hybrid()));
      }
      return new Message.Overwrite(id, puts.get(0).owners.partition(), present.hybrid(), rows);
    }

    boolean isWanted() {
      return puts.stream().anyMatch(put -> put.successor != null && !put.successor.isOver());
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      isOpen = false;
      Message.@Nullable Overwritten done = reply instanceof Message.Overwritten it ? it : null;
      if (done != null) {
        shard.reports().onShards(from, done.shards());
      }
      for (int i = 0; i < puts.size(); i++) {
        UsualPut put = puts.get(i);
        if (done != null && done.hasStored(i)) {
          onStored(put, done.isCurrent(i));
        } else if (reply instanceof Message.Overloaded) {
          // More messages would not help it: the row is sent again at the timeout.
          successorOf(put, true);
        } else {
          successorOf(put, true).sendAgain(from);
        }
      }
      endOrLinger();
    }

    private void onStored(UsualPut put, boolean isCurrent) {
      if (put.successor != null) {
        put.successor.replication().onStored(to, isCurrent);
      } else {
        shard.reports().onTold(put.owners.partition(), to, isCurrent);
        put.onStoredAt(to);
        onProgress(put);
      }
    }

    @Override
    public void onDisconnected(long id, NodeName peer) {
      isOpen = false;
      closeCall(id);
      for (UsualPut put : puts) {
        successorOf(put, true).replication().onUnreachable(peer);
      }
      endOrLinger();
    }
  }
}
