package io.cartwheel.cluster.coordinate;

import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.transaction.Transactions;
import io.cartwheel.cluster.request.CacheTraffic;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Reservation;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.TransactionRequest;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.ring.QuorumPolicy;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.Reading;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The gate before a node's coordinator: closed while there is no table, and again once the node
 * stops. Safe for use by all threads.
 */
public final class ServingCoordinator implements Coordinator {
  private final ShardedCoordinator behind;
  private final Transactions transactions;
  private final Shard.Node node;
  private final Supplier<@Nullable String> notReadyReason;
  private final WriteHold hold;
  private final TimeHold time;
  private final CacheTraffic caches;
  private volatile boolean stopping;

  /**
   * @param notReadyReason why this node does not serve, in one line, or null
   */
  public ServingCoordinator(
      ShardedCoordinator behind,
      Transactions transactions,
      Shard.Node node,
      WriteHold hold,
      TimeHold time,
      CacheTraffic caches,
      Supplier<@Nullable String> notReadyReason) {
    this.behind = behind;
    this.transactions = transactions;
    this.node = node;
    this.hold = hold;
    this.time = time;
    this.caches = caches;
    this.notReadyReason = notReadyReason;
  }

  /** Lets nothing in from now on that clients ask of this node. */
  public void closeToClients() {
    stopping = true;
  }

  /**
   * Lets nothing in from now on, from clients or from other nodes.
   *
   * @param patienceMillis how much time requests under way have to end, and to reach all owners
   * @param drained run on a loop when they have, or when that time has passed
   */
  public void close(long patienceMillis, Runnable drained) {
    closeToClients();
    behind.stop(node.clock().monotonicNanos() + patienceMillis * 1_000_000L, drained);
  }

  /** Whether a request is let in; if not, answers it with the reason. */
  private <T extends @Nullable Object> boolean admits(Consumer<Result<T>> done) {
    Failure closed = closed();
    if (closed != null) {
      done.accept(new Result<>(null, closed));
    }
    return closed == null;
  }

  /**
   * Whether a request has to wait for the time, and has been taken over by the {@link TimeHold}.
   */
  private <T extends @Nullable Object> boolean awaitsTime(
      List<? extends EntryId> keys,
      Function<QuorumPolicy, Quorum> quorum,
      Runnable resubmit,
      Consumer<Result<T>> done) {
    if (closed() != null) {
      return false;
    }
    int needed = 1;
    for (EntryId key : keys) {
      needed = Math.max(needed, quorum.apply(KeyReplicas.of(node.ring(), key).policy()).size());
    }
    return time.holds(needed, resubmit, failure -> done.accept(new Result<>(null, failure)));
  }

  /** Why no request is let in, or null. */
  private @Nullable Failure closed() {
    if (stopping) {
      return CoordinatorShard.STOPPING;
    }
    String reason = notReadyReason.get();
    if (reason != null || node.ring().table() == null) {
      return new Failure.NotReady(reason != null ? reason : "the first table is being made");
    }
    return node.ring().sites().isFilling() ? new Failure.Filling() : null;
  }

