package io.cartwheel.cluster.coordinate.write;

import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.Message.Forwarded.Outcome;
import io.cartwheel.cluster.message.Message.Write;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.HybridClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client's write, at the node that the client is connected to. Finds a coordinator for it, which
 * may be this node, and makes attempts as {@link Attempts} allows until one is answered or the
 * deadline passes.
 */
public final class ForwardOperation extends Operation implements Calls.TimedAnswer {
  /** How many times per replica timeout a busy coordinator is asked again. */
  private static final int PAUSES = 8;

  private final WriteTurns writes;
  private final ClientWrite client;
  private final WriteRequest request;
  private final Attempts attempts;
  private final long firstDeadlineNanos;
  private long deadlineNanos;
  private long firstSent;

  /** Set by {@link #start}. */
  @SuppressWarnings("NullAway.Init")
  private Owners owners;

  private int needed;

  private byte @Nullable [] encoded;

  /** Where the last attempt went, or null. */
  private @Nullable NodeName last;

  /** The node that was asked before that one, in this pass; or null. */
  private @Nullable NodeName beforeLast;

  /** The call that made the first attempt. */
  private long firstCall;

  /** The numbers of the attempts that later calls made. */
  private Map<Long, Integer> laterCalls = Map.of();

  /** Whether {@link #start} is looking for a node to take the attempt. */
  private boolean inPass;

  private boolean refusedInPass;
  private long attemptDeadlineNanos;

  /** Whether the attempt that no other may follow has lost its connection. */
  private boolean isCutOff;

  /** Makes each attempt's deadline different, because receivers tell attempts apart by it. */
  private int tries;

  /** The deadline of the attempt under way. */
  private long attemptDeadline;

  /** Hybrid time after which all attempts that were given up unanswered are too late to execute. */
  private long unsureUntil;

  /** The last refusal that says why the write was not executed, else null. */
  private @Nullable Ended refusal;

  /** Since when there has been no room to send the attempt where it belongs, or -1. */
  private long roomlessSinceNanos = -1;

  public ForwardOperation(RequestShard shard, WriteTurns writes, ClientWrite client) {
    super(shard);
    this.writes = writes;
    this.client = client;
    this.request = client.request();
    this.attempts = new Attempts(request.kind() != Write.Kind.READ_MODIFY_WRITE);
    this.deadlineNanos =
        shard.time().nanosAt(client.begunMachineNanos())
            + shard.settings().requestTimeoutMillis(request.update().valueBytes())
                * NANOS_PER_MILLI;
    this.firstDeadlineNanos = deadlineNanos;
  }

  /**
   * Sends the next attempt to the next reachable node, owners first. Each node gets one chance per
   * pass; after a pass without success this waits for a while.
   */
  public void start() {
    findOwners();
    if (isOver()) {
      // A process that stood still finds out here, before its timer runs.
      giveUp();
      return;
    }
    if (inPass) {
      // This node refused its own attempt at once: the pass goes on.
      refusedInPass = true;
      return;
    }
    inPass = true;
    boolean sent = false;
    boolean hasRefusedHere = shard.self().equals(last);
    for (int tried = 0; tried < owners.size() && !sent && !isEnded(); tried++) {
      NodeName next = owners.coordinatorAfter(last, coordinators());
      // If nothing can be sent to the others, this node would refuse again and again in one turn.
      if (next == null || (tried > 0 && hasRefusedHere && next.equals(shard.self()))) {
        break;
      }
      beforeLast = last;
      last = next;
      refusedInPass = false;
      sent = attempt(next, 0) && !refusedInPass;
      if (!sent && !refusedInPass && shard.ring().isReachable(next) && mayAwaitRoom()) {
        // Too much is already waiting to be sent to that node, and any other would bypass it.
        inPass = false;
        startAgainSoon();
        return;
      }
    }
    inPass = false;
    if (sent) {
      return;
    }
    setTimer(
        Math.min(shard.settings().replicaTimeoutNanos(), deadlineNanos - shard.time().nanos()));
  }

