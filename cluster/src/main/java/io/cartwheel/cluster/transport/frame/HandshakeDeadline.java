package io.cartwheel.cluster.transport.frame;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Closes a connection whose handshake takes too long.
 *
 * @param awaitsVerdict whether only the acceptor's verdict is missing, which gets one more timeout
 * @param onTimeout runs before the close
 */
@NullMarked
public record HandshakeDeadline(
    PeerChannel frames, long timeoutMillis, BooleanSupplier awaitsVerdict, Runnable onTimeout) {
  /**
   * A peer that speaks TLS gets so many further timeouts. A node that is short of CPU time would
   * otherwise begin its signatures again and again, and finish none.
   */
  private static final int TLS_TIMEOUTS = 2;

  public void start() {
    ifUnsettledAfter(1, this::allowForTls);
  }

  private void allowForTls() {
    ifUnsettledAfter(frames.tls().hasHeardPeer() ? TLS_TIMEOUTS : 0, this::allowForVerdict);
  }

  private void allowForVerdict() {
    ifUnsettledAfter(awaitsVerdict.getAsBoolean() ? 1 : 0, this::expire);
  }

  private void expire() {
    onTimeout.run();
    frames.close();
  }

  private void ifUnsettledAfter(int timeouts, Runnable then) {
    Runnable check =
        () -> {
          if (!frames.isSettled() && frames.channel().isOpen()) {
            then.run();
          }
        };
    frames.channel().eventLoop().schedule(check, timeouts * timeoutMillis, TimeUnit.MILLISECONDS);
  }
}
