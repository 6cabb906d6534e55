package io.cartwheel.server.config;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.PeerProtection;
import io.cartwheel.server.settings.SecuritySettings;
import io.cartwheel.server.settings.Settings;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a node that has a password and no {@code cluster.secret} alone, because any process could
 * otherwise connect as a peer and read all data. Safe for use by all threads.
 */
@NullMarked
public final class SecretGuard {
  private final NodeSecurity security;
  private final RingView ring;

  /** Until the users are read, only a node with other members can do without knowing them. */
  private volatile BooleanSupplier hasPassword;

  public SecretGuard(Settings settings, NodeSecurity security, RingView ring) {
    this.security = security;
    this.ring = ring;
    boolean isConfigured =
        !settings.text("requirepass").isEmpty() || !settings.text("aclfile").isEmpty();
    this.hasPassword =
        () -> isConfigured || (ring.ownership() != null && ring.members().size() == 1);
  }

  /** A gateway stores nothing, and takes no connections from peers. */
  public boolean isMissingSecret() {
    return !ring.isGateway()
        && security.settings().text(SecuritySettings.SECRET).isEmpty()
        && hasPassword.getAsBoolean();
  }

  /**
   * @throws IllegalStateException if the node has other members, whom it could not keep out
   */
  public void follow(AccessControl acl) {
    hasPassword = () -> !acl.users().isOpen();
    security.dropEmptySecretIf(
        () -> isMissingSecret() && acl.protection().isEnforced() && ring.members().size() == 1);
    if (isMissingSecret() && acl.protection().isEnforced() && ring.members().size() > 1) {
      throw new IllegalStateException(
          "a password would not protect the data, because the nodes have no secret; start this node without the password, and "
              + PeerProtection.STEPS);
    }
  }
}