  @Override
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    read(request, caches.isCached(request.entry()) ? notingHit(request.entry(), done) : done);
  }

  private Consumer<Result<Reading>> notingHit(EntryId key, Consumer<Result<Reading>> done) {
    return result -> {
      if (result.failure() == null && result.value().exists()) {
        caches.onRead(List.of(key));
      }
      done.accept(result);
    };
  }

  @Override
  public void onLookedUp(Key key, boolean exists) {
    caches.onLookedUp(key, exists);
  }

  private void read(GetRequest request, Consumer<Result<Reading>> done) {
    if (!time.isOpen()
        && awaitsTime(
            List.of(request.entry()),
            it -> it.read(request.r()),
            () -> read(request, done),
            done)) {
      return;
    }
    Reading seen =
        stopping || node.ring().sites().isFilling() ? null : behind.tryLocalRead(request);
    if (seen != null) {
      done.accept(new Result<>(seen, null));
      return;
    }
    if (admits(done)) {
      behind.get(request, done);
    }
  }

  @Override
  public void expect(List<Key> keys) {
    behind.expect(keys);
  }

  @Override
  public <R> void write(WriteRequest<R> request, Consumer<Result<R>> reply) {
    Consumer<Result<R>> done = request.kind().reads() ? notingUse(request.entries(), reply) : reply;
    if (caches.isOverfull(request.entries())) {
      caches.delay(request.entries(), () -> beginWrite(request, done));
    } else {
      beginWrite(request, done);
    }
  }

  /**
   * The replicas count the writes of a cached key, so a request that changes its only key is no
   * read besides: each new key would pass for used. Of several keys, any may be only read.
   */
  private <R> Consumer<Result<R>> notingUse(
      List<? extends EntryId> keys, Consumer<Result<R>> done) {
    if (keys.size() != 1 || !caches.isCached(keys.get(0))) {
      caches.onRead(keys);
      return done;
    }
    return result -> {
      if (result.failure() == null && result.owners() == Result.NOT_WRITTEN) {
        caches.onRead(keys);
      }
      done.accept(result);
    };
  }

  private <R> void beginWrite(WriteRequest<R> request, Consumer<Result<R>> done) {
    if (!admits(done) || !hasOwnersFor(request.entries(), done)) {
      return;
    }
    if (!time.isOpen()
        && awaitsTime(
            request.entries(),
            it -> it.write(request.w()),
            () -> beginWrite(request, done),
            done)) {
      return;
    }
    String readOnly = null;
    boolean isAnyWritable = false;
    for (int k = 0; k < request.entries().size(); k++) {
      String reason = node.ring().sites().readOnlyReason(request.entries().get(k));
      readOnly = reason != null ? reason : readOnly;
      isAnyWritable |= reason == null;
    }
    if (readOnly != null && !isAnyWritable && !request.update().traits().has(Trait.MAY_ONLY_READ)) {
      done.accept(new Result<>(null, new Failure.ReadOnly(readOnly)));
      return;
    }
    boolean isStep = SingleStep.canWrite(request, node.ring().keyspaces(), readOnly != null);
    if (isStep && !WriteHold.appliesTo(request)) {
      behind.write(request, done);
    } else if (!hold.tryBegin()) {
      hold.defer(() -> beginWrite(request, done));
    } else if (isStep) {
      behind.write(request, counted(done));
    } else {
      transactions.write(request, counted(done));
    }
  }

  /**
   * A cluster that was founded too small for these keys says so, rather than time their writes out.
   */
  private <R> boolean hasOwnersFor(List<? extends EntryId> keys, Consumer<Result<R>> done) {
    Ring ring = node.ring();
    if (!ring.keyspaces().hasLinearizable()) {
      return true;
    }
    Ownership ownership = ring.ownership();
    boolean isTooSmall = ownership != null && ownership.memberCount() < Consistency.STRICT_COPIES;
    boolean lacksOwners =
        (isTooSmall || ring.keyspaceChange().isFounding())
            && keys.stream()
                .anyMatch(key ->
                    ring.keyspaces().isLinearizable(key)
                        && ring.ownersOf(key).copies() < Consistency.STRICT_COPIES);
    if (lacksOwners) {
      done.accept(new Result<>(null, new Failure.NotReady(Consistency.TOO_FEW_MEMBERS)));
    }
    return !lacksOwners;
  }

  private <R> Consumer<Result<R>> counted(Consumer<Result<R>> done) {
    return result -> {
      hold.onEnded();
      done.accept(result);
    };
  }

  @Override
  public <R> void query(QueryRequest<R> request, Consumer<Result<R>> done) {
    if (!time.isOpen()
        && awaitsTime(request.keys(), QuorumPolicy::read, () -> query(request, done), done)) {
      return;
    }
    caches.onRead(request.keys());
    if (!admits(done)) {
      return;
    }
    if (!SingleStep.canRun(request.keys(), request.update())) {
      transactions.query(request, done);
    } else {
      behind.query(request, done);
    }
  }

  @Override
  public <R> void transact(TransactionRequest<R> request, Consumer<Result<R>> reply) {
    Consumer<Result<R>> done = notingUse(request.keys(), reply);
    if (caches.isOverfull(request.keys())) {
      caches.delay(request.keys(), () -> beginTransaction(request, done));
    } else {
      beginTransaction(request, done);
    }
  }

  private <R> void beginTransaction(TransactionRequest<R> request, Consumer<Result<R>> done) {
    if (!admits(done) || !hasOwnersFor(request.keys(), done)) {
      return;
    }
    if (!time.isOpen()
        && awaitsTime(
            request.keys(),
            it -> it.write(request.w()),
            () -> beginTransaction(request, done),
            done)) {
      return;
    }
    if (hold.tryBegin()) {
      transactions.transact(request, counted(done));
    } else {
      hold.defer(() -> beginTransaction(request, done));
    }
  }

  @Override
  public Reservation reserve(Caller caller, long holdMillis) {
    return closed() == null && time.isOpen()
        ? transactions.reserve(caller, holdMillis)
        : Reservation.NONE;
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    if (admits(done) && !time.holdsWalk(() -> scan(request, done))) {
      behind.scan(request, done);
    }
  }

  @Override
  public void countKeys(PartitionSet partitions, Consumer<Result<List<KeyCount>>> done) {
    if (admits(done)) {
      behind.countKeys(partitions, done);
    }
  }

  @Override
  public void randomKey(
      int database, PartitionSet partitions, Consumer<Result<byte @Nullable []>> done) {
    if (admits(done) && !time.holdsWalk(() -> randomKey(database, partitions, done))) {
      behind.randomKey(database, partitions, done);
    }
  }

  @Override
  public void copies(CopiesRequest request, Consumer<Result<Copies>> done) {
    if (admits(done) && !time.holdsWalk(() -> copies(request, done))) {
      behind.copies(request, done);
    }
  }

  @Override
  public Keyspace keyspaceOf(Key key) {
    return behind.keyspaceOf(key);
  }

  @Override
  public int copiesOf(Key key) {
    return behind.copiesOf(key);
  }

  @Override
  public long nowMillis() {
    return behind.nowMillis();
  }

  @Override
  public boolean isAskingForTime() {
    return time.isAsking() && closed() == null;
  }
}
