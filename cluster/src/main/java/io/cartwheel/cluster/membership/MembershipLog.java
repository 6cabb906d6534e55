package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.membership.health.Reachability;
import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** What an operator is told of who comes and goes, and at which level. On the control loop. */
final class MembershipLog {
  private static final int LASTING_TICKS = 10;

  private final Logger log;
  private @Nullable String loggedReason;
  private long unchangedTicks;
  private @Nullable String reasonAtLastTick;

  MembershipLog(Logger log) {
    this.log = log;
  }

  /** The ring is remembered from an earlier process; warns if it was formed from other seeds. */
  void onRecalled(PersistedRingState persisted, List<String> seeds, Member self) {
    String difference = persisted.otherSeeds(seeds, self.peerAddress());
    if (difference != null) {
      log.warn(
          "cluster.seeds differ from those the ring was formed from ({}); the ring stays as it is:"
              + " {}",
          difference,
          names(persisted.members()));
    }
  }

  /** This node has founded a cluster. */
  void onFormed(ClusterIdentity identity, int partitions, List<Member> members) {
    log.info(
        "all seeds have met: cluster id {}, {} table of {} partitions over {}",
        ClusterIdentity.text(identity.id()),
        identity.restoredFrom() == 0 ? "first" : "restored",
        partitions,
        names(members));
  }

  void onOutOfStep(NodeName peer) {
    log.warn("node {} is unreachable: its time is over a minute from this node's", peer);
  }

  /** A peer has connected with another data directory than before. */
  void onDiskLost(Member before, Member peer) {
    log.warn(
        "node {} has come back with another data directory ({}, before {}): its disk was lost or restored",
        peer.name(),
        Long.toHexString(peer.dataId()),
        Long.toHexString(before.dataId()));
  }

  /** The transport already logs each connection that comes or goes. */
  void onReachability(Reachability.Change change) {
    if (change.byConnection()) {
      log.debug("node {} is reachable: {}", change.peer(), change.reachable());
    } else if (change.reachable()) {
      log.info("node {} is reachable: heard from again", change.peer());
    } else {
      log.warn("node {} is unreachable: silent, though connected", change.peer());
    }
  }

  /** Logs why this node does not serve, but not each stage that a slow start passes through. */
  void onTick(@Nullable String reason) {
    unchangedTicks = reason != null && reason.equals(reasonAtLastTick) ? unchangedTicks + 1 : 0;
    int neededTicks = loggedReason == null ? 1 : LASTING_TICKS;
    if (unchangedTicks >= neededTicks && !Objects.equals(reason, loggedReason)) {
      log.info("not serving yet: {}", reason);
      loggedReason = reason;
    }
    reasonAtLastTick = reason;
  }

  private static String names(List<Member> members) {
    return String.join(", ", members.stream().map(m -> m.name().value()).toList());
  }
}
