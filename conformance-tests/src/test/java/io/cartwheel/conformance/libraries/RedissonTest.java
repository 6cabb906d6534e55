package io.cartwheel.conformance.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RDeque;
import org.redisson.api.RList;
import org.redisson.api.RLock;
import org.redisson.api.RMap;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RScoredSortedSet;
import org.redisson.api.RSet;
import org.redisson.api.RStream;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.api.stream.StreamAddArgs;
import org.redisson.api.stream.StreamCreateGroupArgs;
import org.redisson.api.stream.StreamMessageId;
import org.redisson.api.stream.StreamReadGroupArgs;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/**
 * Redisson's objects, most of whose methods are scripts. One client knows one node, the other the
 * cluster.
 */
@Tag("long")
@Tag("compatibility")
@ExtendWith(SharedCluster.class)
@Timeout(120)
class RedissonTest {
  private static final int TIMEOUT_MILLIS = 30_000;
  private static RedissonClient redis;
  private static RedissonClient other;

  private final String key = "redisson:" + UUID.randomUUID();

  @BeforeAll
  static void connect(TestCluster cluster) {
    Config single = config();
    single
        .useSingleServer()
        .setAddress("redis://127.0.0.1:" + cluster.node(0).port())
        .setConnectionMinimumIdleSize(1)
        .setConnectTimeout(TIMEOUT_MILLIS)
        .setSubscriptionTimeout(TIMEOUT_MILLIS)
        .setTimeout(TIMEOUT_MILLIS);
    redis = Redisson.create(single);
    Config all = config();
    all.useClusterServers()
        .addNodeAddress("redis://127.0.0.1:" + cluster.node(1).port())
        .setMasterConnectionMinimumIdleSize(1)
        .setSlaveConnectionMinimumIdleSize(1)
        .setConnectTimeout(TIMEOUT_MILLIS)
        .setSubscriptionTimeout(TIMEOUT_MILLIS)
        .setTimeout(TIMEOUT_MILLIS);
    other = Redisson.create(all);
  }

  private static Config config() {
    return new Config().setCodec(StringCodec.INSTANCE).setNettyThreads(2);
  }

