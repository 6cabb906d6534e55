package io.cartwheel.cluster.coordinate.transaction.execute.load;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Abort;
import io.cartwheel.cluster.coordinate.transaction.execute.context.OwnerPace;
import io.cartwheel.cluster.coordinate.transaction.execute.context.Turns;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.Workspace;
import io.cartwheel.cluster.coordinate.transaction.execute.workspace.WorkspaceKey;
import io.cartwheel.cluster.message.BulkMessages;
import io.cartwheel.cluster.message.BulkMessages.Claim;
import io.cartwheel.cluster.message.BulkMessages.ClaimResult;
import io.cartwheel.cluster.message.BulkMessages.LockAll;
import io.cartwheel.cluster.message.BulkMessages.LockedAll;
import io.cartwheel.cluster.message.BulkMessages.Role;
import io.cartwheel.cluster.message.BulkMessages.TryLockAll;
import io.cartwheel.cluster.message.FetchMessages.FetchClaim;
import io.cartwheel.cluster.message.FetchMessages.FetchResult;
import io.cartwheel.cluster.message.FetchMessages.LockAndFetch;
import io.cartwheel.cluster.message.FetchMessages.LockedAndFetched;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Calls;
import io.cartwheel.cluster.version.Dot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Locks keys at single replicas and gets their digests, with one message per node. It waits for
 * other attempts' locks and for busy peers. It handles no failure: then it aborts the workspace,
 * and the next attempt locks through {@link KeyRequests}.
 *
 * <p>That costs about ten times as much for each key. So in a healthy cluster a large round first
 * waits for a replica that is slow or out of sync, for as long as that fallback would take.
 *
 * <p>A shared batch has run no command when it fetches its keys. So it does not abort for one key,
 * but <em>leaves it behind</em>: if an owner has not granted its lock, differs, or is late.
 */
final class LockRound extends Operation {
  /** Messages in flight to each node. */
  private static final int WINDOW = 2;

  /** A replica that differs is asked so many more times, since a write may be on its way to it. */
  private static final int LAGGING_RETRIES = 2;

  /** About how long it takes to lock one key through {@link KeyRequests}. */
  private static final long FALLBACK_NANOS_PER_KEY = 100_000;

  /** One key at one node. */
  record Item(NodeName node, WorkspaceKey key, Role role, int retries) {
    Item(NodeName node, WorkspaceKey key, Role role) {
      this(node, key, role, 0);
    }
  }

  /** A replica's digest that has arrived before the coordinator's. */
  private record EarlyDigest(Item item, long digest) {}

  private final LockScope scope;
  private final Workspace workspace;
  private final Runnable done;
  private final Deadline deadline;
  private final Map<NodeName, Peer> peers = new LinkedHashMap<>(4);
  private final List<EarlyDigest> early = new ArrayList<>(0);

  /** How much longer than usual it waits for a replica; 0 unless the round is large. */
  private long graceNanos;

  /** Whether the coordinators send the keys with their locks. */
  private boolean isFetching;

  // Set if it is fetching.
  private List<Item> fetchItems = List.of();
  private @Nullable Stragglers stragglers;

  /**
   * @param done run when all are locked, or the workspace is aborted; never before {@link #start}
   *     returns
   */
  LockRound(LockScope scope, Runnable done) {
    super(scope.shard());
    this.scope = scope;
    this.workspace = scope.workspace();
    this.done = done;
    this.deadline = shard.time().deadline();
  }

  void start(List<Item> items) {
    graceNanos = items.size() > Turns.KEYS ? items.size() * FALLBACK_NANOS_PER_KEY : 0;
    for (Item item : items) {
      peers.computeIfAbsent(item.node, Peer::new).waiting.add(item);
    }
    if (isFetching) {
      boolean spansOwnerSets = peers.size() > items.get(0).key.replicas().owners().copies();
      OwnerPace pace = scope.sources().executor().pace();
      stragglers = new Stragglers(shard, pace, peers.keySet(), scope.isShared() && spansOwnerSets);
    }
    setTimer(checkIntervalNanos());
    advance();
    if (peers.size() > (peers.containsKey(shard.self()) ? 1 : 0)) {
      shard.metrics().transactions.rounds.inc();
    }
  }

  /** Also waits until the locks that this node has set for the attempt are on its disk. */
  void startBesideOwnSync(List<Item> items) {
    Peer own = peers.computeIfAbsent(shard.self(), Peer::new);
    own.inFlight++;
    own.askedNanos = shard.time().nanos();
    shard
        .rows()
        .whenNodeOnDisk(() -> {
          own.inFlight--;
          advance();
        });
    start(items);
  }

  /** Also loads each key, unless its coordinator leaves it out of the reply. */
  void startFetching(List<Item> items) {
    isFetching = true;
    fetchItems = items;
    start(items);
  }

  private long checkIntervalNanos() {
    // Rounded up, so that the last check comes no earlier than the timeout.
    int checks = isFetching ? KeyRequests.CHECKS_PER_TIMEOUT : 1;
    return (shard.settings().replicaTimeoutNanos() + checks - 1) / checks;
  }

