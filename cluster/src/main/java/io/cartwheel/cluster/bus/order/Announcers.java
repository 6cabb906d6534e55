package io.cartwheel.cluster.bus.order;

import io.cartwheel.cluster.bus.route.Router;
import io.cartwheel.cluster.bus.route.Routes;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.PeerHealth;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Decides whether this node is to announce a key's expiry. On the shard's loop only. */
@NullMarked
final class Announcers {
  private static final int WATCH_MILLIS = 500;

  private final Shard shard;
  private final Routes routes;

  /** When each member was last seen to be unfit, by the expiry clock. */
  private final Map<NodeName, Long> unfitMillis = new TreeMap<>();

  Announcers(Router router) {
    this.shard = router.shard();
    this.routes = router.routes();
  }

  /** Called once, and then by its own timer. */
  void watch() {
    Ring ring = shard.ring();
    unfitMillis.keySet().removeIf(node -> !ring.isMember(node));
    for (NodeName member : ring.members()) {
      if (isUnfit(member)) {
        unfitMillis.put(member, shard.hybrid().expiry().knownMillis());
      }
    }
    shard.loop().schedule(WATCH_MILLIS, this::watch);
  }

  /** Whether a member may fail to announce, or lack the row that expires. */
  private boolean isUnfit(NodeName member) {
    PeerHealth health = shard.health();
    return !health.isReachable(member) || health.isImpaired(member) || !health.isInSync(member);
  }

  /** Whether this node is the key's first reachable owner with a working disk. */
  boolean isFirst(EntryId key) {
    Ring ring = shard.ring();
    // An earlier owner behind a broken link still publishes, so it is not replaced.
    return ring.heads(key)
        && ring.choice().head(ring.ownersOf(key), routes::reaches).equals(ring.self());
  }

  /** Whether this node is an owner, and each earlier one has been unfit since the deadline. */
  boolean isSubstitute(EntryId key, long expiryMillis) {
    if (shard.ring().table() == null) {
      return false;
    }
    Owners owners = shard.ring().ownersOf(key);
    long sinceMillis = expiryMillis - WATCH_MILLIS;
    return owners.ownPlace() >= 0
        && owners.committed().subList(0, owners.ownPlace()).stream()
            .allMatch(owner ->
                isUnfit(owner) || unfitMillis.getOrDefault(owner, Long.MIN_VALUE) >= sinceMillis);
  }
}
