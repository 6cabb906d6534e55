package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * A gateway and a member with the smallest heap that the manual advises. During each test, a {@link
 * Bystander} must be served.
 */
abstract class LimitsFixture {
  /** A script's five seconds of processor time, on a busy machine. */
  static final int PROMPT_MILLIS = 30_000;

  static final int HEAP_MEGABYTES = 512;

  private static TestCluster cluster;
  static TestNode member;
  static TestNode gateway;

  private final List<AutoCloseable> open = new ArrayList<>();
  private Bystander bystander;
  RawClient client;

  /** Starts a prepared cluster of one member, and its gateway. */
  static void start(TestCluster prepared) {
    cluster = prepared;
    member = cluster.node(0);
    gateway = Topology.GATEWAYS.start(cluster, HEAP_MEGABYTES).getFirst();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void connect() throws IOException {
    bystander = Bystander.at(gateway.port());
    client = connectTo(gateway);
  }

  @AfterEach
  void othersWereServed() throws Exception {
    try {
      bystander.assertServed();
    } finally {
      for (AutoCloseable one : open) {
        one.close();
      }
    }
    cluster.nodes().forEach(node -> assertFalse(node.hasEndedByItself(), node::log));
    Await.until("the clients' leave", 60_000, () -> figure(gateway, "connected_clients") == 1);
  }

  RawClient connectTo(TestNode node) throws IOException {
    RawClient another = new RawClient(node.port(), PROMPT_MILLIS);
    open.add(another);
    return another;
  }

  static long figure(TestNode node, String name) {
    return Long.parseLong(node.ask("INFO").replaceFirst("(?s).*\\b" + name + ":(\\d+).*", "$1"));
  }

  static void assertRefused(String part, String reply) {
    String shown = reply.substring(0, Math.min(reply.length(), 300));
    assertTrue(reply.startsWith("-") && reply.contains(part), shown);
  }

  /** Sends numbered commands until one is refused, and returns its error. */
  static String firstError(RawClient to, int most, IntFunction<String[]> command)
      throws IOException {
    for (int i = 0; i < most; i++) {
      String reply = to.call(command.apply(i));
      if (reply.startsWith("-")) {
        return reply;
      }
    }
    throw new AssertionError(most + " commands were accepted");
  }

  void set(String setting, String value) throws IOException {
    String before = RawClient.elements(client.call("CONFIG", "GET", setting)).getLast();
    assertEquals("+OK", client.ask("CONFIG", "SET", setting, value));
    open.add(() -> gateway.ask("CONFIG", "SET", setting, RawClient.text(before)));
  }

  Socket connectToHttp() throws IOException {
    return connectTo(URI.create("http://" + member.httpAddress()).getPort());
  }

  Socket connectTo(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    open.add(socket);
    socket.setSoTimeout(PROMPT_MILLIS);
    return socket;
  }
}
