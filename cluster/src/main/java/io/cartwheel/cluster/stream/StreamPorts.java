package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.replica.RowRanges;
import io.cartwheel.cluster.replica.hints.Hints;
import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.storage.Durability;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * What one shard's streams work with.
 *
 * @param meter of the node
 * @param limit of the node
 */
public record StreamPorts(
    Shard shard,
    RowStore rows,
    RowRanges ranges,
    Hints hints,
    StreamMeter meter,
    RateLimit limit,
    Settings settings) {
  /**
   * @param pageBytes about the size of a page
   * @param silenceMillis a source that does not answer for this long has failed
   * @param maxRowAgeMillis a row that the source read longer ago is not stored: it may hold a value
   *     whose tombstone has been purged since
   */
  public record Settings(int pageBytes, int silenceMillis, long maxRowAgeMillis) {}

  Ring ring() {
    return shard.ring();
  }

  boolean isRecent(long readMillis) {
    return shard.hybrid().nowMillis() - readMillis <= settings.maxRowAgeMillis;
  }

  /** As durable as the keyspaces of these rows ask. */
  Durability durabilityOf(Slice some) {
    Keyspaces keyspaces = ring().keyspaces();
    return some.entries().anyMatch(entry -> keyspaces.of(entry).fsync() == Keyspace.Fsync.ALWAYS)
        ? Durability.SYNCED
        : Durability.BUFFERED;
  }

  /** Which rows of a partition a stream between this node and a peer carries; for any thread. */
  Predicate<EntryId> rowsOf(int partition, boolean isMove, NodeName receiver, NodeName peer) {
    Keyspaces keyspaces = ring().keyspaces();
    Ownership ownership = Objects.requireNonNull(ring().ownership());
    if (isMove) {
      return id -> ownership.of(partition, keyspaces.of(id).n()).isToGet(receiver);
    }
    int leastCopies = ownership.of(partition).leastCopiesWith(peer);
    return id -> keyspaces.of(id).n() >= leastCopies;
  }
}