  /**
   * Whether to wait for room where the attempt belongs. Not for ever: by then something else is
   * wrong.
   */
  private boolean mayAwaitRoom() {
    long now = shard.time().nanos();
    roomlessSinceNanos = roomlessSinceNanos < 0 ? now : roomlessSinceNanos;
    return now - roomlessSinceNanos < attemptTimeoutMillis() * NANOS_PER_MILLI;
  }

  private Predicate<NodeName> coordinators() {
    int place = request.update().place();
    return place == Update.ANY_PLACE
        ? shard.coordinators(owners)
        : node -> owners.preferenceList().indexOf(node) == place;
  }

  private long attemptTimeoutMillis() {
    return shard.settings().attemptTimeoutMillis(request.update().valueBytes());
  }

  /** Starts again in a moment, with the node that a first attempt would go to. */
  private void startAgainSoon() {
    last = null;
    setTimer(
        Math.min(
            shard.settings().replicaTimeoutNanos() / PAUSES, deadlineNanos - shard.time().nanos()));
  }

  private boolean isOver() {
    if (shard.time().nanos() >= deadlineNanos && !isCutOff) {
      // An attempt at this node ends by itself.
      boolean isHere = attempts.state() == Attempts.State.UNDER_WAY && shard.self().equals(last);
      deadlineNanos = shard.time().deadlineAfter(deadlineNanos, client.begunMachineNanos(), isHere);
    }
    return shard.time().nanos() >= deadlineNanos;
  }

  private void findOwners() {
    List<? extends EntryId> entries = request.entries();
    PartitionTable table = shard.ring().requireTable();
    Keyspace narrowest = shard.ring().keyspaces().of(entries.get(0).key());
    for (int i = 1; i < entries.size(); i++) {
      Keyspace keyspace = shard.ring().keyspaces().of(entries.get(i).key());
      narrowest = keyspace.n() < narrowest.n() ? keyspace : narrowest;
    }
    owners = shard.ring().owners(table.partitionOf(entries.get(0)), narrowest.n());
    needed = narrowest.quorums(owners.copies()).w(request.w());
  }

  /**
   * Makes an attempt.
   *
   * @param to the node that is asked to coordinate it, which is {@link #last}
   * @param itsClock hybrid time there, 0 if unknown
   * @return false if the attempt certainly was not sent
   */
  private boolean attempt(NodeName to, long itsClock) {
    isCutOff = false;
    HybridClock clock = shard.hybrid();
    // Hybrid time may run slower than the clock by which attempts are given up, and messages may be
    // delayed. After this step, whoever hears of this attempt, or of anything later, knows that the
    // earlier attempts are too late.
    long now = clock.tickAfter(unsureUntil);
    firstSent = firstSent == 0 ? now : firstSent;
    boolean own = to.equals(shard.self());
    long nanos = shard.time().nanos();
    long leftMillis = Math.max(1, (deadlineNanos - nanos) / NANOS_PER_MILLI);
    // A read-modify-write is not sent again after silence, so its one attempt may use all the time.
    // Past the first deadline no node is missing and all are busy: more attempts would not help.
    boolean takesAllTime = own || !attempts.isResendable() || nanos >= firstDeadlineNanos;
    long millis = takesAllTime ? leftMillis : Math.min(leftMillis, attemptTimeoutMillis());
    long deadlineMillis = HybridClock.millisOf(Math.max(now, itsClock)) + millis;
    attemptDeadline = HybridClock.ofMillis(deadlineMillis) + ++tries;
    Write write =
        new Write(
            request.kind(),
            request.past(),
            request.w(),
            client.id(),
            firstSent,
            attemptDeadline,
            attempts.isRetry());
    if (attempts.number() > 0) {
      shard.metrics().retries.inc();
    }
    attemptDeadlineNanos = nanos + millis * NANOS_PER_MILLI;
    if (own) {
      attempts.onSent();
      int number = attempts.number();
      setTimer(nanos, deadlineNanos - nanos);
      writes.coordinate(
          write,
          request.entries(),
          request.update(),
          deadlineNanos,
          !isPassingOver(),
          ended -> onEnded(number, ended));
      return true;
    }
    int number = attempts.number() + 1;
    long callId =
        call(
            to,
            this,
            callAs ->
                new Message.Forward(
                    callAs,
                    owners.partition(),
                    owners.epoch(),
                    request.entries(),
                    encodedUpdate(),
                    write,
                    false));
    if (callId == 0) {
      return false;
    }
    if (number == 1) {
      firstCall = callId;
    } else {
      laterCalls = laterCalls.isEmpty() ? new HashMap<>() : laterCalls;
      laterCalls.put(callId, number);
    }
    attempts.onSent();
    shard.metrics().forwards.inc();
    setTimer(nanos, Math.min(attemptDeadlineNanos, deadlineNanos) - nanos);
    return true;
  }

