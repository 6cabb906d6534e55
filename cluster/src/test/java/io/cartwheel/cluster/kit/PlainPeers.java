package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The settings of nodes without TLS. */
@NullMarked
public final class PlainPeers {
  private PlainPeers() {}

  /** One secret, which is empty for none. */
  public static PeerSecurity security(String secret) {
    return new PeerSecurity(List.of(secret), null, false);
  }
}
