package io.cartwheel.cluster.replica.rows;

import static io.cartwheel.cluster.kit.OneShard.key;
import static io.cartwheel.cluster.kit.OneShard.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.replica.rows.cache.RowCaches;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** What other threads than the shard's loop see of its rows. */
class LocalReadTest {
  private static final long CACHE_BYTES = 1 << 20;

  /** Longer than the disk takes. */
  private static final int SYNC_MILLIS = 10;

  private final OneShard shard = new OneShard(1, Unbounded.rowLimits(4, CACHE_BYTES));
  private final List<String> seen = new ArrayList<>();

  @Test
  void stagedRow_isNotSeenBeforeItIsCommitted() {
    write("k", "1");
    shard.time.settle();
    shard.loop.execute(() -> {
      write("k", "2");
      shard.loop.atTurnEnd(Phase.SEND, () -> look("staged", "k"));
      shard.loop.atTurnEnd(Phase.RELEASE, () -> look("committed", "k"));
    });
    shard.time.settle();

    assertEquals(List.of("staged null", "committed 2", "stored 2"), seen.subList(1, 4));
  }

  @Test
  void rowThatMustBeOnTheDisk_isNotSeenBeforeItIsThere() {
    write("old", "1");
    shard.time.settle();
    seen.clear();
    shard.loop.execute(() -> {
      write("always:k", "2");
      shard.loop.atTurnEnd(Phase.FLUSH, () -> look("committed", "always:k"));
      shard.loop.atTurnEnd(Phase.FLUSH, () -> look("older", "old"));
    });
    shard.time.advanceMillis(SYNC_MILLIS);

    assertEquals(List.of("committed null", "older 1", "stored 2"), seen);
    assertEquals("2", text(shard.rows.lookup().tryLocalRead(key("always:k"))));
  }

  private void write(String name, String value) {
    Durability durability = name.startsWith("always:") ? Durability.SYNCED : Durability.BUFFERED;
    Runnable update =
        () ->
            shard.rows.update(
                List.of(key(name)),
                before -> List.of(shard.overwritten(before.get(0), value)),
                durability,
                () -> look("stored", name));
    if (shard.loop.inLoop()) {
      update.run();
    } else {
      shard.loop.execute(update);
    }
  }

  private void look(String when, String name) {
    StoredRow row = shard.rows.lookup().tryLocalRead(key(name));
    seen.add(when + " " + (row == null ? null : text(row)));
  }

  /** Real threads: a row is seen whole or not at all, and never older than before. */
  @Test
  void rowsThatChange_areSeenWhole() throws Exception {
    int keys = 50;
    int changes = 300_000;
    RowCache cache = RowCaches.ofOnlyShard(40_000, 0);
    List<byte[][]> versions = new ArrayList<>();
    for (int k = 0; k < keys; k++) {
      byte[][] ofKey = new byte[64][];
      for (int v = 0; v < ofKey.length; v++) {
        String value = ("" + (char) ('0' + v)).repeat(1 + (k * 31 + v * 17) % 200);
        ofKey[v] = RowCodec.encode(shard.overwritten(StoredRow.ABSENT, k + ":" + value));
      }
      versions.add(ofKey);
    }
    ExecutorService readers = Executors.newFixedThreadPool(2);
    try {
      List<Future<Integer>> found = new ArrayList<>();
      boolean[] ended = new boolean[1];
      for (int r = 0; r < 2; r++) {
        int seed = r;
        found.add(readers.submit(() -> readAll(cache, keys, seed, ended)));
      }
      SplittableRandom random = new SplittableRandom(7);
      for (int i = 0; i < changes; i++) {
        int k = random.nextInt(keys);
        byte[] row = versions.get(k)[random.nextInt(64)];
        cache.put(key("k" + k), i, row, 0, row.length);
      }
      synchronized (ended) {
        ended[0] = true;
      }
      for (Future<Integer> each : found) {
        assertTrue(each.get(30, TimeUnit.SECONDS) > 0, "nothing was seen");
      }
    } finally {
      readers.shutdownNow();
    }
  }

  /** Each value is the key's number and then one character, again and again. */
  private static int readAll(RowCache cache, int keys, int seed, boolean[] ended) {
    SplittableRandom random = new SplittableRandom(seed);
    int found = 0;
    while (true) {
      for (int i = 0; i < 1_000; i++) {
        int k = random.nextInt(keys);
        Key key = key("k" + k);
        StoredRow row = cache.tryLocalRead(key, Long.MAX_VALUE);
        if (row != null) {
          String value = text(row);
          String[] parts = value.split(":", 2);
          assertEquals(k, Integer.parseInt(parts[0]), value);
          assertEquals(1, parts[1].chars().distinct().count(), value);
          found++;
        }
      }
      synchronized (ended) {
        if (ended[0]) {
          return found;
        }
      }
    }
  }

  @Test
  void rowThatIsNotThere_isNotSeen() {
    assertNull(RowCaches.ofOnlyShard(0, 0).tryLocalRead(key("k"), Long.MAX_VALUE));
    assertNull(RowCaches.ofOnlyShard(CACHE_BYTES, 0).tryLocalRead(key("k"), Long.MAX_VALUE));
  }
}