  /** Asks for more, or ends; also to be called when the workspace has been aborted. */
  void advance() {
    boolean isComplete = true;
    for (Peer peer : peers.values()) {
      while (workspace.aborted() == null && peer.mayBeAsked()) {
        new Request(peer).send();
      }
      isComplete &= peer.inFlight == 0 && peer.waiting.isEmpty();
    }
    if (isComplete && early.stream().anyMatch(one -> !one.item.key.lock().isLeftBehind())) {
      giveUp();
    }
    if (!isEnded() && (isComplete || workspace.aborted() != null)) {
      end();
      shard.loop().execute(done);
    } else if (stragglers != null && stragglers.dueNanos() != Long.MAX_VALUE) {
      setTimerAt(stragglers.dueNanos());
    }
  }

  private void giveUp() {
    workspace.abort(Abort.of(Abort.Cause.UNCONFIRMED));
  }

  /** Returns whether the round goes on without the key, which is locked or differs. */
  private boolean tryLeaveBehind(WorkspaceKey key) {
    if (isFetching && scope.isShared() && !key.lock().isLeftBehind()) {
      key.lock().leaveBehind();
      shard.metrics().transactions.lockedKeysLeft.inc();
      scope.sources().executor().contention().onLeftBehind(key.key(), shard.time().machineNanos());
    }
    return key.lock().isLeftBehind();
  }

  /** A node that pauses must not hold up the keys that it does not own. */
  private void goOnWithout(Set<NodeName> late) {
    if (late.containsAll(scope.attempt().witnesses())) {
      // All keys would wait for the commit.
      giveUp();
      return;
    }
    peers.keySet().removeAll(late);
    for (Item item : fetchItems) {
      if (late.contains(item.node) && !item.key.lock().isLeftBehind()) {
        item.key.lock().leaveBehind();
        shard.metrics().transactions.lateKeysLeft.inc();
      }
    }
  }

  private long graceNanos() {
    return graceNanos > 0 && shard.health().isHealthy() ? graceNanos : 0;
  }

  @Override
  protected void onTimer() {
    Set<NodeName> late = stragglers == null ? Set.of() : stragglers.takeLate();
    if (!late.isEmpty()) {
      goOnWithout(late);
    }
    for (Peer peer : peers.values()) {
      peer.isBackingOff = false;
      boolean isBusy = peer.node.equals(shard.self()) || shard.time().isBusy(peer.node);
      long patienceNanos =
          isBusy ? shard.settings().attemptTimeoutNanos() : shard.settings().replicaTimeoutNanos();
      if (peer.inFlight > 0
          && shard.time().nanos() - peer.askedNanos >= patienceNanos + graceNanos()) {
        giveUp();
      } else if (peer.inFlight > 0
          && peer.fetched != null
          && scope.sources().shouldBypass(peer.node, peer.fetched)) {
        giveUp();
      }
    }
    setTimer(checkIntervalNanos());
    advance();
  }

  private static final class Peer {
    private final NodeName node;
    private final ArrayDeque<Item> waiting = new ArrayDeque<>();
    private int inFlight;
    private long askedNanos;

    /** A key that it has been asked for, as its coordinator. */
    private @Nullable KeyReplicas fetched;

    /** It has refused a claim, and is asked again at the next timer. */
    private boolean isBackingOff;

    /** When it first refused one. */
    private long refusedNanos = Long.MAX_VALUE;

    Peer(NodeName node) {
      this.node = node;
    }

    boolean mayBeAsked() {
      return inFlight < WINDOW && !waiting.isEmpty() && !isBackingOff;
    }
  }

  private final class Request implements Calls.Answer {
    private final Peer peer;
    private final List<Item> items = new ArrayList<>();

    Request(Peer peer) {
      this.peer = peer;
    }

    void send() {
      List<Claim> claims = new ArrayList<>();
      for (long bytes = 0; bytes < BulkMessages.FULL_BYTES && !peer.waiting.isEmpty(); ) {
        Item item = peer.waiting.remove();
        Claim claim = claimOf(item);
        scope.onAsking(item.key);
        items.add(item);
        claims.add(claim);
        if (fetches(item)) {
          peer.fetched = item.key.replicas();
        }
        bytes += claim.sizeBytes();
      }
      peer.inFlight++;
      peer.askedNanos = shard.time().nanos();
      if (call(peer.node, this, id -> message(id, claims)) == 0) {
        giveUp();
      }
    }

    private boolean fetches(Item item) {
      return isFetching && item.role == Role.COORDINATOR;
    }

