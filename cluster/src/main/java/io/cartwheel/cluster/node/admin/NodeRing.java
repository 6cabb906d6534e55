package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.inspect.ConflictsView;
import io.cartwheel.cluster.inspect.FlushesView;
import io.cartwheel.cluster.inspect.HotKeysView;
import io.cartwheel.cluster.inspect.Inspector;
import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.membership.Membership;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberProfile;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.state.NodeState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** {@link RingView} over what membership knows. */
public final class NodeRing implements RingView {
  private final String clusterName;
  private final Ring ring;
  private final Membership membership;
  private final NodeState state;
  private final RingAdmin admin;
  private final ReplicaAdmin replica;
  private final Inspector inspector;
  private final UsageView usage;
  private final boolean isGateway;

  public NodeRing(
      String clusterName,
      Ring ring,
      Membership membership,
      NodeState state,
      RingAdmin admin,
      ReplicaAdmin replica,
      Inspector inspector,
      UsageView usage) {
    this.clusterName = clusterName;
    this.ring = ring;
    this.membership = membership;
    this.state = state;
    this.admin = admin;
    this.replica = replica;
    this.inspector = inspector;
    this.usage = usage;
    this.isGateway = membership.self().isGateway();
  }

  @Override
  public String clusterName() {
    return clusterName;
  }

  @Override
  public long clusterId() {
    return membership.gate().identity().id();
  }

  @Override
  public NodeName self() {
    return ring.self();
  }

  @Override
  public @Nullable Ownership ownership() {
    return notReadyReason() == null ? ring.ownership() : null;
  }

  @Override
  public @Nullable String notReadyReason() {
    return membership.view().notReadyReason();
  }

  @Override
  public NodeState state() {
    return state;
  }

  @Override
  public void offerToGateways(ClientSettings settings) {
    membership.settingsOffer().set(settings);
  }

  @Override
  public List<MemberProfile> memberProfiles() {
    return membership.memberProfiles().all();
  }

  @Override
  public void followMemberProfiles(Consumer<List<MemberProfile>> listener) {
    membership.memberProfiles().follow(listener);
  }

  @Override
  public void setApplicationState(byte[] state) {
    membership.heartbeats().setApplicationState(state);
  }

  @Override
  public byte @Nullable [] applicationState(NodeName member) {
    return membership.heartbeats().applicationStateOf(member);
  }

  @Override
  public RingAdmin admin() {
    return admin;
  }

  @Override
  public HintsView hints() {
    return replica.hints();
  }

  @Override
  public RepairView repair() {
    return replica.repair();
  }

  @Override
  public ConflictsView conflicts() {
    return inspector;
  }

  @Override
  public FlushesView flushes() {
    return inspector;
  }

  @Override
  public HotKeysView hotKeys() {
    return inspector;
  }

  @Override
  public UsageView usage() {
    return usage;
  }

  @Override
  public void compact() {
    replica.compact();
  }

  @Override
  public void scrub() {
    replica.scrub();
  }

  @Override
  public boolean isInMinority() {
    MembershipView view = membership.view();
    int reached = view.reachable().inOrder().size() + (isGateway ? 0 : 1);
    return 2 * reached < view.members().size() || lacksLease();
  }

  @Override
  public List<Peer> members() {
    return membership.view().members().stream()
        .map(member ->
            new Peer(
                member,
                ring.health().isReachable(member.name()),
                ring.health().isDiskLow(member.name()),
                membership.heartbeats().clocks().aheadMillis(member.name()),
                membership.heartbeats().loadOf(member.name())))
        .toList();
  }

  @Override
  public boolean isGateway() {
    return isGateway;
  }

  @Override
  public boolean lacksLease() {
    return membership.leases().refusal() != null;
  }

  @Override
  public List<Gateway> gateways() {
    return membership.leases().granted().holders().stream().map(this::describe).toList();
  }

  @Override
  public List<DepartedGateway> departedGateways() {
    return membership.leases().granted().roster().departed();
  }

  @Override
  public boolean dismissGateway(String gateway) {
    return membership.leases().granted().roster().dismiss(gateway);
  }

  @Override
  public List<NodeName> seedNodes() {
    return membership.seedNodes();
  }

  @Override
  public List<RefusedPeer> refusedPeers() {
    return membership.refusedPeers();
  }

  private Gateway describe(Member holder) {
    NodeVersions versions = membership.versions().of(holder.name());
    String address = membership.leases().granted().roster().addressOf(holder.name());
    return new Gateway(
        holder,
        address == null ? holder.respAddress() : address,
        ring.health().mayBeServing(holder.name()),
        versions == null ? 0 : versions.supported().newest(),
        membership.heartbeats().loadOf(holder.name()));
  }
}
