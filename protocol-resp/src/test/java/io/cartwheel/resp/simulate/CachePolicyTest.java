package io.cartwheel.resp.simulate;

import static io.cartwheel.resp.simulate.CacheFixture.PREFIX;
import static io.cartwheel.resp.simulate.CacheFixture.keys;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.Tier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which keys a cache keeps, as clients at all nodes see it, under virtual time. */
@Tag("slow")
class CachePolicyTest {
  private static final int LIMIT = 200_000;

  /** With its name and its overhead, a string counts about 1,000 bytes. */
  private static final int VALUE_BYTES = 920;

  @TempDir Path directory;
  private Simulation simulation;
  private CacheFixture cache;

  private void start(int nodes, long limitBytes) {
    simulation =
        Simulation.start(new Setup(Tier.firstSeed(1), nodes, 2, Set.of(), true), directory);
    cache = new CacheFixture(simulation, limitBytes);
  }

  @AfterEach
  void close() {
    simulation.nodes.forEach(SimulatedNode::close);
  }

  private void assertStayedNear(long limitBytes) {
    assertTrue(
        cache.sizes.getCount() > 0
            && cache.sizes.getMin() >= 0.85 * limitBytes
            && cache.sizes.getMax() <= 1.25 * limitBytes,
        cache.sizes::toString);
  }

  private static List<String> elements(int count, int bytes) {
    return IntStream.range(0, count).mapToObj(i -> i + "e".repeat(bytes)).toList();
  }

  @Test
  void largeHashes_besideASetOfSmallMembers_areEvictedOneByOne() {
    start(3, 10 * LIMIT);
    cache.run(List.of(new Call("SADD", PREFIX + "ids", elements(1_500, 0))));
    for (String page : keys("page", 0, 50)) {
      cache.run(
          List.of(
              new Call("HSET", page, "html", "h".repeat(95_000)),
              new Call("SISMEMBER", PREFIX + "ids", 1)));
    }

    assertStayedNear(10 * LIMIT);
    assertEquals(List.of("1500"), simulation.query("SCARD", PREFIX + "ids").texts());
  }

