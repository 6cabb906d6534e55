package io.cartwheel.cluster.transport.frame;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.transport.tls.NodeCertificate;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsHandler;
import io.cartwheel.cluster.transport.tls.TlsHandshakes;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The state of TLS on one {@link PeerChannel}. TLS can begin between any two frames, so a
 * connection that is in use changes over without losing a message: what is sent meanwhile waits. On
 * the channel's loop.
 */
public final class PeerTls {
  /** The bit of Netty's user-defined writability that holds the lane's output back. */
  private static final int WRITABILITY_BIT = 1;

  private enum State {
    /** Frames travel unencrypted. */
    PLAIN,
    /** This side has sent {@link Frames#START_TLS}, and waits for the answer. */
    ASKED,
    /** The TLS handshake is under way. */
    HANDSHAKING,
    /** Frames travel inside TLS. */
    ENCRYPTED
  }

  private final TlsHandshakes handshakes;
  private final boolean isDialer;

  /** Frames that bypass the lane's outbox: the verdicts on the few long messages under way. */
  private final List<ByteBuf> held = new ArrayList<>();

  private volatile State state = State.PLAIN;
  private @Nullable TlsHandler handler;

  /**
   * @param isDialer whether this side has dialled, and is therefore the client of TLS
   */
  public PeerTls(TlsHandshakes handshakes, boolean isDialer) {
    this.handshakes = handshakes;
    this.isDialer = isDialer;
  }

  /** From any thread. */
  public boolean isEncrypted() {
    return state == State.ENCRYPTED;
  }

  /** Whether the TLS handshake has begun, or is over. */
  public boolean hasBegun() {
    return handler != null;
  }

  boolean hasHeardPeer() {
    return handler != null && handler.hasReceived();
  }

  boolean isPlain() {
    return state == State.PLAIN;
  }

  /** Why the certificate is not that of this node; null if it is, or if there is no TLS. */
  public @Nullable String identityProblem(Member peer) {
    if (handler == null) {
      return null;
    }
    X509Certificate certificate = handler.peerCertificate();
    String problem =
        certificate == null
            ? "is missing"
            : NodeCertificate.problem(certificate, peer.peerAddress());
    return problem == null ? null : "the certificate of " + peer.name() + " " + problem;
  }

  void onAsked(Channel channel) {
    state = State.ASKED;
    setWritable(channel, false);
  }

  /**
   * @param onEncrypted may close the channel, which keeps what waits from being sent
   */
  void begin(
      Channel channel, TlsContext context, Runnable onEncrypted, Consumer<String> onRefused) {
    state = State.HANDSHAKING;
    handler =
        handshakes.begin(
            channel,
            isDialer ? context.clientEngine() : context.serverEngine(TlsContext.ClientAuth.YES),
            "",
            () -> {
              state = State.ENCRYPTED;
              onEncrypted.run();
              held.forEach(channel::writeAndFlush);
              held.clear();
              setWritable(channel, true);
            },
            onRefused);
  }

  /** Keeps a frame that must wait for TLS; returns false if it may leave now. */
  boolean holds(ByteBuf frame) {
    return (state == State.ASKED || state == State.HANDSHAKING) && held.add(frame);
  }

  /** Passes bytes to the handler after TLS, or to the first one if there is no TLS. */
  void passOn(Channel channel, ByteBuf bytes) {
    if (handler == null) {
      channel.pipeline().fireChannelRead(bytes);
    } else {
      handler.passOn(bytes);
    }
  }

  void onClosed() {
    held.forEach(ByteBuf::release);
    held.clear();
  }

  private static void setWritable(Channel channel, boolean isWritable) {
    ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
    if (queue != null) {
      queue.setUserDefinedWritability(WRITABILITY_BIT, isWritable);
    }
  }
}
