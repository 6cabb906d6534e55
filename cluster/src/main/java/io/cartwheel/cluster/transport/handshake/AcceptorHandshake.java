package io.cartwheel.cluster.transport.handshake;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.Handshake.Hello;
import io.cartwheel.cluster.transport.handshake.Handshake.Role;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** The acceptor's part of {@link Handshake}, on one connection. */
public final class AcceptorHandshake implements PeerChannel.Conversation {

  /** The node that accepts the connection; called on the channel's loop. */
  public interface Host {
    /** The loop on which a lane lives. */
    NettyEventLoop homeOf(Hello hello);

    /** The peer has proved who it is. From now on its channel belongs to the host. */
    void onProved(Hello hello, AcceptorHandshake handshake);

    /** A peer was refused, or refused us; a line for the log. */
    void onRefused(String line);

    /** Follows {@link #onRefused}, unless the caller does not speak the peers' protocol. */
    void onLockedOut(RefusedPeer peer);

    /** The handshake is over, however it went; called once. */
    void onEnded();
  }

  private enum State {
    /** Waits for the dialer to tell who it is. */
    AWAITS_HELLO,
    /** Waits for the dialer to prove it. */
    AWAITS_PROOF,
    /** Takes no more frames. */
    DONE
  }

  private final PeerChannel channel;
  private final Handshake handshake;
  private final LinkClock clock;
  private final Host host;
  private State state = State.AWAITS_HELLO;
  private boolean ended;
  private boolean hasAskedForTls;
  private @Nullable Hello hello;

  /** Set before a proof is awaited, like the next field. */
  @SuppressWarnings("NullAway.Init")
  private byte[] helloBytes;

  @SuppressWarnings("NullAway.Init")
  private byte[] welcomeBytes;

  public AcceptorHandshake(PeerChannel channel, Handshake handshake, LinkClock clock, Host host) {
    this.channel = channel;
    this.handshake = handshake;
    this.clock = clock;
    this.host = host;
  }

  public PeerChannel channel() {
    return channel;
  }

  @Override
  public void onFrame(int type, long hybridTime, byte[] body) {
    try {
      if (type == Frames.HELLO && state == State.AWAITS_HELLO) {
        onHello(body);
      } else if (type == Frames.PROOF && state == State.AWAITS_PROOF && hello != null) {
        onProof(hello, hybridTime, body);
      } else if (type == Frames.START_TLS && hasAskedForTls && !channel.tls().hasBegun()) {
        onTlsHello(channel);
      } else if (type == Frames.REFUSED && (state == State.AWAITS_PROOF || hasAskedForTls)) {
        state = State.DONE;
        lockOut("peer " + peer() + " refuses this node: " + PeerChannel.reasonOf(body));
        channel.close();
      } else {
        onGarbage("a frame of type " + type);
        channel.close();
      }
    } catch (MalformedException e) {
      onGarbage(String.valueOf(e.getMessage()));
      channel.close();
    }
  }

  private void onHello(byte[] body) {
    String unreadable = handshake.unreadable(body);
    if (unreadable != null) {
      refuse(unreadable);
      return;
    }
    if (handshake.security().requiresTls() && !channel.tls().isEncrypted()) {
      // The dialer repeats its hello inside TLS.
      hasAskedForTls = true;
      channel.askForTls(clock.handshakeTime());
      return;
    }
    hello = handshake.readHello(body);
    String reason = channel.tls().identityProblem(hello.card().member());
    reason = reason != null ? reason : handshake.refusal(hello.card());
    if (reason != null) {
      refuse(reason);
      return;
    }
    helloBytes = body;
    welcomeBytes = handshake.welcome();
    state = State.AWAITS_PROOF;
    channel.moveTo(host.homeOf(hello), this::welcome);
  }

  @Override
  public void onTlsHello(PeerChannel same) {
    TlsContext tls = handshake.security().tls();
    if (state != State.AWAITS_HELLO) {
      onGarbage("a TLS handshake");
      channel.close();
    } else if (tls == null) {
      refuse(PeerSecurity.lacksCertificate(ownName()));
    } else {
      channel.beginTls(tls);
    }
  }

  @Override
  public void onTlsFailed(String reason) {
    state = State.DONE;
    lockOut("no TLS with peer " + peer() + ": " + reason);
  }

  private void welcome() {
    byte[] mac = handshake.mac(Role.ACCEPTOR, helloBytes, welcomeBytes);
    channel.send(
        Frames.WELCOME,
        clock.handshakeTime(),
        new ByteWriter().writeBytes(welcomeBytes).writeRaw(mac).toByteArray());
  }

  private void onProof(Hello proved, long hybridTime, byte[] body) {
    byte[] mac = Macs.read(new ByteReader(body));
    if (!handshake.isGenuine(mac, Role.DIALER, helloBytes, welcomeBytes)) {
      refuse(handshake.secretReason(proved.card()));
      return;
    }
    if (!clock.onHandshake(hybridTime)) {
      refuse(handshake.clockReason(proved.card().member().name().value()));
      return;
    }
    state = State.DONE;
    host.onProved(proved, this);
  }

  /** Refuses the peer, and tells both sides' logs why; on the channel's loop. */
  public void refuse(String why) {
    String reason = PeerChannel.printable(why);
    state = State.DONE;
    lockOut("refused peer " + peer() + ": " + reason);
    channel.refuse(clock.handshakeTime(), reason);
  }

  private void lockOut(String line) {
    host.onRefused(line);
    Member claimed = hello == null ? null : hello.card().member();
    host.onLockedOut(
        claimed == null
            ? new RefusedPeer(remoteHost(), null, false)
            : new RefusedPeer(remoteHost(), claimed.name(), claimed.isGateway()));
  }

  /** The IP address from which the peer has called. */
  public String remoteHost() {
    return hostOf(channel.channel().remoteAddress());
  }

  /** The handshake has succeeded; on the channel's loop. */
  public void end() {
    if (!ended) {
      ended = true;
      host.onEnded();
    }
  }

  private String ownName() {
    return handshake.own().member().name().value();
  }

  private String peer() {
    String address = remoteHost();
    return hello == null ? address : hello.card().member().name() + " (" + address + ")";
  }

  /** The host at a socket's other end, for the log; its port would tell nothing. */
  private static String hostOf(SocketAddress address) {
    return address instanceof InetSocketAddress inet
        ? inet.getHostString()
        : String.valueOf(address);
  }

  @Override
  public void onGarbage(String what) {
    state = State.DONE;
    host.onRefused("refused peer " + peer() + ": it sent " + what);
  }

  @Override
  public void onClosed() {
    end();
  }
}