  /** Whether this node is to coordinate although an earlier one can be reached. */
  private boolean isPassingOver() {
    return attempts.isRetry()
        || request.update().place() != Update.ANY_PLACE
        || (beforeLast != null
            && owners.precedes(beforeLast, shard.self())
            && shard.ring().isReachable(beforeLast));
  }

  /** The update for another node; this one takes it as it is. */
  private byte[] encodedUpdate() {
    encoded = encoded == null ? request.update().encode() : encoded;
    return encoded;
  }

  @Override
  public void onReply(NodeName from, Message.Reply reply) {
    int number = reply.id() == firstCall ? 1 : laterCalls.getOrDefault(reply.id(), 0);
    if (reply instanceof Message.Forwarded answer) {
      onEnded(number, Ended.of(answer));
    } else if (reply instanceof Message.StaleEpoch stale) {
      long before = owners.epoch();
      shard.ring().learn(stale.partition(), stale.entry());
      if (shard.ring().epochOf(owners.partition()) != before && number == attempts.number()) {
        last = null;
      }
      onEnded(number, Ended.refused(Outcome.NOT_SERVING));
    } else if (reply instanceof Message.Overloaded) {
      onEnded(number, Ended.refused(Outcome.BUSY));
    } else {
      onEnded(number, Ended.refused(Outcome.NOT_SERVING));
    }
  }

  private void onEnded(int number, Ended ended) {
    if (isEnded()) {
      return;
    }
    if (ended.outcome() == Outcome.DONE) {
      finish(ended.toResult());
      return;
    }
    if (number != attempts.number() || attempts.state() == Attempts.State.READY) {
      // This attempt was given up; another has been made, or will be.
      return;
    }
    switch (ended.outcome()) {
      case LATE -> {
        boolean again = attempts.onLate() && !isOver();
        if (!(again && last != null && attempt(last, ended.clock()))) {
          attempts.onNotExecuted();
          start();
        }
      }
      case NOT_SERVING -> {
        attempts.onNotExecuted();
        last = shard.ring().epochOf(owners.partition()) == owners.epoch() ? last : null;
        startSoon();
      }
      case UNREAD -> {
        refusal = ended;
        attempts.onNotExecuted();
        startSoon();
      }
      case BUSY -> {
        refusal = ended;
        attempts.onNotExecuted();
        startAgainSoon();
      }
      case STALLED -> {
        refusal = ended;
        attempts.onNotExecuted();
        if (hasAskedAll() && !shard.rows().isStalledForLong()) {
          // All are only busy, and will go on.
          startAgainSoon();
        } else {
          onRefusedByDisk(new Failure.Busy("the storage engine of " + last + " stalls"), false);
        }
      }
      case NO_SPACE -> {
        attempts.onNotExecuted();
        if (ended.tooFewHaveSpace() && attempts.mayTakeEffect()) {
          giveUp();
        } else {
          onRefusedByDisk(
              new Failure.NoSpace(ended.answered(), ended.needed()), ended.tooFewHaveSpace());
        }
      }
      case TOO_MANY_SIBLINGS ->
          finish(new Result<>(null, new Failure.TooManySiblings(ended.answered())));
      case TOO_LARGE -> onHopeless(new Failure.TooLarge());
      case DEFECT -> onHopeless(new Failure.Defect());
      case NO_QUORUM -> finishWithoutQuorum(ended.answered(), Math.max(1, ended.needed()), true);
      case DONE -> throw new AssertionError();
    }
  }

