package io.cartwheel.cluster.replica.expiry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TimingWheelTest {
  private static final NodeName SELF = new NodeName("a");
  private static final long FINEST_BUCKET_MILLIS = 64;

  private final OneShard shard = new OneShard(1);
  private TimingWheel wheel;

  @BeforeEach
  void start() {
    FakeRing ring = new FakeRing(SELF, FakeRing.table(1, List.of(SELF)), OneShard.KEYSPACES);
    wheel = new TimingWheel(shard.in(ring, (index, to, message) -> true), shard.disk, shard.rows);
    shard.rows.maintain(wheel);
    assertEquals(List.of(), drain());
  }

  @Test
  void entriesOfAnyDistance_comeOnce_neverEarly_andWithinABucket() {
    SplittableRandom random = new SplittableRandom(7);
    Set<Due> waiting = new HashSet<>();
    for (int bits = 1; bits <= 38; bits++) {
      for (int i = 0; i < 20; i++) {
        waiting.add(add("k" + waiting.size(), now() + random.nextLong(-1L << bits, 1L << bits)));
      }
      long untilMillis = now() + random.nextLong(1L << (bits / 2));
      advanceAndCheck(untilMillis, waiting);
    }
    while (!waiting.isEmpty()) {
      long nextMillis = waiting.stream().mapToLong(Due::atMillis).min().orElseThrow();
      advanceAndCheck(nextMillis + FINEST_BUCKET_MILLIS, waiting);
    }
    assertEquals(0, wheel.generationBytes());
  }

  private void advanceAndCheck(long untilMillis, Set<Due> waiting) {
    shard.time.advanceMillis(Math.max(0, untilMillis - now()));
    long lateMillis = now() - FINEST_BUCKET_MILLIS;
    for (Due entry : drain()) {
      assertTrue(entry.atMillis() <= now(), entry + " came early");
      assertTrue(waiting.remove(entry), entry + " came twice");
    }
    waiting.forEach(entry -> assertTrue(entry.atMillis() > lateMillis, entry + " is late"));
  }

  @Test
  void manyEntries_takeOneWrite_andNoneIsReadBeforeItsTime() {
    for (int i = 0; i < 1_000; i++) {
      add("k" + i, now() + 3_600_000);
    }
    add("never", Long.MAX_VALUE - 1);

    shard.time.advanceMillis(60_000);

    assertEquals(List.of(2), shard.engine.writes.stream().map(write -> write.size()).toList());
    assertFalse(wheel.isDue());
  }

  @Test
  void aStreamOfNearEntries_doesNotStarveAFarOne() {
    Due far = add("far", now() + 20_000);
    List<Due> came = new ArrayList<>();

    while (now() < far.atMillis() + 1_000) {
      add("near", now());
      shard.time.advanceMillis(2 * FINEST_BUCKET_MILLIS);
      came.addAll(poll());
    }

    assertTrue(came.contains(far));
  }

  @Test
  void aStalledEngine_losesNoEntry() {
    shard.engine.stalls = true;
    Due first = add("first", now() + 100);
    shard.time.advanceMillis(1_000);
    Due second = add("second", now() + 100);
    shard.time.advanceMillis(1_000);
    shard.engine.stalls = false;

    assertEquals(List.of(first, second), drain());
  }

  private long now() {
    return shard.time.wallMillis();
  }

  private Due add(String key, long atMillis) {
    Due entry = new Due(OneShard.key(key), atMillis);
    shard.loop.execute(() -> wheel.add(entry));
    shard.time.settle();
    return entry;
  }

  private List<Due> drain() {
    List<Due> all = new ArrayList<>();
    while (wheel.isDue()) {
      all.addAll(poll());
    }
    return all;
  }

  private List<Due> poll() {
    List<List<Due>> polled = new ArrayList<>();
    shard.loop.execute(() -> wheel.poll(polled::add));
    assertTrue(shard.time.runUntil(() -> !polled.isEmpty(), 1_000));
    return polled.get(0);
  }
}
