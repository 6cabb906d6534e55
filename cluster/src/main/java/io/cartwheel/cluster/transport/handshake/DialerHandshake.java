package io.cartwheel.cluster.transport.handshake;

import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.Handshake.Card;
import io.cartwheel.cluster.transport.handshake.Handshake.Role;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The dialer's part of {@link Handshake}, on one connection. */
public final class DialerHandshake implements PeerChannel.Conversation {

  /**
   * Whoever has dialled; called on the channel's loop. Exactly one of the last three methods is
   * called, once.
   */
  public interface Caller {
    /**
     * Somebody who knows the cluster's secret has answered.
     *
     * @return whether to go on; otherwise the caller hangs up, or refuses
     */
    boolean onAnswered(Card card, DialerHandshake handshake);

    /** The peer has accepted the connection, which belongs to the caller from now on. */
    void onAccepted(PeerChannel channel);

    /** The peer knows now who we are, and will dial. */
    void onIntroduced();

    /** The peer has proved who it is, and refuses this node; {@link #onFailed} follows. */
    default void onRefusedBy(Card card, String reason) {}

    /**
     * The handshake has failed.
     *
     * @param refusal a line for the log if one side has refused the other, else null
     */
    void onFailed(@Nullable String refusal);
  }

  private enum State {
    /** Waits for the acceptor to tell and prove who it is. */
    AWAITS_WELCOME,
    /** Waits for the acceptor to take the connection. */
    AWAITS_VERDICT,
    /** Takes no more frames. */
    DONE
  }

  private final PeerChannel channel;
  private final Handshake handshake;
  private final LinkClock clock;
  private final String address;
  private final Caller caller;
  private State state = State.AWAITS_WELCOME;

  /** Set by {@link #begin}. */
  @SuppressWarnings("NullAway.Init")
  private byte[] helloBytes;

  private @Nullable Card card;

  /**
   * @param address that was dialled, for the log
   */
  public DialerHandshake(
      PeerChannel channel, Handshake handshake, LinkClock clock, String address, Caller caller) {
    this.channel = channel;
    this.handshake = handshake;
    this.clock = clock;
    this.address = address;
    this.caller = caller;
  }

  /** Says hello on an open connection. */
  public void begin(long link, int lane, int lanes) {
    helloBytes = handshake.hello(link, lane, lanes);
    if (handshake.security().requiresTls()) {
      channel.beginTls(Objects.requireNonNull(handshake.security().tls()));
    } else {
      sayHello();
    }
  }

  /**
   * Whether the peer may have accepted the connection already: hanging up would fail its requests.
   */
  public boolean awaitsVerdict() {
    return state == State.AWAITS_VERDICT;
  }

  /** The card in this node's hello, by which the peer judges it. */
  public Card sentCard() {
    return handshake.readHello(helloBytes).card();
  }

  private void sayHello() {
    channel.send(Frames.HELLO, clock.handshakeTime(), helloBytes);
  }

  private void onAskedForTls() {
    TlsContext tls = handshake.security().tls();
    if (tls == null) {
      refuse(PeerSecurity.lacksCertificate(handshake.own().member().name()));
    } else {
      channel.askForTls(clock.handshakeTime());
      channel.beginTls(tls);
    }
  }

  @Override
  public void onEncrypted() {
    sayHello();
  }

  @Override
  public void onTlsFailed(String reason) {
    fail("no TLS with peer " + peer() + ": " + reason);
  }

  @Override
  public void onFrame(int type, long hybridTime, byte[] body) {
    if (state == State.DONE) {
      return;
    }
    try {
      if (type == Frames.WELCOME && state == State.AWAITS_WELCOME) {
        onWelcome(hybridTime, body);
      } else if (type == Frames.START_TLS
          && state == State.AWAITS_WELCOME
          && !channel.tls().hasBegun()) {
        onAskedForTls();
      } else if (type == Frames.ACCEPTED && state == State.AWAITS_VERDICT) {
        state = State.DONE;
        caller.onAccepted(channel);
      } else if (type == Frames.INTRODUCED && state == State.AWAITS_VERDICT) {
        state = State.DONE;
        channel.close();
        caller.onIntroduced();
      } else if (type == Frames.REFUSED) {
        onRefused(PeerChannel.reasonOf(body));
      } else {
        onGarbage("a frame of type " + type);
      }
    } catch (MalformedException e) {
      onGarbage(String.valueOf(e.getMessage()));
    }
  }

  private void onRefused(String reason) {
    if (state == State.AWAITS_VERDICT) {
      caller.onRefusedBy(Objects.requireNonNull(card), reason);
    }
    fail("peer " + peer() + " refuses this node: " + reason);
  }

  private void onWelcome(long hybridTime, byte[] body) {
    ByteReader in = new ByteReader(body);
    byte[] welcomeBytes = in.readBytes();
    byte[] mac = Macs.read(in);
    Card answer = handshake.readWelcome(welcomeBytes).card();
    card = answer;
    String reason = channel.tls().identityProblem(answer.member());
    reason = reason != null ? reason : handshake.refusal(answer);
    if (reason == null && !handshake.isGenuine(mac, Role.ACCEPTOR, helloBytes, welcomeBytes)) {
      reason = handshake.secretReason(answer);
    }
    if (reason == null && !clock.onHandshake(hybridTime)) {
      reason = handshake.clockReason(answer.member().name().value());
    }
    if (reason != null) {
      refuse(reason);
      return;
    }
    state = State.AWAITS_VERDICT;
    if (caller.onAnswered(answer, this)) {
      channel.send(
          Frames.PROOF,
          clock.handshakeTime(),
          handshake.mac(Role.DIALER, helloBytes, welcomeBytes));
    }
  }

  /** Refuses the peer, and tells both sides' logs why. */
  public void refuse(String why) {
    String reason = PeerChannel.printable(why);
    channel.refuse(clock.handshakeTime(), reason);
    state = State.DONE;
    caller.onFailed("refused peer " + peer() + ": " + reason);
  }

  /** Closes the connection without giving a reason. */
  public void hangUp() {
    fail(null);
  }

  private void fail(@Nullable String refusal) {
    if (state != State.DONE) {
      state = State.DONE;
      channel.close();
      caller.onFailed(refusal);
    }
  }

  private String peer() {
    return card == null ? address : card.member().name() + " (" + address + ")";
  }

  @Override
  public void onGarbage(String what) {
    fail("refused peer " + peer() + ": it sent " + what);
  }

  @Override
  public void onClosed() {
    // There is nothing to close, and a dial that got no socket has not even a channel.
    if (state != State.DONE) {
      state = State.DONE;
      caller.onFailed(null);
    }
  }
}
