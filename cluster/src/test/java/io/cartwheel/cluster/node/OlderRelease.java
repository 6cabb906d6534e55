package io.cartwheel.cluster.node;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.format.StoredVersion;
import io.cartwheel.cluster.format.VersionRange;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.membership.stored.Build;
import io.cartwheel.cluster.membership.stored.RingNotes;
import io.cartwheel.cluster.membership.stored.VersionStore;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.Network;
import io.cartwheel.cluster.transport.Transport;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.version.HybridClock;
import java.util.List;

/** Stands in for an older release on a stopped machine. It shakes hands, and must get no link. */
final class OlderRelease implements Network.Gate, Transport.Listener {
  private final SimulatedCluster cluster;
  private final Member self;
  private final ClusterIdentity identity;
  private final NodeVersions versions;
  private final FakeEventLoop control;

  /**
   * @param newest the newest cluster version that the release supports
   */
  OlderRelease(SimulatedCluster cluster, Machine machine, int newest) {
    NodeStore store = NodeStore.peek(machine.disk);
    this.cluster = cluster;
    this.self =
        RingNotes.read(store).members().stream()
            .filter(member -> member.name().equals(machine.name()))
            .findFirst()
            .orElseThrow();
    this.identity = new ClusterIdentity(RingNotes.read(store).origin(), 0);
    this.versions = new NodeVersions(new VersionRange(1, newest), VersionStore.read(store));
    this.control = cluster.time.newLoop();
    Network.Links links =
        cluster
            .network
            .forProcess(control, List.of(control))
            .open(self, HybridClock.unset(machine.clock), this, this);
    cluster.withGateways().map(Machine::address).forEach(links::dial);
  }

  /** Leaves a machine's directory as an older release would, which has the same stored formats. */
  static void leaveDirectory(Machine machine, StoredVersion version) {
    if (machine.isRunning()) {
      machine.kill();
    }
    var _ = new VersionStore(NodeStore.peek(machine.disk), Build.UNMARKED).tryWrite(version);
  }

  void stop() {
    control.stop();
    cluster.network.kill(self.peerAddress());
  }

  @Override
  public ClusterIdentity identity() {
    return identity;
  }

  @Override
  public NodeVersions versions() {
    return versions;
  }

  @Override
  public LinkClock linkClock(HybridClock clock) {
    return LinkClock.withinCluster(clock);
  }

  @Override
  public String refuse(Member peer, ClusterIdentity theirs) {
    return null;
  }

  @Override
  public String admit(NodeName peer, ClusterIdentity identity, NodeVersions theirs) {
    return versions.conflict(self.name().value(), theirs, peer.value());
  }

  @Override
  public void onConnected(Member peer) {
    throw new AssertionError(peer.name() + " has a link to an older release");
  }

  @Override
  public void onMessage(int shard, NodeName from, Message message) {}

  @Override
  public void onResolved(String name, List<String> addresses) {}

  @Override
  public void onAnswered(String address, Member who) {}

  @Override
  public void onDisconnected(NodeName peer) {}
}
