package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.membership.gossip.ClusterBootstrap;
import io.cartwheel.cluster.membership.gossip.MembershipView;
import io.cartwheel.cluster.membership.gossip.RingDigest;
import io.cartwheel.cluster.membership.health.Reachability;
import io.cartwheel.cluster.membership.lease.Leases;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Makes each {@link MembershipView} from what {@link ClusterBootstrap} and {@link Reachability}
 * know now, and from the view before it, of which it keeps what has not changed. On the control
 * loop.
 */
final class Views {
  private final NodeName self;
  private final ClusterBootstrap bootstrap;
  private final Reachability reachability;
  private final Clock clock;
  private final Supplier<Keyspaces> configured;
  private final Leases leases;
  private final VersionRaise raise;
  private Keyspaces lastConfigured;
  private volatile MembershipView current;

  Views(
      NodeName self,
      ClusterBootstrap bootstrap,
      Reachability reachability,
      Clock clock,
      Supplier<Keyspaces> configured,
      Leases leases,
      VersionRaise raise) {
    this.raise = raise;
    this.leases = leases;
    this.self = self;
    this.bootstrap = bootstrap;
    this.reachability = reachability;
    this.clock = clock;
    this.configured = configured;
    this.lastConfigured = configured.get();
    this.current = after(null);
  }

  /** The view that was published last; from any thread. */
  MembershipView current() {
    return current;
  }

  void publish() {
    current = after(current);
  }

  /**
   * What is known now.
   *
   * @param last the view until now; null at the start
   */
  private MembershipView after(@Nullable MembershipView last) {
    List<Member> all = List.copyOf(bootstrap.members());
    List<Member> lasting = List.copyOf(bootstrap.lasting());
    Set<NodeName> names = namesOf(all);

    NodeNames reachable = new NodeNames(reachableOf(names));
    List<MemberState> seats = bootstrap.seats();
    PartitionTable table = bootstrap.table();
    KeyspaceChange change = bootstrap.keyspaces();
    boolean isReconfigured = !configured.get().equals(lastConfigured);
    lastConfigured = configured.get();
    return new MembershipView(
        seats,
        // The same object while no member has changed, so that whoever computed something from it
        // can tell.
        last != null && last.members().equals(all) ? last.members() : all,
        last != null && last.lasting().equals(lasting) ? last.lasting() : lasting,
        table,
        last != null && last.table() == table && last.seats().equals(seats)
            ? last.digest()
            : RingDigest.of(seats, table, last == null ? RingDigest.NONE : last.digest()),
        raise.isPending() ? raise.reason() : bootstrap.notReadyReason(),
        reachable,
        reachable.inOrder().isEmpty() ? Long.MIN_VALUE : metNanos(last),
        all.stream().map(Member::name).allMatch(n -> n.equals(self) || reachable.contains(n)),
        change,
        last != null && last.keyspaceChange().equals(change) && !isReconfigured
            ? last.keyspaces()
            : change.inEffect(lastConfigured),
        gatewaysBeside(names),
        seats.stream().filter(this::isWaiting).toList());
  }

  /**
   * The seat of a stopped node stays. Deleting it would take a new version of the seat, which at a
   * member that is cut off could outrank the node's admission by the others.
   */
  private boolean isWaiting(MemberState seat) {
    return seat.status() == MemberState.Status.WAITING
        && (seat.isChanging() || reachability.reachable().contains(seat.name()));
  }

  private long metNanos(@Nullable MembershipView last) {
    return last == null || last.metNanos() == Long.MIN_VALUE
        ? clock.monotonicNanos()
        : last.metNanos();
  }

  /**
   * Who is no member may bear the name of one that was: the owner of a partition, which is not
   * there any more.
   */
  private SortedSet<NodeName> reachableOf(Set<NodeName> members) {
    SortedSet<NodeName> reachable = new TreeSet<>(reachability.reachable());
    if (bootstrap.table() != null) {
      reachable.retainAll(members);
      reachable.removeIf(member -> !leases.isServedBy(member));
    }
    return reachable;
  }

  private NodeNames gatewaysBeside(Set<NodeName> members) {
    return new NodeNames(
        reachability.reachable().stream()
            .filter(peer -> !members.contains(peer) && leases.granted().hasLease(peer))
            .toList());
  }

  static Set<NodeName> namesOf(List<Member> members) {
    return members.stream().map(Member::name).collect(Collectors.toSet());
  }
}
