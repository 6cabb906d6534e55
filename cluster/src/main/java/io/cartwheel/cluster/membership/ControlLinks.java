package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.transport.Network;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The control loop's connections to the peers. Until they are opened, nothing is sent. */
final class ControlLinks {
  private volatile Network.@Nullable Links links;

  void open(Network.Links opened) {
    links = opened;
  }

  boolean isOpen() {
    return links != null;
  }

  /** Only once they are open. */
  Network.Links opened() {
    return Objects.requireNonNull(links, "membership has not started");
  }

  void send(NodeName peer, Control message) {
    if (isOpen()) {
      opened().send(Share.CONTROL, peer, message);
    }
  }
}
