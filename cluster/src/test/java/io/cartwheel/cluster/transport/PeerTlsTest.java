package io.cartwheel.cluster.transport;

import static io.cartwheel.cluster.transport.tls.TestAuthority.FOREIGN;
import static io.cartwheel.cluster.transport.tls.TestAuthority.OURS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.PlainPeers;
import io.cartwheel.cluster.message.ScanMessages.Count;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.handshake.PeerSecurity;
import io.cartwheel.cluster.transport.loop.Io;
import io.cartwheel.cluster.transport.loop.Ios;
import io.cartwheel.cluster.transport.tls.TestAuthority;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsHandler;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Mutual TLS between nodes, and changes of certificates and secrets while they are linked. */
@Tag("long")
@Tag("security")
class PeerTlsTest {
  private static final TlsContext GOOD = OURS.context(OURS.forLoopback());

  @RegisterExtension private final SocketNodes nodes = new SocketNodes();

  private SocketNode start(String name, TlsContext tls, boolean isRequired) {
    return nodes.start(new SocketNode.Builder(name).secret("s").tls(tls, isRequired));
  }

  private static void link(SocketNode a, SocketNode b) {
    SocketNode.dial(a, b);
    SocketNode.awaitLinked(a, b);
  }

  private static boolean isEncrypted(SocketNode node) {
    return node.metrics.getGauges().get(TransportMetrics.TLS_PEERS).getValue().equals(1L);
  }

  private static PeerSecurity requiring(TlsContext tls) {
    return new PeerSecurity(List.of("s"), tls, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "ab", ""})
  void link_isEncryptedIfEitherSideRequiresIt(String requiring) {
    SocketNode a = start("a", GOOD, requiring.contains("a"));
    SocketNode b = start("b", GOOD, requiring.contains("b"));
    link(a, b);
    assertEquals(!requiring.isEmpty(), isEncrypted(a));
    assertEquals(!requiring.isEmpty(), isEncrypted(b));
  }

  /** Each node also dials itself, and one only introduces itself. */
  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void connectionsThatFormNoLink_endWithoutATimeout(Io io) {
    SocketNode a =
        nodes.start(
            new SocketNode.Builder("a").io(io).tls(GOOD, true).handshakeTimeoutMillis(60_000));
    SocketNode b =
        nodes.start(
            new SocketNode.Builder("b").io(io).tls(GOOD, true).handshakeTimeoutMillis(60_000));
    link(a, b);
    SocketNode.await(
        "only the link is open", () -> a.links.connections() == 2 && b.links.connections() == 2);
  }

