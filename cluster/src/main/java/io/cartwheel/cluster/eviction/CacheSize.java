package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Row;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/** How much live data of one cache this node holds. Safe for use by all threads. */
final class CacheSize {
  private final LongAdder keys = new LongAdder();
  private final LongAdder storedBytes = new LongAdder();

  /** One for each shard, so that writers do not share a lock. */
  private final ExpiringBytes[] expiring;

  CacheSize(int shards) {
    this.expiring = new ExpiringBytes[shards];
    Arrays.setAll(expiring, shard -> new ExpiringBytes());
  }

  /** A row of a shard changes. */
  void onChanged(int shard, EntryId id, Row before, Row after) {
    long bytesBefore = QueuedKey.bytesOf(id, before);
    long bytesAfter = QueuedKey.bytesOf(id, after);
    // In this order, another thread never takes an expired row for live while it is removed.
    storedBytes.add(bytesAfter - bytesBefore);
    expiring[shard].add(before, -bytesBefore);
    expiring[shard].add(after, bytesAfter);
    if (id instanceof Key) {
      keys.add(Long.signum(bytesAfter) - Long.signum(bytesBefore));
    }
  }

  void advanceTo(long nowMillis) {
    for (ExpiringBytes ofShard : expiring) {
      ofShard.advanceTo(nowMillis);
    }
  }

  /** Without the strings and fields that have expired. */
  long bytes() {
    long expiredBytes = 0;
    for (ExpiringBytes ofShard : expiring) {
      expiredBytes += ofShard.expiredBytes();
    }
    return Math.max(0, storedBytes.sum() - expiredBytes);
  }

  /** With those that have expired and are still stored. */
  long keys() {
    return keys.sum();
  }

  long meanKeyBytes() {
    return Math.max(1, storedBytes.sum() / Math.max(1, keys.sum()));
  }

  void write(ByteWriter out) {
    out.writeLong(keys.sum()).writeLong(storedBytes.sum());
    Arrays.stream(expiring).forEach(ofShard -> ofShard.write(out));
  }

  /** Before anything is counted. */
  void read(ByteReader in) {
    keys.add(in.readLong());
    storedBytes.add(in.readLong());
    Arrays.stream(expiring).forEach(ofShard -> ofShard.read(in));
  }
}
