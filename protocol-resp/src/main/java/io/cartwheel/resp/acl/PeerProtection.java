package io.cartwheel.resp.acl;

import io.cartwheel.cluster.format.Feature;
import io.cartwheel.cluster.node.admin.RingView;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A node can read all data without a login. So a password protects the data only if the nodes have
 * a secret, and gateways demand what their members demand. Both rules begin with the cluster
 * version of {@link Feature#PROTECTED_PEERS}. Safe for use by all threads.
 *
 * @param clusterVersion the active one
 * @param isOpenToPeers whether this node has peers, and accepts some that know no secret
 */
@NullMarked
public record PeerProtection(IntSupplier clusterVersion, BooleanSupplier isOpenToPeers) {
  /** How a running cluster gets its first secret. */
  public static final String STEPS =
      "send every node and gateway CONFIG SET cluster.secret SECRET, then CONFIG SET cluster.old-secret \"\" and CONFIG REWRITE";

  public static PeerProtection of(RingView ring, BooleanSupplier acceptsPeersWithoutSecret) {
    return new PeerProtection(
        () -> ring.admin().upgrade().active(),
        () ->
            acceptsPeersWithoutSecret.getAsBoolean()
                && (ring.isGateway()
                    || ring.members().size() > 1
                    || !ring.gateways().isEmpty()
                    || !ring.admin().waitingSeats().isEmpty()));
  }

  public boolean isEnforced() {
    return Feature.PROTECTED_PEERS.isActiveAt(clusterVersion.getAsInt());
  }

  /** Why the default user must not get its first password, or be turned off; null if it may. */
  public @Nullable String refusalOfFirstPassword() {
    return isOpenToPeers.getAsBoolean() && isEnforced()
        ? "a password would not protect the data, because the nodes have no secret; first " + STEPS
        : null;
  }
}
