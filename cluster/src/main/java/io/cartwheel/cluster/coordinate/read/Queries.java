package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyQueues;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.PeerRequester;
import io.cartwheel.cluster.coordinate.operation.PendingRequest;
import io.cartwheel.cluster.coordinate.operation.RecentAttempts;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.coordinate.operation.Requester;
import io.cartwheel.cluster.coordinate.read.ReadCheck.Purpose;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.ForwardMessages;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The queries on collections that this shard executes, for its own clients and for peers. They wait
 * neither for the keys' writes nor make them wait; queries on the same keys that arrive together
 * share a read-check. On the shard's loop only.
 */
public final class Queries {
  /** How a query has come here. */
  enum Route {
    /** This node is the keys' coordinator. */
    COORDINATOR(Purpose.READ),
    /** This node is another owner, and saves the query a hop if the replicas agree with it. */
    LOCAL(Purpose.LOCAL_READ),

    /** It reads snapshots that this node keeps, or only guesses. */
    SNAPSHOT(null);

    private final @Nullable Purpose purpose;

    Route(@Nullable Purpose purpose) {
      this.purpose = purpose;
    }
  }

  private static final class Pending extends PendingRequest {
    private final RequestId id;
    private final Route route;

    Pending(
        List<? extends EntryId> keys,
        Requester<?> from,
        long deadlineNanos,
        RequestId id,
        Route route) {
      super(keys, from, deadlineNanos);
      this.id = id;
      this.route = route;
    }
  }

  private final RequestShard shard;
  private final Update.Decoder decoder;
  private final KeyQueues<Pending> queues;
  private final RecentAttempts probes;
  private final LongResults longResults = new LongResults();
  private boolean isBeginDue;

  public Queries(RequestShard shard, Update.Decoder decoder) {
    this.shard = shard;
    this.decoder = decoder;
    this.probes =
        new RecentAttempts(
            shard.settings().requestTimeoutNanos(), shard.settings().limits().budgets().answers());
    this.queues =
        new KeyQueues<>(
            shard.settings().limits().writesPerKey(),
            (later, first) -> later.route == first.route,
            this::widens,
            this::begin);
  }

  /**
   * The queries of a group share a read-check, so their keys must have the same quorums. An {@link
   * ExactReadCheck} of several keys would wait until none is written, so it takes on no further
   * key; probes need none.
   */
  private boolean widens(Pending next, Pending first) {
    return next.route == Route.COORDINATOR
        && first.route == Route.COORDINATOR
        && ((isProbe(first) && isProbe(next))
            || next.entries().equals(first.entries())
            || !shard.ring().keyspaces().isStrict(first.entries().getFirst()))
        && shard.ring().keyspaces().areAlike(first.entries(), next.entries());
  }

  private static boolean isProbe(Pending request) {
    return request.requester().update().traits().has(Trait.PROBE);
  }

  /** A peer forwards a client's query. A duplicate is executed again, unless it is a probe. */
  public void onQuery(NodeName from, ForwardMessages.Query query) {
    Message refusal = shard.ring().refusal(from, query);
    Update<?> update = refusal == null ? decodeOrNull(query) : null;
    if (update == null) {
      shard.send(
          from, refusal != null ? refusal : new Message.NotServing(query.id(), query.partition()));
      return;
    }
    if (update.traits().has(Trait.PROBE) && isDuplicate(query)) {
      return;
    }
    Requester<?> peer = new PeerRequester<>(shard, update, from, query.id(), reply -> {});
    submit(
        query.keys(),
        peer,
        query.request(),
        query.readsSnapshots() ? Route.SNAPSHOT : Route.COORDINATOR);
  }

  /**
   * A late copy of a probe would queue a client that has left, and hold up those behind it. That
   * costs only time, so a probe is executed even if it cannot be remembered.
   */
  private boolean isDuplicate(ForwardMessages.Query probe) {
    long nowNanos = shard.time().nanos();
    boolean isKnown = probes.find(probe.request(), probe.id(), nowNanos, reply -> {});
    if (!isKnown && !probes.isFull()) {
      probes.add(probe.request(), probe.id(), nowNanos);
    }
    return isKnown;
  }

  private @Nullable Update<?> decodeOrNull(ForwardMessages.Query query) {
    try {
      boolean isValid = KeyReplicas.areValid(shard.ring(), query.keys(), query.partition());
      return isValid ? decoder.decode(query.update()) : null;
    } catch (IllegalArgumentException ofAnotherVersion) {
      return null;
    }
  }

