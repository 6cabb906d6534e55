package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.membership.gossip.VersionAgreement;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises an older data directory to {@link DataFormat#OLDEST_SERVED}, once {@link RaiseRule} allows
 * it. Until then the node runs none of its services and refuses every link, so it writes nothing,
 * and the older release can still open the directory. The refused handshakes tell all that the rule
 * needs.
 *
 * <p>The raise is one write at each node. A node that dies before it waits again after its restart.
 * On the control loop, unless a method says otherwise.
 */
@NullMarked
final class VersionRaise {
  private static final Logger log = LoggerFactory.getLogger(VersionRaise.class);

  private enum Phase {
    /** The directory is as the older release has left it. */
    WAITING,
    /** The version is being stored, and the services are being started. */
    RAISING,
    /** The node serves; a directory that needs no raise begins here. */
    DONE
  }

  /**
   * @param onReason told when {@link #reason} has changed
   */
  record Host(EventLoop loop, Executor io, Runnable onReason) {}

  private final VersionStore store;
  private final VersionAgreement versions;
  private final RaiseRule rule;
  private final Host host;
  private volatile Phase phase;
  private String reason;
  private @Nullable String loggedReason;
  private @Nullable Runnable startServices;

  VersionRaise(VersionStore store, VersionAgreement versions, RaiseRule rule, Host host) {
    this.store = store;
    this.versions = versions;
    this.rule = rule;
    this.host = host;
    this.phase = store.initial().awaitsRaise() ? Phase.WAITING : Phase.DONE;
    this.reason = describe();
  }

  /** From any thread. */
  boolean isPending() {
    return phase != Phase.DONE;
  }

  /** Why this node does not serve, and what to do, in one line; null once it is raised. */
  @Nullable String reason() {
    return isPending() ? reason : null;
  }

  /** As {@link RaiseRule#awaited}. */
  List<NodeName> awaited() {
    return rule.awaited();
  }

  /**
   * @param startServices run on an I/O thread once the version is stored, before any peer is let in
   */
  void start(Runnable startServices) {
    this.startServices = startServices;
    advance();
    host.loop.schedule(RaiseRule.TICK_MILLIS, this::tick);
  }

  /** Takes note of a handshake. Only while the raise is pending. */
  void onHandshake(NodeName peer, ClusterIdentity identity, NodeVersions theirs) {
    versions.onMet(peer, theirs);
    rule.onHandshake(peer, !identity.equals(ClusterIdentity.NONE), theirs);
    advance();
  }

  private void tick() {
    if (phase != Phase.WAITING) {
      return;
    }
    rule.onTick();
    advance();
    if (phase == Phase.WAITING && !reason.equals(loggedReason)) {
      log.warn("not serving: {}", reason);
      loggedReason = reason;
    }
    host.loop.schedule(RaiseRule.TICK_MILLIS, this::tick);
  }

  private void advance() {
    if (phase == Phase.WAITING && startServices != null && rule.allowsRaise()) {
      phase = Phase.RAISING;
      host.io.execute(this::raiseOnIo);
    }
    String next = describe();
    if (!next.equals(reason)) {
      reason = next;
      host.onReason.run();
    }
  }

  private String describe() {
    int active = store.initial().stored().active();
    return phase == Phase.WAITING
        ? "the data directory is at cluster version %d, and this release needs %d: %s"
            .formatted(active, DataFormat.OLDEST_SERVED, rule.obstacle())
        : "the data directory is being raised to cluster version " + DataFormat.OLDEST_SERVED;
  }

  private void raiseOnIo() {
    NodeVersions raised = store.raised();
    if (!store.tryWrite(raised.stored())) {
      host.loop.execute(
          () -> host.loop.schedule(RaiseRule.TICK_MILLIS, () -> host.io.execute(this::raiseOnIo)));
      return;
    }
    log.info("the data directory is raised to cluster version {}", raised.stored().active());
    host.loop.execute(() -> versions.onRaised(raised));
    Objects.requireNonNull(startServices).run();
    host.loop.execute(() -> {
      phase = Phase.DONE;
      host.onReason.run();
    });
  }
}
