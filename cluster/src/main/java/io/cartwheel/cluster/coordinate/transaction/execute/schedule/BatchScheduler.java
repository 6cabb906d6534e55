package io.cartwheel.cluster.coordinate.transaction.execute.schedule;

import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.transaction.execute.context.BatchMember;
import io.cartwheel.cluster.coordinate.transaction.execute.context.ExecutorShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Reservation;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Forms the batches of a node. A transaction that shares a declared key with a batch under way
 * would only wait for its lock, so it waits here instead, and runs with the others that do. A hot
 * key then costs one round of locking and one commit for many transactions. Safe for use by all
 * threads.
 */
public final class BatchScheduler {
  /** A batch takes no more members once it has so many declared keys. */
  private static final int MAX_KEYS = 1_024;

  private static final Failure TOO_MANY = new Failure.Busy("too many transactions in flight");

  /** The batches that follow each other on some keys, on one shard. */
  private final class Lane implements Batch.Listener {
    private final ExecutorShard executor;
    private final ArrayDeque<BatchMember<?>> waiting = new ArrayDeque<>();
    private List<Key> keys;

    /** Whether the present batch is the rest of one that was split. */
    private boolean isClosed;

    /** Set if its only batch runs with the age of this reservation. */
    private @Nullable ClientReservation reservation;

    Lane(ExecutorShard executor, List<Key> keys) {
      this.executor = executor;
      this.keys = keys;
    }

    Threshold maxMembers() {
      return executor.shard().thresholds().get(ClusterThreshold.BATCH_MEMBERS);
    }

    @Override
    public List<BatchMember<?>> takeWaiting(int batchSize, Set<Key> loaded) {
      return takeLatecomers(this, maxMembers().value() - batchSize, loaded);
    }

    @Override
    public void onEnded(List<BatchMember<?>> deferred, long faultNanos) {
      if (reservation != null) {
        reservation.returnAge();
      }
      startNext(this, deferred, faultNanos);
    }

    @Override
    public void onBlocked(BatchMember<?> member, Key key) {
      parked.park(executor.shard(), member, key);
    }

    @Override
    public List<BatchMember<?>> waiting() {
      synchronized (BatchScheduler.this) {
        return List.copyOf(waiting);
      }
    }

    @Override
    public void runAgain(BatchMember<?> member) {
      resume(member);
    }
  }

  private final List<ExecutorShard> shards;
  private final ParkedTransactions parked = new ParkedTransactions(this::resume);

  /** Looked up by key only, never iterated over. */
  private final Map<Key, Lane> lanes = new HashMap<>();

  /** Filled by the constructor, and never iterated over. */
  private final Map<RequestShard, BatchSharing> sharing = new HashMap<>();

  /** The same. */
  private final Map<RequestShard, UnlockedReads> readers = new HashMap<>();

  /** The latest reservation of each client, until it ends. Never iterated over. */
  private final Map<Caller, ClientReservation> reservations =
      Collections.synchronizedMap(new HashMap<>());

  private int waiting;
  private int nextShard;

  /**
   * @param shards in order of their indices
   */
  public BatchScheduler(List<ExecutorShard> shards) {
    this.shards = List.copyOf(shards);
    shards.forEach(executor -> sharing.put(executor.shard(), new BatchSharing(executor)));
    for (ExecutorShard executor : shards) {
      RequestShard shard = executor.shard();
      readers.put(shard, new UnlockedReads(executor, member -> lockForReader(shard, member)));
    }
  }

  /** Runs a transaction; the node has a partition table. */
  public <R> void submit(TransactionRequest<R> request, Consumer<Result<R>> done) {
    RequestShard any = shards.get(0).shard();
    BatchMember<R> member = new BatchMember<>(request, done, any.time().exactMachineNanos());
    if (request.isLikelyReadOnly() && tryWithoutLocks(member)) {
      return;
    }
    if (!tryEnqueue(member, true)) {
      any.metrics().busy.inc();
      done.accept(new Result<>(null, TOO_MANY));
    }
  }

  /**
   * As {@link io.cartwheel.cluster.request.Coordinator#reserve}; the node has a partition table.
   */
  public Reservation reserve(Caller caller, long holdMillis) {
    ClientReservation made =
        new ClientReservation(
            nearestShard().shard(), holdMillis, ended -> reservations.remove(caller, ended));
    reservations.put(caller, made);
    return made;
  }

  /** The batch under way on a reserved key may be waiting for this very transaction. */
  private boolean tryRunReserved(BatchMember<?> member) {
    ClientReservation reservation = reservations.get(member.request().caller());
    if (reservation == null || !reservation.tryBorrowAge(member.request().keys())) {
      return false;
    }
    Lane own = new Lane(nearestShard(), List.of());
    own.reservation = reservation;
    List<BatchMember<?>> alone = new ArrayList<>(List.of(member));
    own.executor
        .shard()
        .loop()
        .execute(
            () -> new Batch(own.executor, alone, Batch.NO_FAULT, own, reservation.age()).start());
    return true;
  }

