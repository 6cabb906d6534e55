package io.cartwheel.cluster.bus.route;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Ring;
import java.util.Collection;
import org.jspecify.annotations.NullMarked;

/** A member's routes, which lead to all members and gateways. */
@NullMarked
public final class MemberRoutes extends Routes {
  public MemberRoutes(Ring ring, Clock clock) {
    super(ring, clock);
  }

  @Override
  public boolean isGateway(NodeName node) {
    return isMember(ring.self()) && !isMember(node);
  }

  @Override
  public boolean usesRelay() {
    return false;
  }

  @Override
  Collection<NodeName> reportees() {
    return ring.health().servingPeers();
  }

  /** One of only two members cannot tell. */
  @Override
  public boolean isCutOff() {
    return isIsolated() && ring.members().size() > 2;
  }

  @Override
  boolean isIsolated() {
    return ring.health().isAlone();
  }
}