  @Test
  void dialerThatIsShortOfCpuTime_isLinkedAtTheFirstAttempt() {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    SocketNode a =
        nodes.start(
            new SocketNode.Builder("a")
                .tls(GOOD, true)
                .handshakeTimeoutMillis(60_000)
                .refuse(_ -> {
                  if (isFirst.getAndSet(false)) {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2_100));
                  }
                  return null;
                }));
    SocketNode b =
        nodes.start(new SocketNode.Builder("b").tls(GOOD, true).handshakeTimeoutMillis(2_000));

    a.links.dial(b.config.address());

    SocketNode.awaitLinked(a, b);
    assertEquals(1, a.events.stream().filter(event -> event.startsWith("answered")).count());
  }

  @Test
  void strangerThatOnlyBeginsTls_isHungUpOn() throws Exception {
    SocketNode a =
        nodes.start(new SocketNode.Builder("a").tls(GOOD, true).handshakeTimeoutMillis(100));
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), a.config.port())) {
      // Sooner than the timeout of TLS itself.
      socket.setSoTimeout(8_000);
      socket.getOutputStream().write(new byte[] {TlsHandler.HANDSHAKE_RECORD, 3, 3, 0});
      assertDoesNotThrow(() -> socket.getInputStream().readAllBytes());
    }
  }

  static Stream<Arguments> badCertificates() {
    return Stream.of(
        Arguments.of(OURS.context(OURS.expired()), "certificate has expired"),
        Arguments.of(OURS.context(TestAuthority.selfSigned()), "not issued by a trusted CA"),
        Arguments.of(OURS.context(FOREIGN.forLoopback()), "not issued by a trusted CA"),
        Arguments.of(
            OURS.context(OURS.issue(node -> node.addSanDnsName("elsewhere"))),
            "the certificate of b is not valid for 127.0.0.1"),
        Arguments.of(null, "it does not speak TLS"));
  }

  @ParameterizedTest
  @MethodSource("badCertificates")
  void peerWithABadCertificate_isRefusedInBothRoles(TlsContext bad, String reason) {
    SocketNode a = start("a", GOOD, true);
    SocketNode b = start("b", bad, false);
    b.links.dial(a.config.address());
    SocketNode.await("refused as dialer", () -> !b.links.refusals().isEmpty());
    // Had it been accepted, it would have been dialled back.
    assertEquals(List.of(), a.events);
    a.links.dial(b.config.address());
    SocketNode.await("refused as acceptor", () -> !a.links.refusals().isEmpty());
    assertTrue(a.links.refusals().get(0).contains(reason), a.links.refusals().toString());
    assertEquals(List.of(), a.events);
  }

  @Test
  void validCertificate_doesNotReplaceTheSecret() {
    SocketNode a = start("a", GOOD, true);
    SocketNode b = nodes.start(new SocketNode.Builder("b").secret("other").tls(GOOD, true));
    a.links.dial(b.config.address());
    SocketNode.await("refused", () -> a.links.refusals().toString().contains("cluster.secret"));
    assertFalse(a.sees(b));
  }

  @ParameterizedTest
  @MethodSource(Ios.AVAILABLE)
  void switchToTls_losesNoMessage(Io io) {
    for (String switching : List.of("a", "b", "ab")) {
      SocketNode a =
          nodes.start(new SocketNode.Builder("a").io(io).loops(2).secret("s").tls(GOOD, false));
      SocketNode b = nodes.start(new SocketNode.Builder("b").io(io).secret("s").tls(GOOD, false));
      link(a, b);
      AtomicBoolean isOver = new AtomicBoolean();
      CompletableFuture<Long> fromA = sendUntil(isOver, a, b);
      CompletableFuture<Long> fromB = sendUntil(isOver, b, a);
      SocketNode.await("messages flow", () -> a.arrived.size() > 10 && b.arrived.size() > 10);

      List<CompletableFuture<String>> changes =
          Stream.of(a, b)
              .filter(node -> switching.contains(node.name.value()))
              .map(node ->
                  CompletableFuture.supplyAsync(
                      () -> node.links.changeSecurity(requiring(GOOD), GatewayQuery.NONE)))
              .toList();
      changes.forEach(change -> assertNull(change.join()));
      SocketNode.await("encrypted", () -> isEncrypted(a) && isEncrypted(b));
      int before = b.arrived.size();
      SocketNode.await("messages go on", () -> b.arrived.size() > before + 10);
      isOver.set(true);

      assertAllArrive(fromA.join(), b);
      assertAllArrive(fromB.join(), a);
      assertEquals(List.of("connected b"), a.changes());
    }
  }

  /** Numbered messages, some of which are long enough to travel in chunks. */
  private static CompletableFuture<Long> sendUntil(
      AtomicBoolean isOver, SocketNode from, SocketNode to) {
    return CompletableFuture.supplyAsync(
        () -> {
          long sent = 0;
          while (!isOver.get()) {
            long next = sent;
            SocketNode.await("the receiver keeps up", () -> next - to.arrived.size() < 20);
            assertTrue(
                from.send(
                    0,
                    to.name,
                    new Count(sent, Collections.nCopies(sent % 50 == 7 ? 100_000 : 1, 0))));
            sent++;
          }
          return sent;
        },
        task -> new Thread(task).start());
  }

  private static void assertAllArrive(long sent, SocketNode to) {
    SocketNode.await("all arrive", () -> to.arrived.size() >= sent);
    assertEquals(
        LongStream.range(0, sent).boxed().toList(),
        to.arrived.stream().map(one -> ((Count) one.message()).id()).sorted().toList());
  }

  @ParameterizedTest
  @MethodSource("badCertificates")
  void switchThatWouldLoseAPeer_isRefusedAndChangesNothing(TlsContext bad, String reason) {
    SocketNode a = start("a", null, false);
    SocketNode b = start("b", bad, false);
    link(a, b);
    String refusal = a.links.changeSecurity(requiring(GOOD), GatewayQuery.NONE);
    assertTrue(refusal.startsWith("the node would lose b: ") && refusal.contains(reason), refusal);
    a.links.disconnect(b.name, "a test");
    SocketNode.await("connected again, without TLS", () -> a.changes().size() == 3);
  }

  @Test
  void rotationOfTheSecret_keepsNodesConnectable_andCannotEndEarly() {
    SocketNode a = start("a", null, false);
    SocketNode b = start("b", null, false);
    link(a, b);
    PeerSecurity both = new PeerSecurity(List.of("new", "s"), null, false);
    assertNull(a.links.changeSecurity(both, GatewayQuery.NONE));
    a.links.disconnect(b.name, "a test");
    SocketNode.await("connected again", () -> a.changes().size() == 3 && b.sees(a));

    assertTrue(
        a.links
            .changeSecurity(PlainPeers.security("new"), GatewayQuery.NONE)
            .contains("cluster.secret of b"));
    assertNull(b.links.changeSecurity(both, GatewayQuery.NONE));
    assertNull(a.links.changeSecurity(PlainPeers.security("new"), GatewayQuery.NONE));

    SocketNode late = start("c", null, false);
    late.links.dial(a.config.address());
    SocketNode.await(
        "the old secret is refused",
        () -> late.links.refusals().toString().contains("cluster.secret"));
  }
}
