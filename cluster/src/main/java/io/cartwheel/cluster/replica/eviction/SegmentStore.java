package io.cartwheel.cluster.replica.eviction;

import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Stores the full segments of all eviction queues, in the table of the expiry index and behind its
 * records. They go into the home shard's commits, and serve a later process only after a clean
 * stop. On the home shard's loop only.
 */
public final class SegmentStore implements SecondaryIndex {
  /** The keys of the expiry index begin with a shard's number, which is not negative. */
  private static final byte PREFIX = (byte) 0x80;

  private static final byte[] END = {PREFIX + 1};
  private static final int CLEANUP_SLICE = 256;

  private final Shard home;
  private final RowStore rows;
  private final Disk disk;
  private final Map<Long, byte[]> toPut = new TreeMap<>();
  private final List<byte[]> toDelete = new ArrayList<>();

  /** Tells these segments from those that a crash has left. */
  private long generation;

  private long lastId;

  public SegmentStore(Shard home, RowStore rows, Disk disk) {
    this.home = home;
    this.rows = rows;
    this.disk = disk;
    this.generation = home.incarnation();
  }

  /** Returns the segment's id. */
  public long put(byte[] segment) {
    toPut.put(++lastId, segment);
    rows.onIndexChanged();
    return lastId;
  }

  public void delete(long id) {
    toDelete.add(keyOf(id));
    rows.onIndexChanged();
  }

  /** Runs a task once the engine has all segments so far. */
  public void whenStored(Runnable task) {
    rows.then(Durability.BUFFERED, task);
  }

  /** Reads segments, and deletes them. */
  public void take(List<Long> ids, Consumer<List<byte[]>> then) {
    Consumer<List<byte[]>> onRead =
        segments -> {
          ids.forEach(this::delete);
          then.accept(segments);
        };
    whenStored(() -> disk.onIo(() -> ids.stream().map(this::read).toList(), home.loop(), onRead));
  }

  private byte[] read(long id) {
    byte[] segment = disk.expiryRecord(keyOf(id));
    if (segment == null) {
      throw new StorageException(
          "the data directory is damaged: a part of an eviction queue is missing");
    }
    return segment;
  }

  /** Writes what a process needs to go on with these segments. */
  public void write(ByteWriter out) {
    out.writeLong(generation).writeLong(lastId).writeList(toDelete, ByteWriter::writeBytes);
    out.writeVarint(toPut.size());
    toPut.forEach((id, segment) -> out.writeLong(id).writeBytes(segment));
  }

  /** Before any segment is put. */
  public void read(ByteReader in) {
    generation = in.readLong();
    lastId = in.readLong();
    toDelete.addAll(in.readList(ByteReader::readBytes));
    for (int left = in.readCount(1); left > 0; left--) {
      toPut.put(in.readLong(), in.readBytes());
    }
  }

  /** Deletes the segments of other generations, in the background. */
  public void deleteLeftovers() {
    deleteRange(new byte[] {PREFIX}, keyOf(0));
    deleteRange(keyOf(Long.MAX_VALUE), END);
  }

  private void deleteRange(byte[] from, byte[] to) {
    disk.onIo(
        () -> firstKeys(from, to),
        home.loop(),
        keys -> {
          if (toDelete.addAll(keys)) {
            rows.onIndexChanged();
            whenStored(() -> deleteRange(keys.get(keys.size() - 1), to));
          }
        });
  }

  private List<byte[]> firstKeys(byte[] from, byte[] to) {
    List<byte[]> keys = new ArrayList<>();
    try (StorageIterator range = disk.snapshotOfExpiries(from, to)) {
      while (keys.size() < CLEANUP_SLICE && range.next()) {
        keys.add(range.key());
      }
    }
    return keys;
  }

  private byte[] keyOf(long id) {
    return ByteBuffer.allocate(1 + 2 * Long.BYTES)
        .put(PREFIX)
        .putLong(generation)
        .putLong(id)
        .array();
  }

  @Override
  public boolean hasChanged() {
    return !toPut.isEmpty() || !toDelete.isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    toPut.forEach((id, segment) -> batch.put(NodeStore.EXPIRIES, keyOf(id), segment));
    toDelete.forEach(key -> batch.delete(NodeStore.EXPIRIES, key));
  }

  @Override
  public void onCommitted() {
    toPut.clear();
    toDelete.clear();
  }
}
