package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.resp.server.FrontEndProbe;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.NullMarked;

/** A connection that sends inline commands, and takes what has arrived as one line of text. */
@NullMarked
final class InlineClient extends EmbeddedChannel {
  private final StringBuilder received = new StringBuilder();
  private final SimulatedTime time;
  private final FakeEventLoop loop;

  InlineClient(SimulatedTime time, SimulatedNode node) {
    SimulatedNode.ServerProcess process = node.process();
    this.time = time;
    this.loop = process.loops().get(0);
    loop.execute(() -> FrontEndProbe.open(process.frontEnd(), this, 0, false));
  }

  InlineClient send(String line) {
    loop.execute(() -> writeInbound(Unpooled.copiedBuffer(line + "\r\n", ISO_8859_1)));
    return this;
  }

  /** Half-closes the connection: no more commands follow, but replies are still read. */
  void endOutput() {
    loop.execute(() -> pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE));
  }

  /** Breaks the connection, as a client does that closes with SO_LINGER 0. */
  void reset() {
    loop.execute(this::close);
  }

  boolean hasReply() {
    return !received.isEmpty();
  }

  String reply() {
    assertTrue(time.runUntil(this::hasReply, 10_000), "no reply");
    String reply = received.toString().strip().replace("\r\n", " ");
    received.setLength(0);
    return reply;
  }

  InlineClient expect(String line, String beginning) {
    String reply = send(line).reply();
    assertTrue(reply.startsWith(beginning), line + " answers " + reply);
    return this;
  }

  @Override
  protected void handleOutboundMessage(Object message) {
    received.append(((ByteBuf) message).toString(ISO_8859_1));
    ((ByteBuf) message).release();
  }

  @Override
  protected SocketAddress localAddress0() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  @Override
  protected SocketAddress remoteAddress0() {
    return localAddress0();
  }
}
