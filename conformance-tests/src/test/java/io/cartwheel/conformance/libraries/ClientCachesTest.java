package io.cartwheel.conformance.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.clients.Driver;
import io.cartwheel.conformance.clients.Library;
import io.cartwheel.conformance.clients.Target;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Client-side caching with real nodes: the libraries' own caches, and the size of the tables. */
@Tag("long")
@Tag("compatibility")
@Timeout(300)
class ClientCachesTest {
  private static final int PATIENCE_MILLIS = 60_000;
  private static final List<String> KEYS = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();
  private static final int WRITES_PER_PHASE = 1_000;

  private final AtomicLong writes = new AtomicLong();

  @Test
  void onceWritesStop_noCacheKeepsAnOldValue_alsoAfterAKill() throws IOException {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (TestCluster cluster = TestCluster.start(3);
        Driver jedis = connect(Library.JEDIS, cluster.node(0));
        Driver nodeRedis = connect(Library.NODE_REDIS, cluster.node(1))) {
      // Writes around a kill can be concurrent, and the libraries expect one value from a GET.
      assertEquals(
          "+OK", cluster.node(0).ask("RING", "KEYSPACE", "SET", "default", "CONFLICTS", "newest"));
      List<Driver> caches = List.of(jedis, nodeRedis);
      TestNode victim = cluster.node(2);
      for (Runnable fault :
          List.<Runnable>of(() -> {}, victim::kill, () -> victim.start().awaitServing())) {
        AtomicBoolean isOver = new AtomicBoolean();
        List<CompletableFuture<Void>> writers =
            cluster.nodes().stream()
                .map(node -> CompletableFuture.runAsync(() -> write(node, isOver), threads))
                .toList();

        readWhileWritten(caches);
        fault.run();
        readWhileWritten(caches);
        isOver.set(true);
        writers.forEach(CompletableFuture::join);

        awaitCurrentAndCached(jedis, cluster.node(0));
        awaitCurrentAndCached(nodeRedis, cluster.node(1));
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static Driver connect(Library library, TestNode node) {
    return library.connect(new Target("127.0.0.1", node.port(), false, 3, "cache"));
  }

  /** Writes in every way, and connects again after a kill. */
  private void write(TestNode node, AtomicBoolean isOver) {
    SplittableRandom random = new SplittableRandom(node.port());
    while (!isOver.get()) {
      try (RawClient client = node.connect(PATIENCE_MILLIS)) {
        while (!isOver.get()) {
          String key = KEYS.get(random.nextInt(KEYS.size()));
          String other = KEYS.get(random.nextInt(KEYS.size()));
          String value = Long.toString(writes.incrementAndGet());
          switch (random.nextInt(5)) {
            case 0 -> client.call("SET", key, value);
            case 1 -> client.call("MSET", key, value, other, value);
            case 2 -> client.call("EVAL", "redis.call('SET', ARGV[1], ARGV[2])", "0", key, value);
            case 3 -> client.call("TXN", "SET", key, value, "DEL", other);
            default -> client.call("INCR", key);
          }
        }
      } catch (IOException down) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      }
    }
  }

  private void readWhileWritten(List<Driver> caches) {
    for (long end = writes.get() + WRITES_PER_PHASE; writes.get() < end; ) {
      caches.forEach(cache -> KEYS.forEach(cache::getCached));
    }
  }

  /** A stale entry would stay for good, since nobody writes any more. */
  private static void awaitCurrentAndCached(Driver cache, TestNode node) throws IOException {
    try (RawClient plain = node.connect(PATIENCE_MILLIS)) {
      Await.until(
          "the cache answers every key with its stored value",
          PATIENCE_MILLIS,
          () -> {
            String before = getCalls(plain);
            List<String> cached = KEYS.stream().map(cache::getCached).toList();
            boolean isFromCache = before.equals(getCalls(plain));
            List<String> stored =
                RawClient.elements(plain.call(words("MGET", KEYS))).stream()
                    .map(value -> value.startsWith("$-1") ? null : RawClient.text(value))
                    .toList();
            return isFromCache && cached.equals(stored);
          });
    }
  }

  private static String getCalls(RawClient client) throws IOException {
    return client.call("INFO", "commandstats").replaceAll("(?s).*cmdstat_get:(calls=\\d+).*", "$1");
  }

  private static int invalidationsWhileReading(RawClient reader, List<List<String>> pages)
      throws IOException {
    int pushes = 0;
    for (List<String> page : pages) {
      pushes += pushesBefore(":1000", reader, words("EXISTS", page));
    }
    return pushes + pushesBefore("+PONG", reader, "PING");
  }

  private static int pushesBefore(String reply, RawClient client, String... command)
      throws IOException {
    int pushes = 0;
    String frame = client.call(command);
    for (; frame.startsWith(">"); frame = client.read()) {
      pushes++;
    }
    assertEquals(reply, RawClient.shown(frame));
    return pushes;
  }

  private static String[] words(String command, List<String> arguments) {
    return Stream.concat(Stream.of(command), arguments.stream()).toArray(String[]::new);
  }

  @Test
  void nodesWith512Megabytes_track200000KeysThatExpire_andFurtherReaders() throws IOException {
    try (TestCluster cluster = TestCluster.prepare(3)) {
      cluster.nodes().forEach(node -> node.withJvmOption("-Xmx512m").start());
      cluster.nodes().forEach(TestNode::awaitServing);
      List<List<String>> pages = new ArrayList<>();
      for (int page = 0; page < 200; page++) {
        String tag = "product:{" + (1_000 + page) + "}:";
        pages.add(IntStream.range(1_000, 2_000).mapToObj(i -> tag + i).toList());
      }
      try (RawClient writer = cluster.node(1).connect(PATIENCE_MILLIS);
          RawClient first = cluster.node(0).connect(PATIENCE_MILLIS);
          RawClient second = cluster.node(0).connect(PATIENCE_MILLIS)) {
        for (List<String> page : pages) {
          List<String> arguments = new ArrayList<>(List.of("1000"));
          page.forEach(key -> arguments.addAll(List.of(key, "v")));
          arguments.addAll(List.of("EX", "3600"));
          assertEquals(":1", writer.ask(words("MSETEX", arguments)));
        }

        for (RawClient reader : List.of(first, second)) {
          reader.call("HELLO", "3");
          reader.call("CLIENT", "TRACKING", "ON");
          // A key is also invalidated if an owner is slow to confirm it; a full table never
          // settles.
          Await.until(
              "all keys are read without an invalidation",
              2 * PATIENCE_MILLIS,
              () -> invalidationsWhileReading(reader, pages) == 0);
        }

        String info = cluster.node(0).ask("INFO", "stats");
        assertTrue(info.contains("tracking_total_keys:200000"), info);
        assertTrue(info.contains("tracking_total_items:400000"), info);
        writer.call("SET", pages.get(0).get(0), "new");
        assertTrue(RawClient.shown(first.read()).endsWith(pages.get(0).get(0)));
      }
    }
  }
}
