package io.cartwheel.cluster.replica.rows;

import static io.cartwheel.cluster.kit.OneShard.key;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.Unbounded;
import io.cartwheel.cluster.replica.rows.cache.RowCache;
import io.cartwheel.cluster.version.DotAllocator;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica answers read-checks from its cache, which must hold an ordinary working set. */
class CachedWorkingSetTest {
  private static final int KEYS = 100_000;

  /** The default of {@code row-cache-size} with a heap of 512 MB. */
  private static final long CACHE_BYTES = (512L << 20) * 18 / 100;

  private static final RowLimits LIMITS = Unbounded.rowLimits(1, CACHE_BYTES);

  @Test
  void versionsOfHundredThousandCountersAndAsManyStrings_areAllCached() {
    OneShard shard = new OneShard(1);
    StoredRow counter =
        DotAllocator.counted(
            shard.overwritten(StoredRow.ABSENT, "1"), Reading.of(StoredRow.ABSENT.row(), false, 0));
    StoredRow string = shard.overwritten(StoredRow.ABSENT, "x".repeat(100), 1);
    RowCache cache = LIMITS.newCache(LIMITS.newLargeRowCache(1));
    List<byte[]> records = List.of(RowCodec.encode(counter), RowCodec.encode(string));

    for (int i = 0; i < 2 * KEYS; i++) {
      byte[] record = records.get(i % 2);
      cache.put(key("key:" + i), 1, record, 0, record.length);
    }

    assertEquals(
        0,
        IntStream.range(0, 2 * KEYS).filter(i -> cache.versions(key("key:" + i)) == null).count());
  }

  /**
   * These records are longer than the pack of a hash with three fields and 100 bytes. A few keys
   * find their bucket full; only their versions are cached.
   */
  @Test
  void hundredThousandValuesOf250Bytes_areCachedWhole() {
    RowCache cache = LIMITS.newCache(LIMITS.newLargeRowCache(1));
    byte[] record = RowCodec.encode(new OneShard(1).overwritten(StoredRow.ABSENT, "x".repeat(250)));

    for (int i = 0; i < 2 * KEYS; i++) {
      cache.put(key("session:" + i % KEYS), 1, record, 0, record.length);
    }

    assertTrue(KEYS - cache.size() <= KEYS / 10_000, cache.size() + " rows are cached");
  }
}
