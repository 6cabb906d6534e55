package io.cartwheel.cluster.node.member;

import io.cartwheel.cluster.antientropy.ReplicaSyncState;
import io.cartwheel.cluster.coordinate.CoordinatorShard;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.node.NodePorts;
import io.cartwheel.cluster.node.NodeSettings;
import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.node.admin.StopCheck;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands the coordination of writes to other nodes, and takes it back. Peers hear of either one
 * after the other, so this node executes no write from before the first of them turns to another
 * node until after the last has turned back: a key never has two coordinators. A write that arrives
 * meanwhile is refused as busy, and its sender routes it again. On the control loop, except for the
 * methods of {@link DrainAdmin}.
 */
final class NodeDrain implements DrainAdmin {
  private static final int LOOK_MILLIS = 2;
  private static final int WARM_UP_LOOK_MILLIS = 100;

  /** What peers had sent before they heard of the drain arrives meanwhile, and is answered. */
  private static final int SETTLE_MILLIS = 100;

  /** After a restart, a member that has not connected within this time counts as down. */
  private static final int RECONNECT_MILLIS = 10_000;

  /** The same after a crash, when other nodes may have failed too and this one is needed. */
  private static final int RECONNECT_AFTER_CRASH_MILLIS = 3_000;

  private static final Logger log = LoggerFactory.getLogger(NodeDrain.class);

  /** The services of the node that a drain involves. */
  record Parts(
      Ring ring,
      Membership membership,
      List<CoordinatorShard> coordinators,
      ReplicaSyncState sync,
      DrainMark mark,
      WarmUp warmUp,
      StopCheck stops) {}

  private final NodePorts ports;
  private final NodeSettings.Timeouts timeouts;
  private final Parts parts;
  private final List<Runnable> waiting = new ArrayList<>();
  private boolean isWanted;
  private boolean isDrained;
  private boolean isChanging;

  /** Whether this process has been told to drain or undrain. */
  private boolean isCommanded;

  private volatile boolean isWarmingUp;

  NodeDrain(NodePorts ports, NodeSettings.Timeouts timeouts, Parts parts) {
    this.ports = ports;
    this.timeouts = timeouts;
    this.parts = parts;
  }

  /**
   * Continues the last process's drain until all members are connected. Links come one by one, and
   * the peers that lack theirs still send this node's writes to its stand-ins. Must be called
   * before the first link comes up.
   *
   * @param needsWarmUp whether to stay drained for a {@link WarmUp} as well, also after a crash
   */
  void start(boolean needsWarmUp) {
    if (isCommanded || !(parts.mark.isSet() || needsWarmUp)) {
      return;
    }
    isWanted = true;
    isDrained = true;
    isWarmingUp = needsWarmUp;
    parts.membership.heartbeats().holdWrites(true);
    parts.membership.liveness().sayDrained(true);
    long begunNanos = ports.clock().monotonicNanos();
    Runnable then = () -> returnOnceWarm(begunNanos);
    if (parts.mark.isSet()) {
      awaitPeers(parts.ring.health()::isWhole, RECONNECT_MILLIS, then);
    } else {
      await(
          () -> parts.ring.health().isWhole() || parts.warmUp.isAnyPeerUnfit(),
          RECONNECT_AFTER_CRASH_MILLIS,
          then);
    }
  }

  private void returnOnceWarm(long begunNanos) {
    if (isCommanded) {
      return;
    }
    if (isWarmingUp) {
      long millis = (ports.clock().monotonicNanos() - begunNanos) / 1_000_000;
      if (!parts.warmUp.isOverAfter(millis)) {
        ports.control().schedule(WARM_UP_LOOK_MILLIS, () -> returnOnceWarm(begunNanos));
        return;
      }
      log.info("coordinating writes after a warm-up of {} ms", millis);
    }
    want(false, () -> {});
  }

  @Override
  public String reason() {
    return isWarmingUp ? WARMING_UP : DRAINED;
  }

