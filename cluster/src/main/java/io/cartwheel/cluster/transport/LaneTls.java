package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.tls.TlsContext;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Switches a {@link Lane} that is in use to TLS. Its methods return why the lane must end, or null.
 * On the lane's loop.
 */
record LaneTls(
    PeerChannel channel,
    Member peer,
    Supplier<PeerSecurity> security,
    LinkClock clock,
    int timeoutMillis) {

  /** Asks the peer for TLS if this node requires it; {@code onTimeout} runs if it has not come. */
  void askIfRequired(Runnable onTimeout) {
    if (security.get().requiresTls() && !channel.tls().isEncrypted()) {
      channel.askForTls(clock.now());
      channel
          .loop()
          .schedule(
              timeoutMillis,
              () -> {
                if (!channel.tls().isEncrypted()) {
                  onTimeout.run();
                }
              });
    }
  }

  /** The peer asks for TLS, or answers this node's request. */
  @Nullable String onStartTls() {
    TlsContext tls = security.get().tls();
    if (channel.tls().hasBegun()) {
      return "it asked for TLS inside TLS";
    } else if (tls == null) {
      return "it requires TLS, and this node has no certificate";
    }
    channel.askForTls(clock.now());
    channel.beginTls(tls);
    return null;
  }

  @Nullable String onEncrypted() {
    return channel.tls().identityProblem(peer);
  }
}
