package io.cartwheel.resp.rdb;

import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import java.util.List;

/**
 * A piece of a value that is small enough to hold in memory, independent of its encoding.
 *
 * <p>A stream consists of its {@link Entries} in order, then one {@link StreamTotals}, then each
 * {@link Group} followed by its consumers and pending entries.
 *
 * <p>A Bloom filter consists of its {@link FilterTotals}, and for each layer a {@link LayerStart},
 * all its {@link LayerBytes}, and a {@link LayerEnd}.
 */
public sealed interface Part {
  /** In place of the expiry of a key or a field. */
  long NO_EXPIRY = 0;

  /** About how many bytes of data it holds. */
  long sizeBytes();

  /** The parts of a stream. */
  sealed interface OfStream extends Part {}

  /** The parts of a Bloom filter. */
  sealed interface OfFilter extends Part {}

  /** A whole string or JSON document, an item of a list, or a member of a set. */
  record Text(byte[] bytes) implements Part {
    @Override
    public long sizeBytes() {
      return bytes.length;
    }
  }

  /** A member of a sorted set. */
  record Scored(byte[] member, double score) implements Part {
    @Override
    public long sizeBytes() {
      return (long) member.length + Double.BYTES;
    }
  }

  /** A field of a hash; its expiry is absolute. */
  record Field(byte[] name, byte[] value, long expiryMillis) implements Part {
    @Override
    public long sizeBytes() {
      return (long) name.length + value.length;
    }
  }

  /** An entry of a stream, with fields and values in turn. */
  record StreamEntry(EntryId id, List<byte[]> fields) {
    public long sizeBytes() {
      return EntryId.BYTES + fields.stream().mapToLong(field -> field.length + 1L).sum();
    }
  }

  /** One or more consecutive entries that Redis keeps in one node of a stream. */
  record Entries(List<StreamEntry> entries) implements OfStream {
    @Override
    public long sizeBytes() {
      return entries.stream().mapToLong(StreamEntry::sizeBytes).sum();
    }
  }

  /** What a stream remembers of its removed entries. */
  record StreamTotals(EntryId lastId, EntryId maxDeletedId, long entriesAdded) implements OfStream {
    @Override
    public long sizeBytes() {
      return 2L * EntryId.BYTES + Long.BYTES;
    }
  }

  /** A consumer group; {@code entriesRead} is -1 if unknown. */
  record Group(byte[] name, EntryId lastId, long entriesRead) implements OfStream {
    @Override
    public long sizeBytes() {
      return (long) name.length + EntryId.BYTES + Long.BYTES;
    }
  }

  /** A consumer of a group; its active time is -1 if it never got an entry. */
  record GroupConsumer(byte[] group, byte[] name, long seenMillis, long activeMillis)
      implements OfStream {
    /** From a source without active times. */
    public GroupConsumer(byte[] group, byte[] name, long seenMillis) {
      this(group, name, seenMillis, seenMillis);
    }

    @Override
    public long sizeBytes() {
      return (long) group.length + name.length + Long.BYTES;
    }
  }

  /**
   * An entry that a group has delivered and that is not acknowledged.
   *
   * @param consumer empty if XNACK has released the entry, as XPENDING shows it
   */
  record Pending(byte[] group, byte[] consumer, EntryId id, long deliveredMillis, long deliveries)
      implements OfStream {
    @Override
    public long sizeBytes() {
      return (long) group.length + consumer.length + EntryId.BYTES + 2 * Long.BYTES;
    }
  }

  /** What a Bloom filter says of all its layers. */
  record FilterTotals(long items, int layers, Growth growth) implements OfFilter {
    @Override
    public long sizeBytes() {
      return 2L * Long.BYTES;
    }
  }

  /** The geometry of a Bloom filter's next layer. */
  record LayerStart(Layer layer) implements OfFilter {
    @Override
    public long sizeBytes() {
      return 5L * Long.BYTES;
    }
  }

  /** The next bytes of a layer. */
  record LayerBytes(byte[] bytes) implements OfFilter {
    /** Of each but a layer's last, whatever the source. A multiple of the size of stored blocks. */
    public static final int LENGTH = 16 << 10;

    @Override
    public long sizeBytes() {
      return bytes.length;
    }
  }

  /** How many items the layer has. */
  record LayerEnd(long items) implements OfFilter {
    @Override
    public long sizeBytes() {
      return Long.BYTES;
    }
  }

  /**
   * Names, in words for users, data that the source has and Cartwheel cannot store.
   *
   * @param isWholeValue whether nothing is left of the key, although its type is known
   */
  record Unsupported(String what, boolean isWholeValue) implements Part {
    public Unsupported(String what) {
      this(what, false);
    }

    @Override
    public long sizeBytes() {
      return 0;
    }
  }
}
