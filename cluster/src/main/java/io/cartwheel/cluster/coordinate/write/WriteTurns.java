package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.CoordinatorSettings;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The writes that this shard coordinates, until they have ended. Writes of one key begin one after
 * the other, or together if they have been waiting together. On the shard's loop only.
 */
public final class WriteTurns implements Turns, PendingWrite.Admission {
  private final RequestShard shard;
  private final Consumer<ClientWrite> forwarding;
  private final KeyQueues<PendingWrite> queues;

  /** Keys whose queues must be looked at. */
  private final ArrayDeque<EntryId> stirred = new ArrayDeque<>();

  /** Writes that have arrived in this turn, and the first entry of each. */
  private final List<PendingWrite> arrived = new ArrayList<>();

  private final List<EntryId> arrivedIds = new ArrayList<>();

  private boolean stirring;
  private int pendingWrites;

  /** Answered writes that still wait for their last owners. */
  private int lingering;

  /**
   * @param forwarding finds a coordinator for what a client writes, unless this node turns out to
   *     be the usual one
   */
  public WriteTurns(RequestShard shard, Consumer<ClientWrite> forwarding) {
    this.shard = shard;
    this.forwarding = forwarding;
    this.queues = new KeyQueues<>(shard.settings().limits().writesPerKey(), PendingWrite::joins);
  }

  /**
   * Takes a write from a client of this node. If this is its first owner, it usually is stamped in
   * this turn, and that is all; otherwise it is forwarded.
   */
  public void take(ClientWrite client) {
    WriteRequest request = client.request();
    if (request.isQuery() && request.update().runsAnywhere() && tryHere(client)) {
      return;
    }
    boolean mayBeUsual =
        request.kind() == Write.Kind.PLAIN
            && request.entries().size() == 1
            && !shard.rows().isStalled()
            && mayTakeMore();
    Owners owners = mayBeUsual ? ownersOf(request.entries().get(0)) : null;
    if (owners != null && owners.first().equals(shard.self())) {
      PendingWrite pending = PendingWrite.of(client, owners, shard);
      if (takeRoom(pending)) {
        arrive(pending);
        return;
      }
    }
    forwarding.accept(client);
  }

  /**
   * Saves a query the way to the first owner, if this node is another, and current. Should a
   * replica hold anything else, writes are probably under way: then it is forwarded after all.
   */
  private boolean tryHere(ClientWrite client) {
    WriteRequest request = client.request();
    Owners owners = ownersOf(request.entries().get(0));
    if (request.entries().size() > 1
        || owners.ownPlace() < 1
        || !shard.freshness().isCurrent(owners.partition())) {
      return false;
    }
    long patienceNanos = shard.settings().replicaTimeoutNanos();
    PendingWrite pending =
        new PendingWrite(
            new Write(request.kind(), request.past(), 0, client.id(), 0, Long.MAX_VALUE, false),
            request.entries(),
            request.update(),
            shard.time().machineNanos() + patienceNanos,
            shard.time().nanos() + patienceNanos);
    pending.isOnTrial = true;
    pending.answerThrough(
        ended -> {
          if (ended.outcome() == Outcome.DONE) {
            client.accept(ended);
          } else {
            forwarding.accept(client);
          }
        });
    if (admit(pending)) {
      enqueue(pending);
    }
    return true;
  }

  private Owners ownersOf(EntryId entry) {
    PartitionTable table = shard.ring().requireTable();
    int copies = shard.ring().keyspaces().of(entry.key()).n();
    return shard.ring().owners(table.partitionOf(entry), copies);
  }

  /**
   * Coordinates a write from a client of this node.
   *
   * @param isFirstInReach as {@link PendingWrite#isFirstInReach}
   */
  void coordinate(
      Write write,
      List<? extends EntryId> entries,
      Update update,
      long deadlineNanos,
      boolean isFirstInReach,
      Consumer<Ended> answer) {
    long machineNanos = shard.time().machineNanos();
    PendingWrite pending =
        new PendingWrite(
            write,
            entries,
            update,
            machineNanos + deadlineNanos - shard.time().nanosAt(machineNanos),
            deadlineNanos - shard.settings().earlyNanos());
    pending.isFirstInReach = isFirstInReach;
    pending.answerThrough(answer);
    if (admit(pending)) {
      enqueue(pending);
    }
  }

  /**
   * Takes room for what the write holds until it has ended; refuses it as busy if there is none.
   */
  boolean admit(PendingWrite pending) {
    if (!takeRoom(pending)) {
      shard.metrics().busy.inc();
      pending.end(Ended.refused(Outcome.BUSY));
      return false;
    }
    return true;
  }

