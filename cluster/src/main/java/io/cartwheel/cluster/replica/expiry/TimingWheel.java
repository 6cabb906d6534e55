package io.cartwheel.cluster.replica.expiry;

import io.cartwheel.cluster.replica.rows.RowStore;
import io.cartwheel.cluster.replica.rows.commit.SecondaryIndex;
import io.cartwheel.cluster.replica.rows.disk.Disk;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Lifetimes;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.storage.Durability;
import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.StorageIterator;
import io.cartwheel.storage.WriteBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue of keys by time, in the storage engine: a hierarchical timing wheel (Varghese and Lauck,
 * "Hashed and Hierarchical Timing Wheels", 1987). On the shard's loop only.
 *
 * <p>The further away an entry's time is, the higher its level and the wider its bucket. So each
 * level has few buckets in use, and many entries share one record: adding an entry appends some
 * bytes to a buffer, and costs no write of its own. A bucket of level 0 is read when it has ended.
 * A higher one is read a bucket's width before it begins, and its entries move down. The levels
 * take turns, so neither a large bucket that moves down nor a stream of short-lived keys holds up
 * the others.
 *
 * <p>Entries cannot be removed one by one. Instead the owner {@linkplain #beginGeneration begins a
 * generation}, adds again all that it needs, and {@linkplain #dropOldGenerations drops the rest}. A
 * crash loses the buffer, so the next process begins a generation too.
 */
final class TimingWheel implements SecondaryIndex {
  /** Buckets are 64 ms wide at level 0, then 4 s, 4 minutes, 5 hours, 12 days and 2 years. */
  private static final int LEVELS = 6;

  private static final int BITS_PER_LEVEL = 6;

  /** More than twice the ratio of two levels' widths, so an entry that is read does move down. */
  private static final int BUCKETS_PER_LEVEL = 256;

  /** The buffer is written when it has this size or this age. */
  private static final int FLUSH_BYTES = 256 << 10;

  private static final int FLUSH_MILLIS = 500;

  /** What a bucket takes in the buffer besides its entries. */
  private static final int BUCKET_BYTES = 160;

  /** One read takes no further record once it has this many bytes, or records. */
  private static final int READ_BYTES = 512 << 10;

  private static final int READ_RECORDS = 2_048;

  private static final class Level {
    /** Entries that are not stored yet, by the time at which their bucket opens. */
    final TreeMap<Long, ByteWriter> buffered = new TreeMap<>();

    /** No stored record opens earlier. Reads seek here, past the engine's deletion markers. */
    long firstStoredMillis;

    boolean isBufferDue(long nowMillis) {
      return !buffered.isEmpty() && buffered.firstKey() <= nowMillis;
    }
  }

  /** The records that one read has taken, and when the next one of their level opens. */
  private record Taken(List<RecordId> records, List<Due> entries, long bytes, long nextMillis) {}

  /** Records of old generations, and the key from which to look for more; null at the end. */
  private record Obsolete(List<RecordId> records, byte @Nullable [] next) {}

  private final Shard shard;
  private final Disk disk;
  private final RowStore rows;
  private final List<Level> levels = new ArrayList<>();
  private final List<RecordId> toDelete = new ArrayList<>();
  private long generation;
  private long sequence;
  private long bufferedBytes;
  private long generationBytes;
  private int lastReadLevel;
  private boolean isFlushing;
  private boolean isFlushScheduled;

  TimingWheel(Shard shard, Disk disk, RowStore rows) {
    this.shard = shard;
    this.disk = disk;
    this.rows = rows;
    this.generation = shard.incarnation();
    for (int i = 0; i < LEVELS; i++) {
      levels.add(new Level());
    }
  }

  private static long widthMillis(int level) {
    return 1L << (BITS_PER_LEVEL * (level + 1));
  }

  private long nowMillis() {
    return shard.hybrid().expiry().nowMillis();
  }

  void add(Due entry) {
    long atMillis = Math.max(0, entry.atMillis());
    // What is long overdue goes to a high level too, where it takes turns with what falls due now.
    long distance = Math.abs(atMillis - nowMillis());
    int level = 0;
    while (level < LEVELS - 1 && distance >= BUCKETS_PER_LEVEL * widthMillis(level)) {
      level++;
    }
    long width = widthMillis(level);
    long startMillis = atMillis - atMillis % width;
    long openMillis = level == 0 ? startMillis + width - 1 : Math.max(0, startMillis - width);
    ByteWriter bucket = levels.get(level).buffered.computeIfAbsent(openMillis, this::newBucket);
    int before = bucket.size();
    entry.write(bucket);
    bufferedBytes += bucket.size() - before;
    generationBytes += bucket.size() - before;
    if (isBufferFull()) {
      flush();
    } else if (!isFlushScheduled) {
      isFlushScheduled = true;
      shard.loop().schedule(FLUSH_MILLIS, this::onFlushTimer);
    }
  }

  private ByteWriter newBucket(long openMillis) {
    bufferedBytes += BUCKET_BYTES;
    return new ByteWriter();
  }

  /** Whether background work should wait for the next commit before it adds more. */
  boolean isBufferFull() {
    return bufferedBytes >= FLUSH_BYTES;
  }

  /** How many bytes the entries of the current generation take. */
  long generationBytes() {
    return generationBytes;
  }

  /** Whether {@link #poll} has anything to read. */
  boolean isDue() {
    return dueLevel(nowMillis()) < LEVELS;
  }

  /** The next level in turn that has something due, or {@link #LEVELS}. */
  private int dueLevel(long nowMillis) {
    for (int i = 1; i <= LEVELS; i++) {
      int number = (lastReadLevel + i) % LEVELS;
      Level level = levels.get(number);
      if (level.firstStoredMillis <= nowMillis || level.isBufferDue(nowMillis)) {
        return number;
      }
    }
    return LEVELS;
  }

  /** As {@link ExpiryIndex#poll}. */
  void poll(Consumer<List<Due>> then) {
    long nowMillis = nowMillis();
    int level = dueLevel(nowMillis);
    if (level == LEVELS) {
      then.accept(List.of());
      return;
    }
    lastReadLevel = level;
    if (levels.get(level).isBufferDue(nowMillis)) {
      flush();
    }
    // After the commit, the engine has the buffer and no longer has the records of the last read.
    rows.then(Durability.BUFFERED, () -> read(level, nowMillis, then));
  }

  private void read(int number, long nowMillis, Consumer<List<Due>> then) {
    Level level = levels.get(number);
    long fromMillis = level.firstStoredMillis;
    long current = generation;
    // A flush during the read lowers it again.
    level.firstStoredMillis = Lifetimes.NEVER;
    disk.onIo(
        () -> take(number, fromMillis, nowMillis, current),
        shard.loop(),
        taken -> {
          level.firstStoredMillis = Math.min(level.firstStoredMillis, taken.nextMillis);
          generationBytes -= current == generation ? taken.bytes : 0;
          delete(taken.records);
          List<Due> due = new ArrayList<>();
          for (Due entry : taken.entries) {
            if (entry.atMillis() <= nowMillis) {
              due.add(entry);
            } else {
              add(entry);
            }
          }
          due.sort(Comparator.comparingLong(Due::atMillis));
          then.accept(due);
        });
  }

  /** On an I/O thread. The bytes of the result are those of the {@code current} generation. */
  private Taken take(int level, long fromMillis, long nowMillis, long current) {
    List<RecordId> records = new ArrayList<>();
    List<Due> entries = new ArrayList<>();
    long bytes = 0;
    long currentBytes = 0;
    try (StorageIterator range =
        disk.snapshotOfExpiries(
            RecordId.before(shard.index(), level, fromMillis),
            RecordId.before(shard.index(), level + 1, 0))) {
      while (range.next()) {
        RecordId id = RecordId.of(range.key());
        if (id.openMillis() > nowMillis || bytes >= READ_BYTES || records.size() == READ_RECORDS) {
          return new Taken(records, entries, currentBytes, id.openMillis());
        }
        byte[] record = range.value();
        records.add(id);
        decode(record, entries);
        bytes += record.length;
        currentBytes += id.generation() == current ? record.length : 0;
      }
    }
    return new Taken(records, entries, currentBytes, Lifetimes.NEVER);
  }

  private static void decode(byte[] record, List<Due> into) {
    try {
      for (ByteReader in = new ByteReader(record); in.remaining() > 0; ) {
        into.add(Due.read(in));
      }
    } catch (MalformedException damaged) {
      throw new StorageException(
          "the data directory is damaged, or of a later format: a record of the expiry index",
          damaged);
    }
  }

  /** From now on, the entries that are stored so far are old. They still fall due. */
  void beginGeneration() {
    generation++;
    generationBytes = 0;
    levels.forEach(level -> level.buffered.values().forEach(b -> generationBytes += b.size()));
  }

  /** Deletes the old entries, and then runs {@code done}. No generation may begin meanwhile. */
  void dropOldGenerations(Runnable done) {
    dropFrom(RecordId.before(shard.index(), 0, 0), done);
  }

  private void dropFrom(byte[] from, Runnable done) {
    long current = generation;
    disk.onIo(
        () -> findObsolete(from, current),
        shard.loop(),
        found -> {
          delete(found.records);
          byte[] next = found.next;
          if (next == null) {
            done.run();
          } else {
            rows.then(Durability.BUFFERED, () -> dropFrom(next, done));
          }
        });
  }

  /** On an I/O thread. */
  private Obsolete findObsolete(byte[] from, long current) {
    // The last shard also drops the records of a process that had more shards.
    boolean isLast = shard.index() == shard.share().shards() - 1;
    byte[] to = RecordId.before(isLast ? Integer.MAX_VALUE : shard.index() + 1, 0, 0);
    List<RecordId> records = new ArrayList<>();
    try (StorageIterator range = disk.snapshotOfExpiries(from, to)) {
      for (int seen = 0; range.next(); seen++) {
        if (seen == READ_RECORDS) {
          return new Obsolete(records, range.key());
        }
        RecordId id = RecordId.of(range.key());
        if (id.generation() != current) {
          records.add(id);
        }
      }
    }
    return new Obsolete(records, null);
  }

  private void delete(List<RecordId> records) {
    if (toDelete.addAll(records)) {
      rows.onIndexChanged();
    }
  }

  private void onFlushTimer() {
    isFlushScheduled = false;
    flush();
  }

  /** Has the buffer written with the next commit. */
  void flush() {
    if (!isFlushing && bufferedBytes > 0) {
      isFlushing = true;
      rows.onIndexChanged();
    }
  }

  @Override
  public boolean hasChanged() {
    return isFlushing || !toDelete.isEmpty();
  }

  @Override
  public void addChangesTo(WriteBatch batch) {
    toDelete.forEach(id -> batch.delete(NodeStore.EXPIRIES, id.bytes()));
    for (int level = 0; isFlushing && level < LEVELS; level++) {
      for (Map.Entry<Long, ByteWriter> bucket : levels.get(level).buffered.entrySet()) {
        RecordId id = new RecordId(shard.index(), level, bucket.getKey(), generation, sequence++);
        batch.put(NodeStore.EXPIRIES, id.bytes(), bucket.getValue().toByteArray());
      }
    }
  }

  @Override
  public void onCommitted() {
    toDelete.clear();
    if (!isFlushing) {
      return;
    }
    for (Level level : levels) {
      if (!level.buffered.isEmpty()) {
        level.firstStoredMillis = Math.min(level.firstStoredMillis, level.buffered.firstKey());
        level.buffered.clear();
      }
    }
    bufferedBytes = 0;
    isFlushing = false;
  }

  /** Writes what a process needs to go on with this generation; the buffered entries come last. */
  void write(ByteWriter out) {
    List<ByteWriter> buckets =
        levels.stream().flatMap(level -> level.buffered.values().stream()).toList();
    out.writeLong(generation).writeLong(sequence);
    out.writeLong(generationBytes - buckets.stream().mapToLong(ByteWriter::size).sum());
    buckets.forEach(bucket -> out.writeRaw(bucket.buffer(), 0, bucket.size()));
  }

  /** Reads what {@link #write} has written, up to the entries, which the caller adds again. */
  void read(ByteReader in) {
    generation = in.readLong();
    sequence = in.readLong();
    generationBytes = in.readLong();
  }
}