  void submit(List<? extends EntryId> keys, Requester<?> from, RequestId id, Route route) {
    long patienceNanos =
        route == Route.LOCAL
            ? shard.settings().replicaTimeoutNanos()
            : shard.settings().requestTimeoutNanos();
    Pending query = new Pending(keys, from, shard.time().nanos() + patienceNanos, id, route);
    if (shard.rows().isStalled()) {
      query.refuse(shard, AttemptResult.refused(Outcome.STALLED));
    } else if (query.admit(shard)) {
      enqueueWhenUnlocked(query, route == Route.SNAPSHOT ? List.of() : keys);
    }
  }

  /** Each key need only have been unlocked once: rows that are merged later come all at once. */
  private void enqueueWhenUnlocked(Pending query, List<? extends EntryId> keys) {
    EntryId locked = shard.locks().firstLocked(keys);
    if (locked != null && AttemptResult.BLOCKED_HERE.equals(shard.blockedRefusal(locked))) {
      query.end(AttemptResult.BLOCKED_HERE);
    } else if (locked != null) {
      List<? extends EntryId> rest = keys.subList(keys.indexOf(locked) + 1, keys.size());
      shard.awaitUnlock(
          locked, () -> enqueueWhenUnlocked(query, rest), () -> query.end(AttemptResult.LOCKED));
    } else if (!queues.offer(query.entries(), query)) {
      query.refuse(shard, AttemptResult.BUSY);
    } else if (!isBeginDue) {
      isBeginDue = true;
      shard.loop().atTurnEnd(EventLoop.Phase.STAMP, this::beginArrived);
    }
  }

  private void beginArrived() {
    isBeginDue = false;
    queues.beginReady();
  }

  private void begin(KeyQueues.Group<Pending> group) {
    List<KeyReplicas> keys = KeyReplicas.of(shard.ring(), group.keys());
    AttemptResult refusal = KeyReplicas.refusal(shard, keys, keys.get(0).owners().epoch());
    if (refusal == null) {
      new Run(keys, group).start(group.requests().get(0).route.purpose);
    } else {
      queues.end(group);
      group.requests().forEach(query -> query.end(refusal));
    }
  }

  /** Keys with queries under way. */
  public int size() {
    return queues.size();
  }

  private final class Run extends CollectionOperation<Pending> {
    private final KeyQueues.Group<Pending> group;

    /** Of the long results in this step. */
    private long resultBytes;

    Run(List<KeyReplicas> replicas, KeyQueues.Group<Pending> group) {
      super(Queries.this.shard, replicas, group.requests());
      this.group = group;
    }

    @Override
    protected @Nullable AttemptResult refusal(List<Pending> queries, boolean hasHeardAllOwners) {
      for (int k = 0; k < group.keys().size() && queries.get(0).route != Route.SNAPSHOT; k++) {
        if (shard.locks().isPartlyMerged(group.keys().get(k))) {
          return AttemptResult.LOCKED;
        }
      }
      return KeyReplicas.refusal(
          shard, keys.replicas(), shard.ring().epochOf(keys.replicas().get(0).partition()));
    }

    @Override
    protected RequestId idOf(Pending query) {
      return query.id;
    }

    @Override
    protected @Nullable AttemptResult run(Pending query, List<Draft> drafts) {
      reportUnsettled(drafts);
      AttemptResult refusal =
          execute(query, WorkingSet.ofDrafts(drafts, drafts.get(0).execution().nowMillis(), false));
      return refusal != null || query.requester().reserveReply() ? refusal : AttemptResult.BUSY;
    }

    @Override
    protected void onResult(long bytes) {
      resultBytes += longResults.add(bytes);
    }

    @Override
    protected boolean isStepFull() {
      return super.isStepFull() || longResults.isFull();
    }

    @Override
    protected void awaitNextStep(Runnable task) {
      longResults.whenNotFull(() -> {
        if (!isEnded()) {
          super.awaitNextStep(task);
        }
      });
    }

    /** They may have seen staged rows, and no reader may see what a crash could still undo. */
    @Override
    protected void onStep(List<Pending> executed) {
      long bytes = resultBytes;
      resultBytes = 0;
      keys.get(0)
          .whenShown(
              List.copyOf(group.keys()),
              () -> {
                executed.forEach(query -> query.end(AttemptResult.UNCHANGED));
                longResults.remove(bytes);
              });
    }

    /** If the step has answered nobody, only refused queries have had results. */
    @Override
    protected void onRefused(Pending query, AttemptResult why) {
      super.onRefused(query, why);
      longResults.remove(resultBytes);
      resultBytes = 0;
    }

    @Override
    protected void onFinished() {
      queues.end(group);
    }
  }
}