  /** Such a reader joins no lane, so it waits for no other transaction of this node. */
  private boolean tryWithoutLocks(BatchMember<?> member) {
    RequestShard shard = nearestShard().shard();
    UnlockedReads reads = Objects.requireNonNull(readers.get(shard));
    if (!reads.mayTake(member.request())) {
      return false;
    }
    if (shard.loop().inLoop()) {
      reads.submit(member);
    } else {
      shard.loop().execute(() -> reads.submit(member));
    }
    return true;
  }

  private void lockForReader(RequestShard shard, BatchMember<?> member) {
    if (!tryEnqueue(member, true)) {
      shard.metrics().busy.inc();
      member.fail(shard, TOO_MANY);
    }
  }

  private void resume(BatchMember<?> member) {
    tryEnqueue(member, false);
  }

  /** Returns false if the member is new, and too many are waiting. */
  private boolean tryEnqueue(BatchMember<?> member, boolean isNew) {
    if (parked.tryJoin(member) || tryRunReserved(member)) {
      return true;
    }
    List<Key> keys = member.request().keys();
    Lane opened;
    synchronized (this) {
      if (isNew && waiting >= shards.get(0).shard().settings().limits().requestsInFlight()) {
        return false;
      }
      Lane lane = laneOf(keys);
      opened = lane != null ? lane : new Lane(nearestShard(), keys);
      opened.waiting.add(member);
      waiting++;
      if (lane != null) {
        return true;
      }
      claim(opened);
    }
    startSoon(opened);
    return true;
  }

  private @Nullable Lane laneOf(List<Key> keys) {
    for (Key key : keys) {
      Lane lane = lanes.get(key);
      if (lane != null) {
        return lane;
      }
    }
    return null;
  }

  /** Whether no transaction runs or waits for its turn, and no client has a reservation. */
  public synchronized boolean isIdle() {
    return lanes.isEmpty() && waiting == 0 && reservations.isEmpty();
  }

  /** The caller's shard, if it runs on one. */
  private synchronized ExecutorShard nearestShard() {
    for (ExecutorShard executor : shards) {
      if (executor.shard().loop().inLoop()) {
        return executor;
      }
    }
    nextShard = (nextShard + 1) % shards.size();
    return shards.get(nextShard);
  }

  private void claim(Lane lane) {
    lane.keys.forEach(key -> lanes.put(key, lane));
  }

  /** At the end of the turn, with all that arrive until then. */
  private void startSoon(Lane lane) {
    EventLoop loop = lane.executor.shard().loop();
    if (loop.inLoop()) {
      Objects.requireNonNull(sharing.get(lane.executor.shard()))
          .startAtTurnEnd(() -> new SharedBatch.Part(takeBatch(lane, List.of()), lane));
    } else {
      loop.execute(() -> startNext(lane, List.of(), Batch.NO_FAULT));
    }
  }

  private void startNext(Lane lane, List<BatchMember<?>> deferred, long faultNanos) {
    List<BatchMember<?>> members = takeBatch(lane, deferred);
    if (!members.isEmpty()) {
      new Batch(lane.executor, members, faultNanos, lane).start();
    }
  }

  private synchronized List<BatchMember<?>> takeBatch(Lane lane, List<BatchMember<?>> deferred) {
    lane.keys.forEach(key -> lanes.remove(key, lane));
    lane.keys = new ArrayList<>();
    List<BatchMember<?>> members = new ArrayList<>(deferred);
    deferred.forEach(member -> lane.keys.addAll(member.request().keys()));
    // What was too much together gets no further company.
    lane.isClosed = !deferred.isEmpty();
    while (hasRoomForNext(lane) && !lane.maxMembers().isReachedBy(members.size())) {
      members.add(takeNext(lane));
    }
    claim(lane);
    return members;
  }

  /** Further keys would cost a round trip, and wound the batches that wait at other nodes. */
  private synchronized List<BatchMember<?>> takeLatecomers(Lane lane, int most, Set<Key> loaded) {
    List<BatchMember<?>> members = new ArrayList<>(0);
    while (hasRoomForNext(lane)
        && members.size() < most
        && loaded.containsAll(lane.waiting.element().request().keys())) {
      members.add(takeNext(lane));
    }
    return members;
  }

  private static boolean hasRoomForNext(Lane lane) {
    return !lane.isClosed && !lane.waiting.isEmpty() && lane.keys.size() < MAX_KEYS;
  }

  private BatchMember<?> takeNext(Lane lane) {
    BatchMember<?> member = lane.waiting.remove();
    waiting--;
    lane.keys.addAll(member.request().keys());
    return member;
  }
}
