package io.cartwheel.conformance.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions at several nodes at once, and WAIT, on real processes. */
@Tag("long")
@Tag("compatibility")
@Timeout(120)
class TransactionsTest {
  private static final int CLIENTS = 6;

  /** Longer than a transaction waits whose coordinator dies: nobody else may carry it out. */
  private static final int TIMEOUT_MILLIS = 30_000;

  private static final String[] SETTINGS = {
    "cartwheel.request-timeout=5s", "cartwheel.replica-timeout=1s", "cartwheel.attempt-timeout=2s"
  };

  /** Each client counts two keys on together, and starts anew if somebody else was quicker. */
  private final class Counter extends Thread {
    private final int port;

    Counter(int port) {
      this.port = port;
      start();
    }

    @Override
    public void run() {
      try (RawClient client = new RawClient(port, TIMEOUT_MILLIS)) {
        while (!isOver.get()) {
          step(client);
        }
      } catch (IOException | RuntimeException e) {
        complaints.add(e.toString());
      }
    }

    private void step(RawClient client) throws IOException {
      client.send("WATCH", "{t}a", "{t}b");
      client.send("GET", "{t}a");
      String watched = client.read();
      String value = RawClient.text(client.read());
      String next = Integer.toString((value == null ? 0 : Integer.parseInt(value)) + 1);
      client.send("MULTI");
      client.send("MGET", "{t}a", "{t}b");
      client.send("SET", "{t}a", next);
      client.send("INCR", "{t}b");
      client.send("EXEC");
      for (int i = 0; i < 4; i++) {
        client.read();
      }
      String answer = client.read();
      if (answer.startsWith("-")) {
        unsure.incrementAndGet();
      } else if (answer.startsWith("*-1")) {
        overtaken.incrementAndGet();
      } else if (!watched.startsWith("+OK")) {
        complaints.add("watched nothing, and yet " + answer);
      } else {
        counted.incrementAndGet();
        if (!answer.endsWith("+OK\r\n:" + next + "\r\n")) {
          complaints.add("the keys differ before " + next + ": " + answer);
        }
      }
    }
  }

  private final AtomicBoolean isOver = new AtomicBoolean();
  private final AtomicInteger counted = new AtomicInteger();
  private final AtomicInteger overtaken = new AtomicInteger();
  private final AtomicInteger unsure = new AtomicInteger();
  private final List<String> complaints = Collections.synchronizedList(new ArrayList<>());

  @Test
  void watchedKeysChangeTogether_andOnceForEachExec_alsoWhileANodeIsKilled() throws Exception {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS)) {
      FaultyCluster.awaitReachable(cluster, 3);
      List<Counter> clients = startCounting(cluster);
      awaitMore(100);
      cluster.node(2).kill();
      awaitMore(100);
      cluster.node(2).start().awaitServing();
      FaultyCluster.awaitReachable(cluster, 3);
      awaitMore(100);
      stopCounting(clients);
      System.out.printf(
          "%d transactions, %d overtaken, %d unsure%n",
          counted.get(), overtaken.get(), unsure.get());
      assertEquals(List.of(), complaints);
      for (TestNode node : cluster.nodes()) {
        try (RawClient client = new RawClient(node.port())) {
          int value = Integer.parseInt(RawClient.text(client.call("GET", "{t}a")));
          assertEquals(value, Integer.parseInt(RawClient.text(client.call("GET", "{t}b"))));
          assertTrue(
              counted.get() <= value && value <= counted.get() + unsure.get(),
              counted + " counted, " + unsure + " unsure, and there are " + value);
        }
      }
    }
  }

  private List<Counter> startCounting(TestCluster cluster) {
    List<Counter> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new Counter(cluster.node(i % 2).port()));
    }
    return clients;
  }

  private void stopCounting(List<Counter> clients) throws InterruptedException {
    isOver.set(true);
    for (Counter client : clients) {
      client.join();
    }
  }

  private void awaitMore(int transactions) {
    int goal = counted.get() + transactions;
    Await.until("transactions go on", 30_000, () -> counted.get() >= goal || !complaints.isEmpty());
    assertEquals(List.of(), List.copyOf(complaints));
  }

  /** With five nodes, the client's node does not have all keys itself. */
  @Test
  @Timeout(300)
  void largeWorkAcrossSlots_isOneTransaction() throws Exception {
    int elements = 30_000;
    int keys = 10_000;
    try (TestCluster cluster = TestCluster.start(5, SETTINGS);
        RawClient client = new RawClient(cluster.node(0).port(), 4 * TIMEOUT_MILLIS)) {
      FaultyCluster.awaitReachable(cluster, 5);
      List<String> add = new ArrayList<>(List.of("SADD", "first"));
      IntStream.range(0, elements).forEach(i -> add.add(Integer.toString(i)));
      assertEquals(":" + elements, client.ask(add.toArray(String[]::new)));
      assertEquals("+OK", client.ask("RENAME", "first", "second"));
      assertEquals(elements, RawClient.elements(client.call("SUNION", "first", "second")).size());
      assertEquals(":0", client.ask("EXISTS", "first"));

      client.send("MULTI");
      for (int i = 0; i < keys; i++) {
        client.send("SET", "weight:" + i, Integer.toString(-i));
        client.send("RPUSH", "ids", Integer.toString(i));
      }
      client.send("EXEC");
      for (int i = 0; i <= 2 * keys; i++) {
        client.read();
      }
      String replies = client.read();
      assertTrue(
          replies.endsWith("+OK\r\n:" + keys + "\r\n"), replies.lines().findFirst().orElseThrow());
      assertEquals(
          "*1 $5 -9999", client.ask("SORT ids BY weight:* GET weight:* LIMIT 0 1".split(" ")));
    }
  }

  @Test
  void waitCountsTheOwnersThatHaveAllWrites_andEndsWhenTheLastIsBack() throws Exception {
    try (TestCluster cluster = TestCluster.start(3, SETTINGS);
        RawClient client = new RawClient(cluster.node(0).port(), TIMEOUT_MILLIS)) {
      FaultyCluster.awaitReachable(cluster, 3);
      client.call("MSET", "{w}a", "1", "{w}b", "2");
      assertEquals(":2\r\n", client.call("WAIT", "2", "0"));
      cluster.node(2).kill();
      for (int i = 0; i < 500; i++) {
        assertEquals("+OK\r\n", client.call("SET", "w" + i, "v"));
      }
      assertEquals("*2\r\n:1\r\n:1\r\n", client.call("WAITAOF", "1", "1", "0"));
      assertEquals(":1\r\n", client.call("WAIT", "2", "50"));

      client.send("WAITAOF", "1", "2", "0");
      cluster.node(2).start().awaitServing();
      assertEquals("*2\r\n:1\r\n:2\r\n", client.read());

      cluster.node(0).kill();
      cluster.node(1).kill();
      try (RawClient last = new RawClient(cluster.node(2).port(), TIMEOUT_MILLIS)) {
        for (int i = 0; i < 500; i++) {
          assertEquals("v", RawClient.text(last.call("GET", "w" + i, "R", "1")));
        }
      }
    }
  }
}