  @AfterAll
  static void disconnect() {
    redis.shutdown(0, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    other.shutdown(0, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Test
  void map_answersWhatItHeldBefore() {
    RMap<String, String> map = redis.getMap(key);

    assertNull(map.put("a", "1"));
    assertEquals("1", other.getMap(key).put("a", "2"));
    assertEquals("2", map.putIfAbsent("a", "3"));
    assertTrue(map.replace("a", "2", "4"));
    assertEquals("45", map.merge("a", "5", String::concat));
    assertTrue(map.containsValue("45"));
    assertEquals("a", map.keySet().iterator().next());
    assertTrue(map.expire(Duration.ofHours(1)));
    assertEquals("45", map.remove("a"));
  }

  @Test
  void set_isComparedWithOthers() {
    RSet<String> set = redis.getSet(key);

    assertTrue(set.tryAdd("a", "b", "c"));
    assertFalse(set.tryAdd("c", "d"));
    assertTrue(set.containsAll(Set.of("a", "b")));
    assertTrue(set.retainAll(Set.of("b", "d")));
    assertEquals(Set.of("b"), other.getSet(key).readAll());
  }

  @Test
  void list_isChangedInTheMiddle() {
    RList<String> list = redis.getList(key);
    list.addAll(List.of("a", "b", "c"));

    assertEquals("b", list.set(1, "x"));
    list.add(1, "y");
    assertEquals(2, list.indexOf("x"));
    assertEquals("x", list.remove(2));
    assertEquals(List.of("a", "y", "c"), other.getList(key).readAll());
  }

  @Test
  void queueAndDeque_giveManyAtOnce() {
    RBlockingQueue<String> queue = redis.getBlockingQueue(key);
    RDeque<String> deque = other.getDeque(key);
    List<String> jobs = IntStream.range(0, 20).mapToObj(i -> "job" + i).toList();
    List<String> rest = new ArrayList<>();
    queue.addAll(jobs);

    assertEquals(jobs.subList(0, 12), queue.poll(12));
    assertEquals(List.of("job19", "job18"), deque.pollLast(2));
    queue.drainTo(rest);
    assertEquals(jobs.subList(12, 18), rest);
  }

  @Test
  void leaderboard_ranksAndPolls() {
    RScoredSortedSet<String> board = redis.getScoredSortedSet(key);
    board.addAll(Map.of("ada", 1.0, "bob", 2.0));

    assertEquals(2, board.addAndGetRank(3, "eve"));
    assertEquals(0, board.addScoreAndGetRevRank("ada", 2.5));
    assertEquals("bob", board.pollFirst());
    assertEquals("ada", other.getScoredSortedSet(key).pollLast());
  }

  @Test
  void stream_showsWhatIsPending() {
    RStream<String, String> stream = redis.getStream(key);
    stream.createGroup(StreamCreateGroupArgs.name("g").makeStream());
    StreamMessageId id = stream.add(StreamAddArgs.entry("f", "v"));
    stream.readGroup("g", "c", StreamReadGroupArgs.neverDelivered());

    assertEquals(
        Map.of(id, Map.of("f", "v")),
        stream.pendingRange("g", StreamMessageId.MIN, StreamMessageId.MAX, 10));
  }

  /** In cluster mode Redisson tells of a release on a shard channel, else on a plain one. */
  @ParameterizedTest
  @ValueSource(strings = {"PUBLISH", "SPUBLISH"})
  void lock_goesToWhoWaits_whenItIsReleased(String publish, TestCluster cluster) throws Exception {
    RLock lock = (publish.equals("PUBLISH") ? redis : other).getLock(key);
    assertTrue(lock.tryLock(0, 1, TimeUnit.HOURS));
    var waiting =
        CompletableFuture.runAsync(
            () -> lock.lock(1, TimeUnit.HOURS), task -> new Thread(task).start());
    try (RawClient client = new RawClient(cluster.node(2).port())) {
      // Redisson passes over a message that it does not know.
      String channel = "redisson_lock__channel:{" + key + "}";
      Await.until(
          "a thread waits", TIMEOUT_MILLIS, () -> client.ask(publish, channel, "9").equals(":1"));
    }

    lock.unlock();

    waiting.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertFalse(lock.tryLock());
  }

  /** Its scripts use keys that they do not declare. */
  @Test
  void readWriteLock_admitsReadersTogether() throws InterruptedException {
    RReadWriteLock lock = redis.getReadWriteLock(key);
    RReadWriteLock same = other.getReadWriteLock(key);

    assertTrue(lock.readLock().tryLock(0, 1, TimeUnit.HOURS));
    assertTrue(same.readLock().tryLock(0, 1, TimeUnit.HOURS));
    same.readLock().unlock();
    assertFalse(same.writeLock().tryLock());
    lock.readLock().unlock();
    assertTrue(same.writeLock().tryLock(0, 1, TimeUnit.HOURS));
  }

  @Test
  void atomicLong_isSetByOneOfMany() {
    var tries =
        IntStream.range(0, 10)
            .mapToObj(i ->
                (i % 2 == 0 ? redis : other)
                    .getAtomicLong(key)
                    .compareAndSetAsync(0, 7)
                    .toCompletableFuture())
            .toList();

    assertEquals(1, tries.stream().filter(CompletableFuture::join).count());
    assertEquals(7, redis.getAtomicLong(key).getAndDelete());
  }

  @Test
  void mapCache_forgetsEntryByEntry() {
    RMapCache<String, String> cache = redis.getMapCache(key);
    cache.put("brief", "1", 1, TimeUnit.MILLISECONDS);
    cache.put("long", "2", 1, TimeUnit.HOURS, 1, TimeUnit.HOURS);

    Await.until("it expires", TIMEOUT_MILLIS, () -> cache.get("brief") == null);
    assertEquals(Map.of("long", "2"), cache.readAllMap());
  }

  @Test
  void rateLimiter_countsForAllClients() {
    RRateLimiter limiter = redis.getRateLimiter(key);
    limiter.trySetRate(RateType.OVERALL, 3, Duration.ofHours(1));

    assertTrue(limiter.tryAcquire(2));
    assertFalse(other.getRateLimiter(key).tryAcquire(2));
    assertEquals(1, limiter.availablePermits());
  }
}
