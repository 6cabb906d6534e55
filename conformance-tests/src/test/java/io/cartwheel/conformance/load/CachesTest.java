package io.cartwheel.conformance.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Cache keyspaces as clients see them. */
@Timeout(600)
@Tag("long")
@Tag("load")
class CachesTest {
  private static final int LIMIT = 2 << 20;
  private static final String VALUE = "v".repeat(1_000);
  private static final int PIPELINE = 50;
  private static final int PATIENCE_MILLIS = 60_000;
  private static final int ZIPF_KEYS = 20_000;
  private static final int ZIPF_READS = 40_000;

  private static TestCluster cluster;

  @BeforeAll
  static void start() {
    String[] settings =
        Stream.concat(
                Stream.of(KillTest.PATIENT),
                Stream.of(
                    "cartwheel.cluster.partitions=32",
                    "cartwheel.keyspaces.zipf.max-size=2MB",
                    "cartwheel.keyspaces.types.max-size=2MB"))
            .toArray(String[]::new);
    cluster = TestCluster.start(3, settings);
    FaultyCluster.awaitReachable(cluster, 3);
    for (TestNode node : cluster.nodes()) {
      Await.until(
          "the limits apply", PATIENCE_MILLIS, () -> info(node, "eviction_zipf_limit") == LIMIT);
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static long info(TestNode node, String field) {
    return field(node.ask("INFO", "everything"), field);
  }

  private static long field(String info, String name) {
    Matcher found = Pattern.compile("\\b" + name + ":(\\d+)").matcher(info);
    return found.find() ? Long.parseLong(found.group(1)) : -1;
  }

  private static void setAll(RawClient client, List<String> keys) throws IOException {
    for (String key : keys) {
      client.send("SET", key, VALUE);
    }
    for (String key : keys) {
      assertEquals("+OK\r\n", client.read(), key);
    }
  }

  @Test
  void keysOfAllTypes_areEvictedWithEventsAndInvalidations_unlessTheyAreRead() throws IOException {
    TestNode node = cluster.node(0);
    List<String> writes =
        List.of(
            "SET %s v", "HSET %s f v", "SADD %s m", "ZADD %s 1 m", "RPUSH %s e", "XADD %s * f v");
    try (RawClient client = node.connect(PATIENCE_MILLIS);
        RawClient events = cluster.node(1).connect(PATIENCE_MILLIS);
        RawClient tracker = cluster.node(2).connect(PATIENCE_MILLIS)) {
      assertEquals("+OK", client.ask("SELECT", "1"));
      for (int i = 0; i < writes.size(); i++) {
        for (String prefix : List.of("types:cold", "types:hot", "durable")) {
          assertFalse(client.ask(writes.get(i).formatted(prefix + i).split(" ")).startsWith("-"));
        }
      }
      assertEquals("+OK", events.ask("CONFIG", "SET", "notify-keyspace-events", "Keg"));
      events.ask("PSUBSCRIBE", "__keyspace@1__:types:cold*");
      // By prefix, because a read is a use, which keeps the key through the scan below.
      for (String command :
          List.of("HELLO 3", "SELECT 1", "CLIENT TRACKING on BCAST PREFIX types:cold0")) {
        tracker.ask(command.split(" "));
      }

      for (int from = 0; from < 10 * LIMIT / VALUE.length(); from += PIPELINE) {
        setAll(client, IntStream.range(from, from + PIPELINE).mapToObj(i -> "types:" + i).toList());
        assertEquals("$1 v", client.ask("GET", "types:hot0"));
        assertEquals("$1 v", client.ask("HGET", "types:hot1", "f"));
        assertEquals(
            ":1", client.ask("EVAL", "return redis.call('SCARD', KEYS[1])", "1", "types:hot2"));
        long size = field(client.ask("INFO", "everything"), "eviction_types_size");
        assertTrue(size > 0 && size <= 1.25 * LIMIT, "size " + size);
      }

      for (int i = 0; i < writes.size(); i++) {
        assertEquals(":0", client.ask("EXISTS", "types:cold" + i));
        assertEquals(":1", client.ask("EXISTS", "durable" + i));
        assertTrue(events.read().endsWith("evicted\r\n"));
      }
      assertTrue(RawClient.shown(tracker.read()).matches(">2 .*invalidate.*types:cold0"));
      assertTrue(info(node, "evicted_keys") > 0);
      assertEquals(writes.size(), info(node, "eviction_types_misses"));
    }
  }

  @Test
  void hitRateOfAZipfLoad_isWithinFivePointsOfRedis(@TempDir Path directory) throws IOException {
    try (RealRedis redis = RealRedis.start(directory, "--maxmemory-policy", "allkeys-lru");
        RawClient theirs = new RawClient(redis.port());
        RawClient ours = cluster.node(1).connect(PATIENCE_MILLIS)) {
      double ourRate = hitRate(ours, 0);
      int keys = Integer.parseInt(ours.ask("DBSIZE").substring(1));
      for (int i = 0; i < keys; i++) {
        setAll(theirs, List.of("fill" + i));
      }
      theirs.ask("CONFIG", "SET", "maxmemory", "" + field(theirs.ask("INFO"), "used_memory"));
      theirs.ask("FLUSHALL");
      // The LRU clock of Redis counts seconds, so at full speed it would evict at random.
      double theirRate = hitRate(theirs, 25);
      int theirKeys = Integer.parseInt(theirs.ask("DBSIZE").substring(1));

      String figures =
          "hit rate %.3f with %d keys; Redis %.3f with %d"
              .formatted(ourRate, keys, theirRate, theirKeys);
      System.out.println(figures);
      assertEquals(keys, theirKeys, 0.1 * keys, figures);
      assertTrue(ourRate >= theirRate - 0.05, figures);
    }
  }

  /** Reads keys, and sets the missing ones. The first half of the reads warms the cache. */
  private static double hitRate(RawClient client, long pauseMillis) throws IOException {
    double[] cumulative =
        IntStream.rangeClosed(1, ZIPF_KEYS).mapToDouble(rank -> Math.pow(rank, -0.99)).toArray();
    Arrays.parallelPrefix(cumulative, Double::sum);
    SplittableRandom random = new SplittableRandom(1);
    int hits = 0;
    for (int reads = 0; reads < ZIPF_READS; reads += PIPELINE) {
      List<String> keys =
          random
              .doubles(PIPELINE, 0, cumulative[ZIPF_KEYS - 1])
              .mapToObj(drawn -> "zipf" + Arrays.binarySearch(cumulative, drawn))
              .toList();
      for (String key : keys) {
        client.send("GET", key);
      }
      List<String> missing = new ArrayList<>();
      for (String key : keys) {
        if (!client.read().contains(VALUE)) {
          missing.add(key);
        }
      }
      setAll(client, missing);
      hits += reads < ZIPF_READS / 2 ? 0 : PIPELINE - missing.size();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
    }
    return 2.0 * hits / ZIPF_READS;
  }
}
