package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.RemoteKey;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.read.bulk.Asking;
import io.cartwheel.cluster.coordinate.read.bulk.BulkReader;
import io.cartwheel.cluster.coordinate.read.bulk.Need;
import io.cartwheel.cluster.coordinate.read.bulk.Outcome;
import io.cartwheel.cluster.coordinate.read.bulk.Outcome.Found;
import io.cartwheel.cluster.coordinate.read.bulk.SkippedKeys;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Row;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The fast path for a gateway's reads and queries of one small key: fetches the key in a bulk read,
 * and runs the command here. Whatever else is found takes the usual path. On the shard's loop only.
 */
@NullMarked
public final class GatewayReads {
  /** A large or much written key wastes one round trip in this time. */
  private static final long SKIP_NANOS = 2_000_000_000;

  private final RequestShard shard;
  private final BulkReader reader;
  private final SkippedKeys skipped = new SkippedKeys();
  private int size;

  public GatewayReads(RequestShard shard, BulkReader reader) {
    this.shard = shard;
    this.reader = reader;
  }

  /** How many reads are under way. */
  public int size() {
    return size;
  }

  /**
   * Reads a key in either way. A read of ranges needs no content, and so no owner's disk. One for a
   * token may lower its quorum, which bulk reads cannot.
   */
  public void get(GetRequest request, Consumer<Result<Reading>> done) {
    if (shard.role().readsInBulk(request.caller())
        && request.ranges() == null
        && !(request.wantsToken() && request.r() != 0)
        && request.entry() instanceof Key key) {
      read(
          key,
          request.r(),
          Need.HEAD,
          new Command<>(
              request.caller(),
              this::show,
              done,
              () -> new GetOperation(shard, request, done).start()));
    } else {
      new GetOperation(shard, request, done).start();
    }
  }

  /** Runs a query in either way. */
  public <R> void query(
      Queries queries, QueryRequest<R> request, RequestId id, Consumer<Result<R>> done) {
    if (shard.role().readsInBulk(request.caller())
        && request.place() == QueryRequest.ANY_OWNER
        && request.keys().size() == 1
        && !request.update().traits().has(Trait.PROBE)) {
      read(
          request.keys().get(0),
          0,
          Need.ALL_ROWS,
          new Command<>(
              request.caller(),
              (key, found) -> tryRun(request.update(), id, key, found),
              done,
              () -> new QueryOperation<>(shard, queries, request, id, done).start()));
    } else {
      new QueryOperation<>(shard, queries, request, id, done).start();
    }
  }

  /**
   * @param run returns null if the command needs an owner after all
   */
  private record Command<R>(
      Caller caller,
      BiFunction<KeyReplicas, Found, @Nullable Result<R>> run,
      Consumer<Result<R>> done,
      Runnable usualPath) {}

  private <R> void read(Key key, int r, Need need, Command<R> command) {
    KeyReplicas replicas = KeyReplicas.of(shard.ring(), key);
    Quorum quorum = replicas.policy().read(r);
    long begunNanos = shard.time().machineNanos();
    if (reader.canRead(replicas, quorum) && !skipped.contains(key, begunNanos)) {
      size++;
      reader.read(
          replicas,
          quorum,
          need,
          Asking.FEWEST_NODES,
          outcome -> onRead(replicas, command, outcome, begunNanos));
    } else {
      command.usualPath.run();
    }
  }

  private <R> void onRead(KeyReplicas key, Command<R> command, Outcome outcome, long begunNanos) {
    size--;
    Result<R> result =
        outcome instanceof Found found && !lacksValue(found) ? command.run.apply(key, found) : null;
    long nowNanos = shard.time().machineNanos();
    if (result == null) {
      skipped.add(Key.of(key.entry()), nowNanos, SKIP_NANOS);
      command.usualPath.run();
    } else {
      shard.metrics().bulkReads.inc();
      shard.onAnswered(shard.metrics().getMicros, nowNanos - begunNanos);
      if (outcome instanceof Found found && found.wasCommittedBefore()) {
        command.caller.onReadUnchanged();
      }
      command.done.accept(result);
    }
  }

  private boolean lacksValue(Found found) {
    Row head = found.rows().head().row();
    return head.mayExpire() && ReadInstant.lacksValue(head, found.askedMillis(), nowMillis());
  }

  private long nowMillis() {
    return shard.hybrid().expiry().nowMillis();
  }

  private Result<Reading> show(KeyReplicas key, Found found) {
    Row head = found.rows().head().row();
    return new Result<>(GetOperation.show(shard, key.keyspace(), head, found.askedMillis()), null);
  }

  /** Leaves to an owner a key that needs maintenance, and a long reply, which needs a budget. */
  private <R> @Nullable Result<R> tryRun(
      Update<R> query, RequestId id, KeyReplicas key, Found found) {
    if (!found.rows().isSifted()) {
      return null;
    }
    long instant = ReadInstant.of(found.rows().head().row(), found.askedMillis(), nowMillis());
    R result;
    try {
      Draft draft =
          new Draft(
              new RemoteKey(Key.of(key.entry()), found.rows(), RemoteKey.UNUSED_DOT),
              key.keyspace(),
              new ExecutionContext(here(), id, instant));
      if (!draft.isSettled()) {
        return null;
      }
      result = query.execute(WorkingSet.ofDrafts(List.of(draft), instant, false));
    } catch (RuntimeException needsOwner) {
      // The query is too large, or wants a snapshot. If it has a defect, the owner reports that.
      return null;
    }
    return query.results().sizeOf(result) > ByteBudget.SMALL_BYTES
        ? null
        : AttemptResult.UNCHANGED.toResult(result);
  }

  private ExecutionContext.Coordinator here() {
    Ring ring = shard.ring();
    return new ExecutionContext.Coordinator(
        RemoteKey.DOTS,
        shard.hybrid(),
        0,
        ByteBudget.SMALL_BYTES,
        ring.clusterVersion(),
        ring.sites().ownNumber(),
        ring.completeness(),
        shard.settings().blocks(),
        shard.thresholds());
  }
}
