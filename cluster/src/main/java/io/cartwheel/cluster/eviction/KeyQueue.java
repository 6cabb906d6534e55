package io.cartwheel.cluster.eviction;

import io.cartwheel.cluster.replica.eviction.SegmentStore;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of keys that keeps only its two ends in memory. About a thousand entries share one
 * stored segment, so an entry costs no write of its own. On the home shard's loop only.
 */
final class KeyQueue {
  private static final int SEGMENT_BYTES = 32 << 10;
  private static final int SEGMENTS_PER_READ = 4;

  /** One batch takes no further entry once it has this many, or keys of this many bytes. */
  private static final int BATCH_KEYS = 4_096;

  private static final int BATCH_KEY_BYTES = 256 << 10;

  /** So that a run of obsolete entries is not taken one by one. */
  private static final int MIN_BATCH_KEYS = 32;

  /**
   * @param entries null while they are in the store, under the id
   */
  private record Segment(long id, @Nullable ByteReader entries) {
    static Segment inMemory(byte[] entries) {
      return new Segment(0, new ByteReader(entries));
    }
  }

  private final SegmentStore store;
  private final ArrayDeque<Segment> segments = new ArrayDeque<>();
  private ByteWriter tail = new ByteWriter();
  private long size;
  private long bytes;

  KeyQueue(SegmentStore store) {
    this.store = store;
  }

  long size() {
    return size;
  }

  /** What the keys of all entries count together, also those of obsolete ones. */
  long bytes() {
    return bytes;
  }

  void add(QueuedKey entry) {
    entry.write(tail);
    size++;
    bytes += entry.bytes();
    if (tail.size() >= SEGMENT_BYTES) {
      spill();
    }
  }

  /** Moves the newest entries to the store. */
  void spill() {
    if (tail.size() > 0) {
      segments.add(new Segment(store.put(takeTail()), null));
    }
  }

  private byte[] takeTail() {
    byte[] entries = tail.toByteArray();
    tail = new ByteWriter();
    return entries;
  }

  /** Moves all entries of another queue to the head of this one. */
  void prepend(KeyQueue older) {
    if (older.tail.size() > 0) {
      segments.addFirst(Segment.inMemory(older.takeTail()));
    }
    while (!older.segments.isEmpty()) {
      segments.addFirst(older.segments.removeLast());
    }
    size += older.size;
    bytes += older.bytes;
    older.size = 0;
    older.bytes = 0;
  }

  /**
   * Removes a batch from the head; an empty one only if the queue is empty. Until {@code then}
   * runs, only {@link #add} may be called.
   *
   * @param wantedKeys about how many entries to take
   */
  void poll(long wantedKeys, Consumer<List<QueuedKey>> then) {
    List<Long> ids = new ArrayList<>();
    while (ids.size() < SEGMENTS_PER_READ
        && !segments.isEmpty()
        && segments.element().entries == null) {
      ids.add(segments.remove().id);
    }
    if (ids.isEmpty()) {
      then.accept(pollInMemory(wantedKeys));
      return;
    }
    store.take(
        ids,
        read -> {
          for (int i = read.size() - 1; i >= 0; i--) {
            segments.addFirst(Segment.inMemory(read.get(i)));
          }
          then.accept(pollInMemory(wantedKeys));
        });
  }

  private List<QueuedKey> pollInMemory(long wantedKeys) {
    List<QueuedKey> batch = new ArrayList<>();
    long maxKeys = Math.max(MIN_BATCH_KEYS, Math.min(BATCH_KEYS, wantedKeys));
    long keyBytes = 0;
    while (size > 0 && keyBytes < BATCH_KEY_BYTES && batch.size() < maxKeys) {
      if (segments.isEmpty()) {
        segments.add(Segment.inMemory(takeTail()));
      }
      ByteReader head = segments.element().entries;
      if (head == null) {
        break;
      }
      QueuedKey entry = QueuedKey.read(head);
      if (head.remaining() == 0) {
        segments.remove();
      }
      size--;
      batch.add(entry);
      bytes -= entry.bytes();
      keyBytes += entry.key().bytes().length;
    }
    return batch;
  }

  void clear() {
    segments.stream()
        .filter(segment -> segment.entries == null)
        .forEach(segment -> store.delete(segment.id));
    segments.clear();
    tail = new ByteWriter();
    size = 0;
    bytes = 0;
  }

  /** Writes the entries that are in memory, and the ids of the stored segments. */
  void write(ByteWriter out) {
    out.writeLong(size)
        .writeLong(bytes)
        .writeBytes(tail.toByteArray())
        .writeVarint(segments.size());
    for (Segment segment : segments) {
      ByteReader entries = segment.entries;
      out.writeVarint(segment.id);
      if (entries != null) {
        out.writeVarint(entries.remaining());
        out.writeRaw(entries.array(), entries.position(), entries.remaining());
      }
    }
  }

  /** Into an empty queue. */
  void read(ByteReader in) {
    size = in.readLong();
    bytes = in.readLong();
    tail.writeRaw(in.readBytes());
    for (int left = in.readCount(1); left > 0; left--) {
      long id = in.readVarint();
      segments.add(id == 0 ? Segment.inMemory(in.readBytes()) : new Segment(id, null));
    }
  }
}
