package io.cartwheel.conformance.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Clients of two healthy nodes use transactional keys, while the third node is killed or paused
 * again and again. They must see no error and no duplicate. The keys are many, so that the third
 * node coordinates some.
 */
@Tag("long")
@Tag("apps")
@Timeout(1_800)
class TransactionalFailoverTest {
  private static final int FAULTS = Integer.getInteger("cartwheel.faults", Tier.size(2, 2, 20));
  private static final int KEYS = 8;
  private static final int TIMEOUT_MILLIS = 30_000;

  private interface Step {
    void run(int key) throws IOException;
  }

  private record Client(AtomicInteger steps, Future<?> end) {}

  @TempDir Path directory;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Client> clients = new ArrayList<>();
  private final List<AutoCloseable> connections = new ArrayList<>();
  private final Set<String> numbers = ConcurrentHashMap.newKeySet();
  private final Set<String> popped = ConcurrentHashMap.newKeySet();
  private final Set<Integer> locked = ConcurrentHashMap.newKeySet();
  private final AtomicLong longestNanos = new AtomicLong();
  private volatile boolean isOver;

  @AfterEach
  void disconnect() throws Exception {
    isOver = true;
    threads.shutdown();
    for (AutoCloseable connection : connections) {
      connection.close();
    }
  }

  @Test
  void singleKillsAndPauses_causeNoErrorAndNoDuplicate() throws Exception {
    try (TestCluster cluster = TestCluster.start(3).atLevel("transactional");
        Application bullMq =
            new Application(
                "node/bullmq-steady.js",
                cluster.node(0).port(),
                Map.of("NODE_PORTS", cluster.node(0).port() + "," + cluster.node(1).port()),
                directory)) {
      for (TestNode healthy : cluster.nodes().subList(0, 2)) {
        RawClient raw = healthy.connect(TIMEOUT_MILLIS);
        RedissonClient redisson = redisson(healthy);
        connections.add(raw);
        connections.add(redisson::shutdown);
        repeat(key -> countPushAndPop(raw, key));
        repeat(key -> holdLock(redisson, key));
      }
      for (int fault = 0; fault < FAULTS; fault++) {
        awaitProgress(bullMq);
        inflict(cluster.node(2), fault % 2 == 0, bullMq);
        FaultyCluster.awaitReachable(cluster, 3);
      }
      awaitProgress(bullMq);
      isOver = true;
      for (Client client : clients) {
        client.end.get();
      }
      bullMq.awaitSuccess();
      assertEquals(numbers, popped);
      long total =
          IntStream.range(0, KEYS)
              .mapToLong(key ->
                  Long.parseLong(cluster.node(2).ask("INCRBY", "id:" + key, "0").substring(1)))
              .sum();
      assertEquals(numbers.size(), total, "the counters have gaps");
      System.out.println(FAULTS + " faults, " + total + " numbers and pops, " + bullMq.output());
    }
  }

  private void inflict(TestNode victim, boolean kills, Application bullMq) throws Exception {
    longestNanos.set(0);
    if (kills) {
      victim.kill();
    } else {
      victim.pause();
    }
    awaitProgress(bullMq);
    System.out.printf(
        "longest command after a %s: %d ms%n",
        kills ? "kill" : "pause", TimeUnit.NANOSECONDS.toMillis(longestNanos.get()));
    if (kills) {
      victim.start().awaitServing();
    } else {
      victim.resume();
    }
  }

  private static RedissonClient redisson(TestNode node) {
    Config config = new Config().setNettyThreads(2);
    config
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + node.port())
        .setConnectionMinimumIdleSize(1)
        .setRetryAttempts(0)
        .setTimeout(TIMEOUT_MILLIS);
    return Redisson.create(config);
  }

  private void countPushAndPop(RawClient client, int key) throws IOException {
    String number = key + "/" + call(client, "INCR", "id:" + key);
    assertTrue(numbers.add(number), number + " is handed out twice");
    call(client, "RPUSH", "queue:" + key, number);
    String item = call(client, "LPOP", "queue:" + key);
    assertTrue(item != null && popped.add(item), "a pop has returned " + item);
  }

  private String call(RawClient client, String... words) throws IOException {
    long begunNanos = System.nanoTime();
    String reply = client.call(words);
    longestNanos.accumulateAndGet(System.nanoTime() - begunNanos, Math::max);
    assertFalse(reply.startsWith("-"), reply);
    return RawClient.text(reply);
  }

  private void holdLock(RedissonClient redisson, int key) {
    RLock lock = redisson.getLock("lock:" + key);
    lock.lock();
    try {
      assertTrue(locked.add(key), lock.getName() + " has two holders");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
      locked.remove(key);
    } finally {
      lock.unlock();
    }
  }

  /** All clients move from key to key together, so that they contend. */
  private void repeat(Step step) {
    AtomicInteger steps = new AtomicInteger();
    clients.add(
        new Client(
            steps,
            threads.submit(() -> {
              while (!isOver) {
                step.run(numbers.size() / 4 % KEYS);
                steps.incrementAndGet();
              }
              return null;
            })));
  }

  private void awaitProgress(Application bullMq) throws Exception {
    File worked = directory.resolve("worked.txt").toFile();
    long workedBefore = worked.length();
    int[] before = clients.stream().mapToInt(client -> client.steps.get()).toArray();
    for (int i = 0; i < before.length; i++) {
      Client client = clients.get(i);
      int wanted = before[i] + 2 * KEYS;
      Await.quietly(
          "a client goes on", 120_000, () -> client.end.isDone() || client.steps.get() >= wanted);
      if (client.end.isDone()) {
        client.end.get();
      }
    }
    Await.quietly(
        "jobs are worked " + bullMq.output(), 120_000, () -> worked.length() > workedBefore);
  }
}
