package io.cartwheel.cluster.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes on several loopback addresses and one port, with a name service of the test's own. */
class HostNamesTest {
  @RegisterExtension final SocketNodes nodes = new SocketNodes();

  private final int port = SocketNode.freePort();
  private final Map<String, List<String>> dns = new ConcurrentHashMap<>();

  private SocketNode.Builder node(String name, String ip) {
    return new SocketNode.Builder(name).at(ip, port).resolver(this::resolve);
  }

  private InetAddress[] resolve(String host) throws UnknownHostException {
    List<String> ips = dns.get(host);
    if (ips == null) {
      throw new UnknownHostException(host);
    }
    InetAddress[] addresses = new InetAddress[ips.size()];
    for (int i = 0; i < addresses.length; i++) {
      addresses[i] = InetAddress.getByName(ips.get(i));
    }
    return addresses;
  }

  @Test
  void allAddressesOfAName_areDialled_thoughTheFirstIsTheNodesOwn() {
    dns.put("all.test", List.of("127.0.0.11", "127.0.0.12", "127.0.0.13"));
    SocketNode a = nodes.start(node("a", "127.0.0.11"));
    SocketNode b = nodes.start(node("b", "127.0.0.12"));
    SocketNode c = nodes.start(node("c", "127.0.0.13"));
    a.links.dial("all.test:" + port);
    SocketNode.awaitLinked(a, b);
    SocketNode.awaitLinked(a, c);
    assertEquals(
        List.of(a.config.address(), b.config.address(), c.config.address()),
        a.resolved.get("all.test:" + port));
  }

  @Test
  void nameThatLeadsOnlyToTheNodeItself_isLookedUpAgain() {
    dns.put("all.test", List.of("127.0.0.11"));
    SocketNode a = nodes.start(node("a", "127.0.0.11"));
    a.links.dial("all.test:" + port);
    SocketNode.await("a finds itself", () -> !a.events.isEmpty());
    SocketNode b = nodes.start(node("b", "127.0.0.12"));
    dns.put("all.test", List.of("127.0.0.11", "127.0.0.12"));
    SocketNode.awaitLinked(a, b);
  }

  @Test
  void nameThatLedToAnotherPeerForAWhile_isFollowedToItsNode() {
    dns.put("c.test", List.of("127.0.0.12"));
    SocketNode a = nodes.start(node("a", "127.0.0.11"));
    SocketNode b = nodes.start(node("b", "127.0.0.12"));
    a.links.dial("c.test:" + port);
    SocketNode.awaitLinked(a, b);
    SocketNode c = nodes.start(node("c", "127.0.0.13").announced("c.test:" + port));
    dns.put("c.test", List.of("127.0.0.13"));
    SocketNode.awaitLinked(a, c);
  }

  /** Connections on loopback come from 127.0.0.1, so that is where the peer has moved. */
  @Test
  void peerThatHasMoved_isDialledWhereItCameFrom_whileDnsIsOutOfDate() {
    dns.put("b.test", List.of("127.0.0.12"));
    SocketNode a = nodes.start(node("a", "127.0.0.11"));
    a.links.dial("b.test:" + port);
    SocketNode b = nodes.start(node("b", "127.0.0.1").announced("b.test:" + port));
    b.links.dial(a.config.address());
    SocketNode.awaitLinked(a, b);
  }

  @Test
  void peerWithAHostName_isObservedAtItsIpAddress_whicheverSideHasDialled() {
    SocketNode a = nodes.start(node("a", "127.0.0.1").announced("a.test:" + port));
    SocketNode b = nodes.start(node("b", "127.0.0.12").announced("b.test:" + port));
    SocketNode c = nodes.start(node("c", "127.0.0.13"));
    assertNull(a.links.observedAddress(b.name));

    a.links.dial(b.config.address());
    a.links.dial(c.config.address());
    SocketNode.awaitLinked(a, b);
    SocketNode.awaitLinked(a, c);

    assertEquals(b.config.address(), a.links.observedAddress(b.name));
    assertEquals(a.config.address(), b.links.observedAddress(a.name));
    assertNull(a.links.observedAddress(c.name));
  }

  @Test
  void refusal_isReportedUntilThePeerIsConnected() {
    SocketNode a = nodes.start(node("a", "127.0.0.11"));
    SocketNode wrong = node("b", "127.0.0.12").cluster("other").start();
    try (wrong) {
      a.links.dial(wrong.config.address());
      SocketNode.await("a is refused", () -> !a.links.refusals().isEmpty());
      assertEquals(
          List.of(
              "peer 127.0.0.12:"
                  + port
                  + " refuses this node: cluster.name is other at b, test at a"),
          a.links.refusals());
      assertFalse(a.sees(wrong));
    }
    SocketNode.awaitLinked(a, nodes.start(node("b", "127.0.0.12")));
    assertEquals(List.of(), a.links.refusals());
  }
}
