package io.cartwheel.cluster.membership.settings;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import java.util.SortedSet;
import org.jspecify.annotations.NullMarked;

/**
 * The keyspaces of a configuration file, from which a node takes {@code fsync} and {@code
 * default-ttl} until a command has changed any. A member reads its own file, and so ignores the
 * events that {@link GatewayKeyspaces} needs. On the control loop.
 */
@NullMarked
public interface ConfiguredKeyspaces {
  /** Safe to call from any thread. */
  Keyspaces get();

  default boolean areKnown() {
    return true;
  }

  default void onConnected(NodeName peer) {}

  default void onTick(SortedSet<NodeName> connected) {}

  default void onTold(NodeName peer, Control.TellConfigured told) {}
}