  @Override
  public void drain(Runnable done) {
    ports.control().execute(() -> want(true, done));
  }

  @Override
  public void undrain(Runnable done) {
    ports.control().execute(() -> want(false, done));
  }

  @Override
  public boolean isDrained(NodeName member) {
    return parts.ring.health().isDrained(member);
  }

  @Override
  public List<String> obstaclesToStopping(NodeName node) {
    return parts.stops.obstacles(node);
  }

  @Override
  public void checkStop(NodeName node, Consumer<List<String>> done) {
    parts.stops.check(node, done);
  }

  private void want(boolean drained, Runnable done) {
    isCommanded = true;
    isWanted = drained;
    isWarmingUp = false;
    if (!parts.membership.awaitsRaise()) {
      parts.mark.set(drained);
    }
    waiting.add(done);
    if (!isChanging) {
      onReached(isDrained);
    }
  }

  private void onReached(boolean drained) {
    isDrained = drained;
    isChanging = isWanted != drained;
    if (!isChanging) {
      waiting.forEach(Runnable::run);
      waiting.clear();
    } else if (isWanted) {
      handOver();
    } else {
      takeBack();
    }
  }

  private void handOver() {
    parts.membership.heartbeats().holdWrites(true);
    AtomicInteger replicating = new AtomicInteger(parts.coordinators.size());
    parts.coordinators.forEach(shard -> shard.whenReplicated(replicating::decrementAndGet));
    BooleanSupplier isReplicated = () -> replicating.get() == 0;
    // The next coordinator must find the last writes. But clients wait, so not for a silent owner.
    await(
        isReplicated,
        timeouts.replica(),
        () -> announce(true, () -> await(isReplicated, timeouts.request(), this::settle)));
  }

  private void settle() {
    int millis = parts.ring.health().isAlone() ? 0 : SETTLE_MILLIS;
    ports
        .control()
        .schedule(
            millis,
            () -> await(() -> !parts.mark.isWriting(), timeouts.request(), () -> onReached(true)));
  }

  private void takeBack() {
    announce(
        false,
        () -> {
          AtomicInteger left = new AtomicInteger(ports.loops().size());
          for (int i = 0; i < ports.loops().size(); i++) {
            returnAt(i, left);
          }
        });
  }

  /** As after a restart, the first writes read what the other coordinators have executed. */
  private void returnAt(int shard, AtomicInteger left) {
    EventLoop loop = ports.loops().get(shard);
    loop.execute(() -> {
      parts.sync.ofShard(shard).onReturned();
      if (left.decrementAndGet() == 0) {
        parts.membership.heartbeats().holdWrites(false);
        ports.control().execute(() -> onReached(false));
      }
    });
  }

  /** A peer that does not answer for so long has this node for down, and sends it nothing. */
  private void announce(boolean drained, Runnable then) {
    awaitPeers(parts.membership.liveness().sayDrained(drained), timeouts.heartbeatTimeout(), then);
  }

  /**
   * As patient as the failure detector: a peer that is given up on too early keeps another
   * coordinator.
   */
  private void awaitPeers(BooleanSupplier condition, int maxMillis, Runnable then) {
    long begunNanos = ports.clock().monotonicNanos();
    look(
        () ->
            condition.getAsBoolean()
                || parts.membership.liveness().discount(ports.clock().monotonicNanos() - begunNanos)
                    >= maxMillis * 1_000_000L,
        then);
  }

  private void await(BooleanSupplier condition, int maxMillis, Runnable then) {
    long deadlineNanos = ports.clock().monotonicNanos() + maxMillis * 1_000_000L;
    look(() -> condition.getAsBoolean() || ports.clock().monotonicNanos() >= deadlineNanos, then);
  }

  private void look(BooleanSupplier isOver, Runnable then) {
    if (isOver.getAsBoolean()) {
      then.run();
    } else {
      ports.control().schedule(LOOK_MILLIS, () -> look(isOver, then));
    }
  }
}
