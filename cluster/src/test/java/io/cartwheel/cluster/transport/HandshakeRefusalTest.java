package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.cartwheel.cluster.format.NodeVersions;
import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.message.MessageCodec;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.handshake.ClusterFacts;
import io.cartwheel.cluster.transport.handshake.Handshake;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class HandshakeRefusalTest {
  @RegisterExtension private final SocketNodes nodes = new SocketNodes();
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger(NettyTransport.class);
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          if (event.getLevel() == Level.WARN) {
            warnings.add(event.getFormattedMessage());
          }
        }
      };

  @BeforeEach
  void listenToTheLog() {
    appender.start();
    log.addAppender(appender);
  }

  @AfterEach
  void stop() {
    log.detachAppender(appender);
  }

  /** Two nodes that differ: both log the reason, once, and neither connects. */
  private void assertRefused(
      String reason,
      UnaryOperator<SocketNode.Builder> first,
      UnaryOperator<SocketNode.Builder> second) {
    SocketNode a = nodes.start(first.apply(new SocketNode.Builder("a")));
    SocketNode b = nodes.start(second.apply(new SocketNode.Builder("b")));
    a.links.dial(b.config.address());
    assertBothLog(reason);
    // Many attempts later it is still the same two lines.
    long attempts = b.metrics.counter("transport.refused").getCount() + 5;
    SocketNode.await(
        "further attempts", () -> b.metrics.counter("transport.refused").getCount() >= attempts);
    assertEquals(2, warnings.size(), warnings.toString());
    assertEquals(List.of(), b.events);
    assertTrue(a.events.stream().noneMatch(e -> e.startsWith("connected")), a.events.toString());
  }

  private void assertBothLog(String reason) {
    SocketNode.await(
        "one refuses because " + reason + " in " + warnings,
        () -> warnings.stream().anyMatch(w -> w.startsWith("refused") && w.contains(reason)));
    SocketNode.await(
        "the other is told: " + reason + " in " + warnings,
        () ->
            warnings.stream()
                .anyMatch(w -> w.contains("refuses this node: ") && w.contains(reason)));
  }

  @Test
  void nodeThatJoinsAnotherCluster_dropsItsPeer_andIsRefusedFromThenOn() {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start("b");
    a.identity = new ClusterIdentity(1, 0);
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
    b.identity = new ClusterIdentity(3, 0);
    b.links.checkPeers();
    SocketNode.await(
        "a is refused",
        () ->
            a.links
                .refusals()
                .toString()
                .contains("the cluster id is 0000000000000001 at a, 0000000000000003 at b"));
    assertEquals(List.of("connected b", "disconnected b"), a.changes());
  }

  @Test
  void anotherSecret_isRefused() {
    assertRefused(
        "cluster.secret of b differs from that of a", a -> a.secret("1"), b -> b.secret("2"));
  }

  @Test
  void secretOnOneSideOnly_isRefused() {
    assertRefused("cluster.secret is set at a and not at b", a -> a.secret("1"), b -> b);
  }

  @Test
  void secretOnTheOtherSideOnly_isRefused() {
    assertRefused("cluster.secret is set at b and not at a", a -> a, b -> b.secret("1"));
  }

  @Test
  void anotherCluster_isRefused() {
    assertRefused(
        "cluster.name is two at b, one at a", a -> a.cluster("one"), b -> b.cluster("two"));
  }

  @Test
  void anotherPartitionCount_isRefused() {
    assertRefused(
        "cluster.partitions is 32 at b, 16 at a", a -> a.partitions(16), b -> b.partitions(32));
  }

  @Test
  void clockSixtyOneSecondsAhead_isRefused() {
    assertRefused(
        "the clock of a is more than 60 s ahead of that of b", a -> a.aheadMillis(61_500), b -> b);
  }

  @Test
  void acceptorsClockAhead_isRefusedByTheDialer() {
    SocketNode a = nodes.start("a");
    SocketNode b = nodes.start(new SocketNode.Builder("b").aheadMillis(61_500));
    a.links.dial(b.config.address());
    assertBothLog("the clock of b is more than 60 s ahead of that of a");
  }

  @Test
  void memberThatAdmissionDenies_isRefusedByEitherSide() {
    assertRefused("has lost its disk", a -> a, b -> b.refuse(m -> m.name() + " has lost its disk"));
    warnings.clear();
    SocketNode c =
        nodes.start(new SocketNode.Builder("c").refuse(m -> m.name() + " is not welcome"));
    SocketNode d = nodes.start("d");
    c.links.dial(d.config.address());
    assertBothLog("d is not welcome");
  }

  @Test
  void ownNameElsewhere_isRefused() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").dataId(1));
    SocketNode other = nodes.start(new SocketNode.Builder("a").dataId(2));
    other.links.dial(a.config.address());
    assertBothLog(
        "node name a is alive at " + a.config.address() + " and at " + other.config.address());
  }

  @ParameterizedTest
  @CsvSource({"a,b", "b,a"})
  void nameAliveAtTwoAddresses_isRefusedAndTheFirstStays(String name, String judge) {
    SocketNode b = nodes.start(judge);
    SocketNode first = nodes.start(name);
    first.links.dial(b.config.address());
    SocketNode.await("connected", () -> b.sees(first) && first.sees(b));
    SocketNode second = nodes.start(name);
    second.links.dial(b.config.address());
    assertBothLog(
        "node name "
            + name
            + " is alive at "
            + first.config.address()
            + " and at "
            + second.config.address());
    assertTrue(b.sees(first));
    assertEquals(1, b.events.stream().filter(e -> e.startsWith("connected")).count());
  }

  @Test
  void dataDirectoryUnderTwoNames_isRefused() {
    SocketNode z = nodes.start("z");
    SocketNode a = nodes.start(new SocketNode.Builder("a").dataId(5));
    SocketNode b = nodes.start(new SocketNode.Builder("b").dataId(5));
    a.links.dial(z.config.address());
    SocketNode.await("connected", () -> z.sees(a) && a.sees(z));
    b.links.dial(z.config.address());
    assertBothLog("a and b run on copies of one data directory");
    b.links.dial(a.config.address());
    assertBothLog("run on copies of one data directory");
  }

  @Test
  void garbage_isHungUpOnAndLogged() throws Exception {
    SocketNode a = nodes.start("a");
    assertHungUp(a, "GET / HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    SocketNode.await(
        "logged: " + warnings,
        () -> warnings.stream().anyMatch(w -> w.contains("it sent a frame of")));
  }

  @Test
  void firstFrameBeyondTheLimit_isHungUpOnBeforeItComes() throws Exception {
    SocketNode a = nodes.start("a");
    assertHungUp(a, new byte[] {0, 1, 0, 0, Frames.HELLO});
  }

  @Test
  void frameThatIsNotAHello_isHungUpOn() throws Exception {
    SocketNode a = nodes.start("a");
    for (int type : new int[] {Frames.PROOF, Frames.MESSAGE, Frames.CHUNK, Frames.ACCEPTED, 200}) {
      assertHungUp(a, frame(type, new byte[20]));
    }
  }

  @Test
  void messageBeforeTheProof_isHungUpOn() throws Exception {
    SocketNode a = nodes.start("a");
    Handshake stranger =
        new Handshake(
            new ClusterFacts("test", 16),
            PlainPeers.security(""),
            a.self,
            () -> ClusterIdentity.NONE,
            () -> NodeVersions.FRESH,
            99);
    // The node's own card but another process: it must not get past the first frame either.
    byte[] hello = stranger.hello(1, 0, 1);
    byte[] first = frame(Frames.HELLO, hello);
    byte[] second = frame(Frames.MESSAGE, new byte[] {16});
    byte[] both = new byte[first.length + second.length];
    System.arraycopy(first, 0, both, 0, first.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    assertHungUp(a, both);
    assertEquals(List.of(), a.arrived);
  }

  @Test
  void otherProtocolVersion_isRefusedByItsNumber() throws Exception {
    SocketNode a = nodes.start("a");
    byte[] body = {'C', 'W', 'H', 'L', 77, 1, 2, 3};
    assertHungUp(a, frame(Frames.HELLO, body));
    SocketNode.await(
        "logged: " + warnings,
        () ->
            warnings.stream()
                .anyMatch(w ->
                    w.contains(
                        "protocol version is 77 at the dialer, "
                            + MessageCodec.VERSION
                            + " at a")));
  }

  @Test
  void silentStranger_isHungUpOn() throws Exception {
    SocketNode a = nodes.start(new SocketNode.Builder("a").handshakeTimeoutMillis(100));
    assertHungUp(a, new byte[] {0, 0});
  }

  @Test
  void peerThatIsSlowToAccept_isLinkedAtTheFirstAttempt() {
    SocketNode a = nodes.start(new SocketNode.Builder("a").handshakeTimeoutMillis(2_000));
    AtomicBoolean isFirst = new AtomicBoolean(true);
    SocketNode b =
        nodes.start(
            new SocketNode.Builder("b")
                .handshakeTimeoutMillis(60_000)
                .refuse(peer -> {
                  if (isFirst.getAndSet(false)) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2_100));
                  }
                  return null;
                }));

    a.links.dial(b.config.address());

    SocketNode.awaitLinked(a, b);
    assertEquals(1, a.events.stream().filter(event -> event.startsWith("answered")).count());
  }

  @Test
  void randomBytes_neverBreakTheNode() throws Exception {
    long seed = System.nanoTime();
    SplittableRandom random = new SplittableRandom(seed);
    SocketNode a = nodes.start(new SocketNode.Builder("a").handshakeTimeoutMillis(1_000));
    SocketNode peer = nodes.start("b");
    Handshake genuine =
        new Handshake(
            new ClusterFacts("test", 16),
            PlainPeers.security(""),
            peer.self,
            () -> ClusterIdentity.NONE,
            () -> NodeVersions.FRESH,
            7);
    for (int i = 0; i < 300; i++) {
      byte[] body = genuine.hello(1, 0, 1);
      int flips = 1 + random.nextInt(4);
      for (int f = 0; f < flips; f++) {
        body[random.nextInt(body.length)] = (byte) random.nextInt();
      }
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), a.config.port())) {
        socket.getOutputStream().write(frame(Frames.HELLO, body));
        socket.getOutputStream().write(frame(Frames.PROOF, new byte[random.nextInt(40)]));
      }
    }
    SocketNode.dial(a, peer);
    SocketNode.await("the node still works, seed " + seed, () -> a.sees(peer) && peer.sees(a));
    assertEquals(List.of(), a.broken, "seed " + seed);
  }

  private static byte[] frame(int type, byte[] body) throws IOException {
    java.io.ByteArrayOutputStream bytes = new java.io.ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(Frames.HEADER_BYTES + body.length);
    out.writeByte(type);
    out.writeLong(0);
    out.write(body);
    return bytes.toByteArray();
  }

  /** Sends the bytes and reads until the node hangs up. */
  private static void assertHungUp(SocketNode node, byte[] bytes) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.config.port())) {
      socket.setSoTimeout(5_000);
      socket.getOutputStream().write(bytes);
      socket.getOutputStream().flush();
      try {
        while (socket.getInputStream().read() >= 0) {
          // A refusal may come before the end.
        }
      } catch (java.net.SocketException e) {
        // Reset: hung up as well.
        assertTrue(e.getMessage().contains("reset"), e.getMessage());
      }
    }
  }
}