  @Test
  void keysThatAreReadOften_stay_whileAllOthersAreReadOnce() {
    start(3, LIMIT);
    List<String> hot = keys("hot", 0, 10);
    cache.set(hot, 10);
    for (int from = 0; from < 800; from += 10) {
      cache.set(keys("once", from, from + 10), VALUE_BYTES);
      cache.read(keys("once", from, from + 10));
      assertEquals(List.of(), cache.read(hot));
    }
    assertStayedNear(LIMIT);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keysThatWereRead_outlastAScanOfFourTimesTheLimit(boolean ofHashes) {
    start(3, LIMIT);
    List<String> used = keys("used", 0, 100);
    cache.set(used, VALUE_BYTES);
    cache.read(used);
    for (int from = 0; from < 800; from += 10) {
      List<Call> calls = new ArrayList<>();
      for (String key : keys("crawled", from, from + 10)) {
        String value = "v".repeat(VALUE_BYTES);
        calls.add(new Call(ofHashes ? "HGETALL" : "GET", key));
        calls.add(ofHashes ? new Call("HSET", key, "f", value) : new Call("SET", key, value));
        calls.add(new Call("EXPIRE", key, 600));
      }
      cache.run(calls);
    }

    assertEquals(List.of(), cache.read(used));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hash", "transaction", "absent"})
  @Tag("long")
  @Tag("simulation")
  void writesThatCreateAKey_areNoUse_alsoThroughANodeWithoutACopy(String kind) {
    start(5, LIMIT / 2);
    List<String> used = keys("used", 0, 40);
    cache.set(used, VALUE_BYTES);
    cache.read(used);
    String value = "v".repeat(VALUE_BYTES);
    for (int from = 0; from < 1_200; from += 10) {
      List<Call> calls = new ArrayList<>();
      for (String key : keys("crawled", from, from + 10)) {
        calls.addAll(
            switch (kind) {
              case "hash" -> List.of(new Call("HSET", key, "f", value));
              case "absent" -> List.of(new Call("SET", key, value, "NX"));
              default ->
                  Call.transaction(
                      List.of(new Call("SET", key, value), new Call("EXPIRE", key, 600)));
            });
      }
      cache.run(calls);
    }

    assertEquals(List.of(), cache.read(used));
  }

  @ParameterizedTest
  @ValueSource(strings = {"GETEX %s EX 600", "SET %s 1", "HINCRBY %s f 1", "SETNX %s 1"})
  void keysInConstantUseByWrites_outlastAScanDuringAPause(String command) {
    start(3, LIMIT / 2);
    List<String> hot = keys("hot", 0, 10);
    if (command.startsWith("GETEX")) {
      cache.set(hot, 1);
    }
    for (int turn = 0; turn < 10; turn++) {
      cache.run(
          hot.stream().map(key -> new Call(List.of(command.formatted(key).split(" ")))).toList());
      simulation.time.advanceMillis(200);
    }
    for (int from = 0; from < 140; from += 4) {
      cache.set(keys("crawled", from, from + 4), VALUE_BYTES);
    }

    assertEquals(List.of("10"), simulation.query("EXISTS", hot).texts());
  }

  @Test
  void keysThatAreFirstReadLate_getALongerProbation() {
    start(3, LIMIT);
    cache.set(keys("former", 0, 190), VALUE_BYTES);
    cache.read(keys("former", 0, 190));
    int lateMisses = 0;
    for (int from = 0; from < 800; from += 10) {
      cache.set(keys("new", from, from + 10), VALUE_BYTES);
      int misses = cache.read(keys("new", from - 80, from - 70)).size();
      lateMisses += from >= 500 ? misses : 0;
    }

    assertTrue(lateMisses <= 15, lateMisses + " of 300");
  }

  /** Each turn adds a tenth of the limit, which is dead two turns later. */
  private static List<Call> shortLived(String kind, int turn) {
    List<Call> calls = new ArrayList<>();
    String value = "v".repeat(LIMIT / 50);
    for (String key : keys("brief" + turn + ":", 0, 5)) {
      switch (kind) {
        case "strings" -> calls.add(new Call("SET", key, value, "PX", 150));
        case "hashes" -> {
          calls.add(new Call("HSET", key, "f", value));
          calls.add(new Call("PEXPIRE", key, 150));
        }
        case "fields" -> {
          calls.add(new Call("HSET", PREFIX + "hash", key, value));
          calls.add(new Call("HPEXPIRE", PREFIX + "hash", 150, "FIELDS", 1, key));
        }
        default -> throw new IllegalArgumentException(kind);
      }
    }
    return calls;
  }

  @ParameterizedTest
  @ValueSource(strings = {"strings", "hashes", "fields"})
  void expiredData_pushesNoLiveKeyOut(String kind) {
    start(3, LIMIT);
    List<String> lasting = keys("lasting", 0, 100);
    cache.set(lasting, VALUE_BYTES);
    for (int turn = 0; turn < 30; turn++) {
      cache.run(shortLived(kind, turn));
      simulation.time.advanceMillis(100);
    }

    assertEquals(0, cache.evicted());
    assertEquals(List.of(), cache.read(lasting));
    simulation.time.advanceMillis(15_000);
    assertEquals(size(0), size(1));
    assertEquals(100_000, (double) size(0), 1_000, "what has been removed is not subtracted twice");
  }

  private long size(int node) {
    return CacheFixture.size(simulation.nodes.get(node));
  }

  @Test
  void deletedList_pushesNoLiveKeyOut() {
    start(3, LIMIT);
    List<String> lasting = keys("lasting", 0, 100);
    cache.set(lasting, VALUE_BYTES);
    for (int turn = 0; turn < 8; turn++) {
      cache.run(
          List.of(
              new Call("DEL", PREFIX + "list"),
              new Call("RPUSH", PREFIX + "list", elements(600, 40))));
    }

    assertEquals(0, cache.evicted());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5})
  @Tag("long")
  @Tag("simulation")
  void fullCacheOfMixedKeys_staysNearItsLimit(int nodes) {
    int limit = 2 * LIMIT;
    start(nodes, limit);
    for (int turn = 0; turn < 400; turn++) {
      List<Call> calls = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        int number = simulation.random.nextInt(1 + simulation.random.nextInt(400));
        int bytes = (limit / 21) >> (number % 7);
        String key = PREFIX + number;
        calls.add(new Call("EXISTS", key));
        calls.add(
            switch (number % 3) {
              case 0 -> new Call("SET", key, "v".repeat(bytes));
              case 1 -> new Call("HSET", key, "f", "v".repeat(bytes));
              default -> new Call("SADD", key, elements(1 + bytes / 100, 10));
            });
        calls.add(new Call("TYPE", PREFIX + simulation.random.nextInt(100)));
      }
      cache.run(calls);
    }

    assertStayedNear(limit);
  }
}
