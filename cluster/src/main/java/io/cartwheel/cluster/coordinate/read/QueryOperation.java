package io.cartwheel.cluster.coordinate.read;

import com.codahale.metrics.Histogram;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.FallbackRule;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.UpdateCall;
import io.cartwheel.cluster.coordinate.read.Queries.Route;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client's query on collections. An owner that is in sync tries it on its own copy; otherwise it
 * goes to the keys' coordinator, or to the node that keeps its snapshot.
 */
public final class QueryOperation<R> extends UpdateCall<R> {
  private final Queries queries;
  private final QueryRequest<R> request;
  private final RequestId id;
  private boolean isOnOwnCopy;

  public QueryOperation(
      RequestShard shard,
      Queries queries,
      QueryRequest<R> request,
      RequestId id,
      Consumer<Result<R>> done) {
    super(shard, request.update(), true, done);
    this.queries = queries;
    this.request = request;
    this.id = id;
  }

  @Override
  public void start() {
    route = lookUp();
    AttemptResult minority =
        asksNoReplica()
            ? null
            : FallbackRule.forRead(shard, route).refusalOfMinority(route.owners(), quorum());
    if (minority != null) {
      giveUp(minority);
      return;
    }
    isOnOwnCopy =
        request.place() == QueryRequest.ANY_OWNER
            && request.keys().size() == 1
            && route.owners().ownPlace() > 0
            && shard.freshness().isCurrent(route.partition());
    if (isOnOwnCopy) {
      queries.submit(request.keys(), localRequester(), id, Route.LOCAL);
    } else {
      super.start();
    }
  }

  @Override
  protected Caller caller() {
    return request.caller();
  }

  @Override
  protected KeyReplicas lookUp() {
    return KeyReplicas.narrowest(shard.ring(), request.keys());
  }

  @Override
  protected List<? extends EntryId> entries() {
    return request.keys();
  }

  @Override
  protected Quorum quorum() {
    return route.policy().read();
  }

  @Override
  protected Histogram latency() {
    return shard.metrics().getMicros;
  }

  private boolean readsSnapshots() {
    return request.place() >= 0;
  }

  private boolean asksNoReplica() {
    return readsSnapshots() || request.place() == QueryRequest.NEAREST_COPY;
  }

  @Override
  protected @Nullable NodeName coordinatorAfter(@Nullable NodeName last) {
    if (request.place() == QueryRequest.NEAREST_COPY
        && attempts.number() == 0
        && route.owners().ownPlace() >= 0) {
      return shard.self();
    }
    if (!readsSnapshots()) {
      NodeName usual = super.coordinatorAfter(last);
      boolean hasChoice =
          last == null && request.place() == QueryRequest.ANY_OWNER && request.keys().size() == 1;
      return usual != null && hasChoice && route.isAnyQuorumEnough(shard.ring())
          ? shard.choice().promptQueryCoordinator(route.owners(), route.policy(), usual)
          : usual;
    }
    List<NodeName> nodes = route.owners().preferenceList();
    return request.place() < nodes.size() ? nodes.get(request.place()) : null;
  }

  /** No other node can stand in for the one that holds a snapshot, so waiting for one is no use. */
  @Override
  protected boolean hasTimedOut() {
    boolean isLost = readsSnapshots() && !shard.health().isReachable(target);
    if (deadline.leftNanos() <= 0 && deadline.isExtensible() && isServedByAStrictQuorum()) {
      deadline.allow(shard.settings().requestTimeoutNanos());
    }
    return isLost ? deadline.leftNanos() <= 0 : super.hasTimedOut();
  }

  /** Writers can make an exact read-check take many rounds, also while a third owner is away. */
  private boolean isServedByAStrictQuorum() {
    FallbackRule rule = FallbackRule.forRead(shard, route);
    List<NodeName> owners = route.owners().committed();
    return rule.isStrict()
        && !asksNoReplica()
        && quorum()
            .isMetBy(
                owners,
                i ->
                    rule.responds(owners.get(i))
                        && !route.isAbstaining(shard.ring(), owners.get(i)));
  }

  @Override
  protected void attempt() {
    if (attempts.number() > 0 && !isOnOwnCopy) {
      shard.metrics().retries.inc();
    }
    isOnOwnCopy = false;
    if (target.equals(shard.self())) {
      queries.submit(
          request.keys(),
          localRequester(),
          id,
          asksNoReplica() ? Route.SNAPSHOT : Route.COORDINATOR);
    } else {
      forward(this::message, attemptNanos());
    }
  }

  private Message message(long call) {
    return new ForwardMessages.Query(
        call,
        route.partition(),
        route.owners().epoch(),
        request.keys(),
        update.encode(),
        id,
        asksNoReplica());
  }

  @Override
  protected void onRefused(AttemptResult how) {
    if (how.outcome() == Outcome.TOO_LARGE) {
      fail(new Failure.TooLarge());
    } else if (how.outcome() == Outcome.DEFECT) {
      fail(new Failure.Defect());

    } else if (isOnOwnCopy && how.outcome() != Outcome.LOCKED) {
      // A replica differs, so writes are probably under way.
      attemptAfter(null);
    } else {
      super.onRefused(how);
    }
  }

  @Override
  protected void giveUp(AttemptResult lastRefusal) {
    fail(lastRefusal, false);
  }
}
