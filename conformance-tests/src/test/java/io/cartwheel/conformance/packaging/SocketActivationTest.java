package io.cartwheel.conformance.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCertificates;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A gateway restarts on sockets that systemd's own tool has opened. */
@NullMarked
@Tag("long")
@Tag("packaging")
@Timeout(600)
class SocketActivationTest {
  private static final Path ACTIVATOR = Path.of("/usr/bin/systemd-socket-activate");

  /**
   * Holds the sockets, and starts the gateway again after each SIGTERM, as systemctl restart does.
   */
  private static final String RESTART_LOOP =
      "while :; do sh -c 'LISTEN_PID=$$ exec \"$@\"' - \"$@\"; code=$?; [ $code = 143 ] || exit $code; done";

  private static final int CLIENTS = 4;

  private final TestCluster cluster =
      TestCluster.prepare(
          3, "keyspaces.default.consistency=transactional", "cluster.partitions=16");
  private final TestNode gateway = cluster.add("node.role=gateway", "cluster.partitions=16");
  private final AtomicLong answered = new AtomicLong();
  private volatile boolean isOver;

  @AfterEach
  void stop() {
    isOver = true;
    if (gateway.process() != null && gateway.process().isAlive()) {
      List<ProcessHandle> children = gateway.process().descendants().toList();
      gateway.kill();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    cluster.close();
  }

  @Test
  void restarts_refuseNoConnection_andAnswerEachBegunCommand() throws Exception {
    Path unix = cluster.directory().resolve("gateway.sock");
    gateway
        .with("unixsocket=" + unix)
        .withTls(TestCertificates.write(cluster.directory().resolve("tls"), List.of()))
        .without("tls-cluster");
    activate(
        "127.0.0.1:" + gateway.port(), "127.0.0.1:" + (gateway.port() + 4_000), unix.toString());
    List<TestNode> members = cluster.nodes().subList(0, 3);
    members.forEach(TestNode::start);
    Await.until("the first write", 180_000, () -> gateway.ask("SET", "count", "0").equals("+OK"));
    ExecutorService pool = Executors.newCachedThreadPool();
    List<Future<Integer>> clients =
        IntStream.range(0, CLIENTS).mapToObj(i -> pool.submit(this::count)).toList();
    pool.shutdown();

    for (int restart = 0; restart < 3; restart++) {
      awaitProgress(clients);
      ProcessHandle old = gateway.process().children().findFirst().orElseThrow();
      old.destroy();
      old.onExit().get();
      try (SocketChannel local = SocketChannel.open(UnixDomainSocketAddress.of(unix));
          RawClient secure = gateway.connect(120_000)) {
        local.write(ByteBuffer.wrap(RawClient.encode("PING")));
        assertEquals("+PONG", secure.ask("PING"));
        assertEquals("+PONG", new BufferedReader(Channels.newReader(local, UTF_8)).readLine());
      }
    }
    awaitProgress(clients);
    isOver = true;

    for (Future<Integer> client : clients) {
      assertTrue(client.get() > 1, "the client has met no restart");
    }
    assertEquals(":" + answered, gateway.ask("INCRBY", "count", "0"));
  }

  @Test
  void socketOnAnUnknownPort_isAnError() {
    int port = TestCluster.freePorts(1).get(0);
    activate("127.0.0.1:" + port);

    Await.quietly(
        "a client starts the gateway",
        30_000,
        () -> {
          new RawClient(port).close();
          return true;
        });

    assertEquals(2, gateway.awaitEnd());
    assertTrue(gateway.log().contains("port " + port + ", which is neither"), gateway.log());
  }

  private void activate(String... addresses) {
    assumeTrue(Files.isExecutable(ACTIVATOR), "systemd is not installed");
    List<String> command = new ArrayList<>(List.of(ACTIVATOR.toString()));
    Stream.of(addresses).forEach(address -> command.add("--listen=" + address));
    command.addAll(List.of("sh", "-c", RESTART_LOOP, "-"));
    gateway.withWrapper(command).start();
  }

  private void awaitProgress(List<Future<Integer>> clients) {
    long before = answered.get();
    Await.until(
        "the clients count",
        120_000,
        () -> answered.get() > before + 100 || clients.stream().anyMatch(Future::isDone));
  }

  /**
   * Returns how many connections it has used. A refused one fails it, and so does an error reply.
   */
  private int count() throws IOException {
    int connections = 0;
    for (; !isOver; connections++) {
      RawClient client = new RawClient(gateway.port(), 120_000);
      try (client) {
        while (!isOver) {
          String reply = client.ask("INCR", "count");
          assertTrue(reply.startsWith(":"), reply);
          answered.incrementAndGet();
        }
      } catch (IOException closed) {
        // The final count shows whether the unanswered command has run.
      }
    }
    return connections;
  }
}
