package io.cartwheel.cluster.bus.route;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A gateway's routes, which lead to the members alone. It forwards for nobody. */
@NullMarked
public final class GatewayRoutes extends Routes {
  public GatewayRoutes(Ring ring, Clock clock) {
    super(ring, clock);
  }

  @Override
  public @Nullable NodeName nextHop(NodeName node) {
    return ring.health().mayBeServing(node) || isMember(node) ? super.nextHop(node) : null;
  }

  @Override
  public boolean isGateway(NodeName node) {
    return false;
  }

  @Override
  public boolean usesRelay() {
    return true;
  }

  @Override
  Collection<NodeName> reportees() {
    return List.of();
  }

  @Override
  public boolean isCutOff() {
    return isIsolated();
  }

  @Override
  boolean isIsolated() {
    return ring.health().isAlone() || isCutOffWithMember();
  }

  /**
   * Whether this gateway has a link to only one member, which reports that it has lost another. The
   * member loses its peers one by one, and a message for the first must not count as missed either.
   */
  private boolean isCutOffWithMember() {
    SortedSet<NodeName> linked = ring.health().reachable();
    return linked.size() == 1
        && ring.members().size() > 2
        && hasReportOf(linked.first())
        && !ring.members().stream().allMatch(this::reaches);
  }
}
