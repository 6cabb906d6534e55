package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.KeyCount;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages that list, count and sample the keys of partitions. */
public final class ScanMessages {
  private ScanMessages() {}

  /**
   * Asks for the keys from one place (inclusive) up to another (exclusive), each with the versions
   * of its own entry, not with those of its elements.
   *
   * @param database of the keys, or {@link io.cartwheel.cluster.ring.Database#ALL}
   * @param limit about how many keys
   */
  public record Scan(
      long id, int partition, long epoch, int database, StorageKey from, StorageKey to, int limit)
      implements Request {
    @Override
    public long batchedBytes() {
      return (long) HEADER_BYTES + from.bytes().length + to.bytes().length;
    }
  }

  /**
   * A page of keys in their order.
   *
   * @param until the page is complete up to here: the end that was asked for, or an earlier place
   */
  public record Scanned(long id, boolean current, List<KeyedRow> rows, StorageKey until)
      implements Reply {
    @Override
    public long batchedBytes() {
      long bytes = (long) HEADER_BYTES + until.bytes().length;
      for (KeyedRow row : rows) {
        bytes += row.sizeBytes();
      }
      return bytes;
    }
  }

  /**
   * A {@link Scan} that the receiver may answer with {@link NoLiveKeys} instead of its tombstones.
   *
   * @param nowMillis the sender's time, by which expiry is judged
   */
  public record ScanIfLive(Scan scan, long nowMillis) implements Request {
    @Override
    public long id() {
      return scan.id();
    }

    @Override
    public int partition() {
      return scan.partition();
    }

    @Override
    public long epoch() {
      return scan.epoch();
    }
  }

  /**
   * A {@link Scan} whose page may leave out the keys that are dead at the receiver.
   *
   * @param nowMillis the sender's time, by which expiry is judged
   */
  public record ScanLive(Scan scan, long nowMillis) implements Request {
    @Override
    public long id() {
      return scan.id();
    }

    @Override
    public int partition() {
      return scan.partition();
    }

    @Override
    public long epoch() {
      return scan.epoch();
    }

    @Override
    public long batchedBytes() {
      return scan.batchedBytes();
    }
  }

  /**
   * A {@link ScanLive} whose page also leaves out the keys without a prefix. They count towards the
   * limit. The reply is a {@link PrefixScanned} if there were any.
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record ScanPrefix(Scan scan, long nowMillis, byte[] prefix) implements Request {
    @Override
    public long id() {
      return scan.id();
    }

    @Override
    public int partition() {
      return scan.partition();
    }

    @Override
    public long epoch() {
      return scan.epoch();
    }

    @Override
    public long batchedBytes() {
      return scan.batchedBytes() + prefix.length;
    }
  }

  /** A page, and how many keys it leaves out because they lack the prefix. */
  public record PrefixScanned(Scanned page, int mismatches) implements Reply {
    @Override
    public long id() {
      return page.id();
    }

    @Override
    public long batchedBytes() {
      return page.batchedBytes();
    }
  }

  /** The sender's replica of the partition has no live key of the database. */
  public record NoLiveKeys(long id, boolean current) implements Reply {}

  /** Asks how many live rows the receiver counts in these partitions. */
  public record Count(long id, List<Integer> partitions) implements Message {}

  /**
   * @param isComplete false while the sender has not finished counting, or if it does not own one
   *     of the partitions
   * @param counts of the databases of clients that have keys
   */
  public record Counted(long id, boolean isComplete, List<KeyCount> counts) implements Reply {}

  /** Asks for a live key of a database that the receiver holds in these partitions. */
  public record RandomKey(long id, int database, List<Integer> partitions) implements Message {}

  /**
   * @param key a live key, or null if the search has found none within its limit
   * @param occupied the partitions in which the receiver may hold live keys
   */
  public record RandomKeyFound(long id, byte @Nullable [] key, List<Integer> occupied)
      implements Reply {}
}