  private boolean takeRoom(PendingWrite pending) {
    long bytes = pending.sizeBytes();
    boolean hasRoom = shard.settings().limits().rooms().writes().take(bytes);
    if (hasRoom) {
      pending.admittedBy(this, bytes);
      pending.admittedNanos = shard.time().machineNanos();
    }
    return hasRoom;
  }

  @Override
  public void onEnded(PendingWrite pending) {
    shard.settings().limits().rooms().writes().giveBack(pending.roomBytes());
    pendingWrites -= pending.isQueued ? 1 : 0;
    if (pending.forwarder() != null) {
      shard.onForwardedEnded(shard.time().machineNanos() - pending.admittedNanos);
    }
  }

  void enqueue(PendingWrite pending) {
    if (shard.rows().isStalled()) {
      shard.metrics().busy.inc();
      pending.end(Ended.refused(Outcome.STALLED));
      return;
    }
    if (!mayTakeMore()) {
      shard.metrics().busy.inc();
      pending.end(Ended.refused(Outcome.BUSY));
      return;
    }
    arrive(pending);
  }

  private boolean mayTakeMore() {
    return pendingWrites < shard.settings().limits().requestsInFlight();
  }

  private void arrive(PendingWrite pending) {
    pendingWrites++;
    pending.isQueued = true;
    pending.events = shard.events().areWanted() ? shard.events() : null;
    if (arrived.isEmpty()) {
      shard.loop().atTurnEnd(Phase.STAMP, this::beginArrived);
    }
    arrived.add(pending);
    arrivedIds.add(pending.entries().get(0));
  }

  /** Together, because each finds the code and rows warm. */
  private void beginArrived() {
    int expected = 0;
    UsualPuts usual = new UsualPuts(shard, this);
    for (int i = 0; i < arrived.size(); i++) {
      expected = i == expected ? shard.rows().expect(arrivedIds, i) : expected;
      usual = usual.isFull() ? sendAndGoOn(usual) : usual;
      PendingWrite next = arrived.get(i);
      Owners owners = next.owners() != null ? next.owners() : ownersOf(next.entries().get(0));
      if (!queues.isFree(next.entries()) || !usual.add(next, owners)) {
        // An owner that got the later row of a key first would take the earlier one for stale.
        usual = usual.hasAny(next.entries()) ? sendAndGoOn(usual) : usual;
        beginUnusual(next);
      }
    }
    arrived.clear();
    arrivedIds.clear();
    usual.send();
  }

  private UsualPuts sendAndGoOn(UsualPuts usual) {
    usual.send();
    return new UsualPuts(shard, this);
  }

  private void beginUnusual(PendingWrite write) {
    ClientWrite client = write.client();
    if (client == null) {
      enqueueAgain(write);
    } else {
      write.withdraw();
      forwarding.accept(client);
    }
  }

  @Override
  public void enqueueAgain(PendingWrite pending) {
    if (pending.epoch == 0) {
      pending.epoch = ownersOf(pending.entries().get(0)).epoch();
    }
    if (queues.offer(pending.entries(), pending)) {
      stir(pending.entries());
    } else {
      shard.metrics().busy.inc();
      pending.end(Ended.refused(Outcome.BUSY));
    }
  }

  @Override
  public void onStamped(KeyQueues.Group<PendingWrite> group) {
    queues.end(group);
    stir(group.keys());
  }

  private void stir(List<? extends EntryId> entries) {
    stirred.addAll(entries);
    if (stirring) {
      return;
    }
    stirring = true;
    for (EntryId next = stirred.poll(); next != null; next = stirred.poll()) {
      KeyQueues.Group<PendingWrite> group = queues.begin(next);
      if (group != null && group.writes().get(0).update().usesElements()) {
        new DraftOperation(shard, this, group).start();
      } else if (group != null) {
        new PutOperation(shard, this, group).start();
      }
    }
    stirring = false;
  }

  @Override
  public boolean mayLinger(long bytes) {
    CoordinatorSettings.Limits limits = shard.settings().limits();
    if (lingering >= limits.lingeringWrites() || !limits.rooms().lingering().take(bytes)) {
      return false;
    }
    lingering++;
    return true;
  }

  @Override
  public void onLingered(long bytes) {
    shard.settings().limits().rooms().lingering().giveBack(bytes);
    lingering--;
  }

  /**
   * Writes that wait for their turn, those that have not ended, and those that wait for their last
   * owners.
   */
  public int size() {
    return pendingWrites + queues.size() + lingering;
  }
}