  private void onHopeless(Failure failure) {
    attempts.onNotExecuted();
    if (attempts.mayTakeEffect()) {
      giveUp();
    } else {
      finish(new Result<>(null, failure));
    }
  }

  /** The last node's engine or disk takes no writes; another node's may, unless that is final. */
  private void onRefusedByDisk(Failure failure, boolean isFinal) {
    if (isFinal || (hasAskedAll() && !attempts.isRetry())) {
      shard.metrics().busy.inc();
      finish(new Result<>(null, failure));
    } else {
      startSoon();
    }
  }

  /** Whether no node is left that has not been asked since the first one was. */
  private boolean hasAskedAll() {
    NodeName next = owners.coordinatorAfter(last, coordinators());
    return next == null || last == null || !owners.precedes(last, next);
  }

  /**
   * Makes the next attempt at once if a node is left that has not just refused, else in a while.
   */
  private void startSoon() {
    if (hasAskedAll() && last != null) {
      setTimer(
          Math.min(
              shard.settings().replicaTimeoutNanos() / 4, deadlineNanos - shard.time().nanos()));
    } else {
      start();
    }
  }

  @Override
  public void onDisconnected(long id, NodeName peer) {
    // The attempt may have executed. Its answer may still arrive over another connection; if not,
    // its deadline decides. That is not put off: a peer that is back by then only looks busy.
    isCutOff = !attempts.isResendable();
  }

  @Override
  protected void onReachable(NodeName peer) {
    if (attempts.state() == Attempts.State.READY) {
      start();
    }
  }

  @Override
  protected void onTimer() {
    if (isOver()) {
      giveUp();
      return;
    }
    long now = shard.time().nanos();
    if (attempts.state() == Attempts.State.UNDER_WAY
        && !shard.self().equals(last)
        && now >= attemptDeadlineNanos) {
      attempts.onDeadline();
      unsureUntil = Math.max(unsureUntil, attemptDeadline);
    }
    if (attempts.state() == Attempts.State.READY) {
      start();
    } else {
      // An attempt at this node has no deadline but the request's, which may have been put off.
      boolean timed = attempts.state() == Attempts.State.UNDER_WAY && !shard.self().equals(last);
      setTimer((timed ? Math.min(attemptDeadlineNanos, deadlineNanos) : deadlineNanos) - now);
    }
  }

  private void giveUp() {
    if (refusal == null || (attempts.mayTakeEffect() && !request.isQuery())) {
      finishWithoutQuorum(0, needed, attempts.mayTakeEffect());
    } else if (refusal.outcome() == Outcome.BUSY || refusal.outcome() == Outcome.STALLED) {
      shard.metrics().busy.inc();
      boolean isStalled = refusal.outcome() == Outcome.STALLED;
      finish(
          new Result<>(
              null,
              new Failure.Busy(
                  isStalled
                      ? "all storage engines stall"
                      : "too many writes at their coordinator")));
    } else {
      finishWithoutQuorum(refusal.answered(), refusal.needed(), false);
    }
  }

  private void finishWithoutQuorum(int answered, int wanted, boolean mayTakeEffect) {
    end();
    client.endWithoutQuorum(answered, wanted, mayTakeEffect);
  }

  private void finish(Result<byte[]> result) {
    end();
    client.end(result);
  }
}
