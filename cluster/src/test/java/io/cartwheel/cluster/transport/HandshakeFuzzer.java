package io.cartwheel.cluster.transport;

import static io.cartwheel.cluster.transport.FuzzedConnection.frame;
import static io.cartwheel.cluster.transport.tls.TestAuthority.OURS;

import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.handshake.AcceptorHandshake;
import io.cartwheel.cluster.transport.handshake.ClusterFacts;
import io.cartwheel.cluster.transport.handshake.DialerHandshake;
import io.cartwheel.cluster.transport.handshake.Handshake;
import io.cartwheel.cluster.transport.handshake.LinkClock;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.loop.SystemClock;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A Jazzer target: what a stranger sends to the peer port, or answers when it is dialled, with and
 * without TLS. Whatever it is, the node goes on, does not take it for a member, and logs one line.
 */
public final class HandshakeFuzzer {
  // The bits of an input's first byte.
  private static final int DIALS = 1;
  private static final int REQUIRES_TLS = 2;
  private static final int AS_FRAMES = 4;

  private static final TlsContext TLS = OURS.context(OURS.forLoopback());
  private static final Handshake PLAIN =
      handshake("a", new PeerSecurity(List.of("new", "old"), TLS, false));
  private static final Handshake STRICT = PLAIN.with(new PeerSecurity(List.of("new"), TLS, true));

  private HandshakeFuzzer() {}

  private static Handshake handshake(String name, PeerSecurity security) {
    return new Handshake(
        new ClusterFacts("test", 16),
        security,
        FuzzedConnection.member(name),
        () -> ClusterIdentity.NONE,
        () -> NodeVersions.FRESH,
        name.hashCode());
  }

  public static void fuzzerInitialize(String[] corpus) throws IOException {
    byte[] hello = handshake("b", PlainPeers.security("guess")).hello(1, 0, 1);
    // A welcome is a hello without its first five bytes and the three before the nonce.
    byte[] welcome =
        new ByteWriter()
            .writeRaw(Arrays.copyOfRange(hello, 5, hello.length - 35))
            .writeRaw(new byte[32])
            .toByteArray();
    byte[] mac = new byte[32];
    byte[] startTls = frame(Frames.START_TLS, new byte[0]);
    ByteBuffer record = ByteBuffer.allocate(1 << 16);
    TLS.clientEngine().wrap(ByteBuffer.allocate(0), record);
    byte[] clientHello = Arrays.copyOf(record.array(), record.position());

    Seeds seeds = new Seeds(corpus[0], HandshakeFuzzer::fuzzerTestOneInput);
    seeds.add(0, joined(frame(Frames.HELLO, hello), frame(Frames.PROOF, mac)));
    seeds.add(AS_FRAMES, joined(compact(Frames.HELLO, hello), compact(Frames.PROOF, mac)));
    seeds.add(0, clientHello);
    seeds.add(REQUIRES_TLS, joined(frame(Frames.HELLO, hello), startTls, clientHello));
    seeds.add(
        DIALS | AS_FRAMES,
        compact(Frames.WELCOME, new ByteWriter().writeBytes(welcome).writeRaw(mac).toByteArray()));
    seeds.add(DIALS | AS_FRAMES, compact(Frames.REFUSED, new byte[] {'n', 'o'}));
    seeds.add(DIALS, joined(startTls, clientHello));
    seeds.add(DIALS | REQUIRES_TLS, new byte[] {21, 3, 3, 0, 2, 2, 42});
  }

  private static byte[] compact(int type, byte[] body) {
    return joined(new byte[] {(byte) type, (byte) body.length}, body);
  }

  private static byte[] joined(byte[]... parts) {
    ByteWriter out = new ByteWriter();
    Arrays.stream(parts).forEach(out::writeRaw);
    return out.toByteArray();
  }

  public static void fuzzerTestOneInput(byte[] input) {
    if (input.length == 0) {
      return;
    }
    byte[] rest = Arrays.copyOfRange(input, 1, input.length);
    boolean dials = (input[0] & DIALS) != 0;
    Handshake own = (input[0] & REQUIRES_TLS) != 0 ? STRICT : PLAIN;
    LinkClock clock = LinkClock.betweenSites(new HybridClock(new SystemClock()));
    Node node = new Node();
    FuzzedConnection.run(
        dials,
        channel -> {
          if (dials) {
            DialerHandshake shake = new DialerHandshake(channel, own, clock, "there", node);
            channel.converse(shake);
            shake.begin(1, 0, 1);
          } else {
            channel.converse(new AcceptorHandshake(channel, own, clock, node));
          }
        },
        (input[0] & AS_FRAMES) != 0 ? FuzzedConnection.frames(rest) : rest);
    if (node.ends != 1) {
      throw new AssertionError("the handshake has ended " + node.ends + " times");
    }
  }

  private static final class Node implements AcceptorHandshake.Host, DialerHandshake.Caller {
    private int ends;

    @Override
    public NettyEventLoop homeOf(Handshake.Hello hello) {
      return FuzzedConnection.LOOP;
    }

    @Override
    public void onRefused(String line) {
      if (line.chars().anyMatch(c -> c < ' ')) {
        throw new AssertionError("a stranger can forge log lines: " + line);
      }
    }

    @Override
    public void onEnded() {
      ends++;
    }

    @Override
    public void onFailed(String refusal) {
      onRefused(String.valueOf(refusal));
      ends++;
    }

    @Override
    public void onProved(Handshake.Hello hello, AcceptorHandshake handshake) {
      throw admitted();
    }

    @Override
    public boolean onAnswered(Handshake.Card card, DialerHandshake handshake) {
      throw admitted();
    }

    @Override
    public void onAccepted(PeerChannel channel) {
      throw admitted();
    }

    @Override
    public void onIntroduced() {
      throw admitted();
    }

    @Override
    public void onLockedOut(RefusedPeer peer) {}

    private static AssertionError admitted() {
      return new AssertionError("admitted without the secret");
    }
  }
}