    private Message message(long id, List<Claim> claims) {
      // This node would answer a LockAll before its sync, and no validation follows a fetch.
      if (peer.fetched != null || (isFetching && peer.node.equals(shard.self()))) {
        List<FetchClaim> wanted = new ArrayList<>(claims.size());
        for (int i = 0; i < claims.size(); i++) {
          long maxValueBytes =
              fetches(items.get(i)) ? workspace.maxValueBytes(items.get(i).key) : 0;
          wanted.add(
              new FetchClaim(claims.get(i), (int) Math.min(maxValueBytes, Integer.MAX_VALUE)));
        }
        return new LockAndFetch(id, scope.attempt(), scope.isShared(), wanted);
      }
      LockAll all = new LockAll(id, scope.attempt(), claims);
      return scope.isShared() ? new TryLockAll(all) : all;
    }

    private Claim claimOf(Item item) {
      KeyReplicas key = item.key.replicas();
      Dot dot = peer.node.equals(shard.self()) ? item.key.unconfirmedDot() : null;
      return new Claim(
          key.partition(),
          key.owners().epoch(),
          item.key.key(),
          key.keyspace().n(),
          item.role,
          dot);
    }

    @Override
    public void onReply(NodeName from, Message.Reply reply) {
      closeCall(reply.id());
      peer.inFlight--;
      if (stragglers != null && peer.inFlight == 0 && peer.waiting.isEmpty()) {
        stragglers.onReply(from);
      }
      if (reply instanceof LockedAll all && all.results().size() == items.size()) {
        for (int i = 0; i < items.size(); i++) {
          onResult(items.get(i), all.results().get(i));
        }
      } else if (reply instanceof LockedAndFetched all && all.results().size() == items.size()) {
        for (int i = 0; i < items.size(); i++) {
          onFetched(items.get(i), all.results().get(i));
        }
        compareEarlyDigests();
      } else {
        giveUp();
      }
      if (peer.node.equals(shard.self()) && !peer.waiting.isEmpty()) {
        // This node's own replies can come without a turn in between.
        Turns.next(shard.loop(), LockRound.this::advance);
      } else {
        advance();
      }
    }

    private void onResult(Item item, ClaimResult result) {
      if (!result.isHeld() && tryLeaveBehind(item.key)) {
        return;
      }
      switch (result.status()) {
        case HELD -> onDigest(item, result.digest());
        case AWAITED -> {
          item.key
              .lock()
              .onAwaitedAt(item.node, item.key.coordinator(), result.awaitedSinceMicros());
          onDigest(item, result.digest());
        }
        case WAITING -> onWaiting(item);
        case CONFLICT -> workspace.abort(Abort.stale(item.key.key()));
        case REFUSED -> onRefused(item);
      }
    }

    private void onFetched(Item item, FetchResult fetched) {
      onResult(item, fetched.result());
      if (fetches(item)
          && workspace.aborted() == null
          && !item.key.lock().isLeftBehind()
          && !workspace.onContent(item.key, fetched.content())
          && !tryLeaveBehind(item.key)) {
        workspace.abort(Abort.stale(item.key.key()));
      }
    }

    private void onRefused(Item item) {
      long now = shard.time().nanos();
      peer.refusedNanos = Math.min(peer.refusedNanos, now);
      KeyReplicas key = item.key.replicas();
      boolean hasMoved = shard.ring().epochOf(key.partition()) != key.owners().epoch();
      if (!hasMoved && now - peer.refusedNanos < graceNanos()) {
        peer.waiting.add(item);
        peer.isBackingOff = true;
      } else {
        giveUp();
      }
    }

    private void onWaiting(Item item) {
      if (!scope.isShared() && deadline.restartAfterLock()) {
        scope.onPollEnded();
        peer.waiting.addFirst(item);
      } else {
        workspace.abort(new Abort(Abort.Cause.LOCKED, item.key.key(), null, AttemptResult.LOCKED));
      }
    }

    /**
     * While the coordinator's lock is awaited, a replica that its holder has not locked answers
     * with an old digest. That replica is asked again, which is cheaper than another attempt.
     */
    private void compareEarlyDigests() {
      List<EarlyDigest> all = List.copyOf(early);
      early.clear();
      all.forEach(one -> onDigest(one.item, one.digest));
    }

    private void onDigest(Item item, long digest) {
      if (item.key.lock().isLeftBehind()) {
        return;
      }
      if (!item.key.hasDigest() && isFetching && item.role == Role.REPLICA) {
        early.add(new EarlyDigest(item, digest));
        return;
      }
      if (!item.key.hasDigest()) {
        item.key.expectDigest(digest);
      } else if (digest != item.key.digest() && !tryLeaveBehind(item.key)) {
        onDifferent(item);
      }
    }

    private void onDifferent(Item item) {
      if (item.role != Role.REPLICA || item.node.equals(shard.self())) {
        workspace.abort(Abort.stale(item.key.key()));
      } else if (item.retries < LAGGING_RETRIES) {
        Item again = new Item(item.node, item.key, item.role, item.retries + 1);
        Objects.requireNonNull(peers.get(item.node)).waiting.add(again);
      } else {
        giveUp();
      }
    }

    @Override
    public void onDisconnected(long id, NodeName lost) {
      giveUp();
      advance();
    }
  }
}
