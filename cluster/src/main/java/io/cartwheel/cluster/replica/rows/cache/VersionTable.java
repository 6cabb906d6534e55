package io.cartwheel.cluster.replica.rows.cache;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.PackCodec;
import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.memory.CacheStats;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.RowCodec;
import io.cartwheel.cluster.version.StoredRow;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * What is known of rows without their values: enough to overwrite one that is no longer on the
 * heap, and a fraction of its size. So a write seldom has to read the engine. Of elements it takes
 * those that are {@linkplain Element#isPlain plain}.
 *
 * <p>A row goes to the emptier of two small buckets, so that all fill evenly and a table that is
 * large enough for all rows loses next to none (Azar, Broder, Karlin and Upfal, "Balanced
 * Allocations", 1994). From a full bucket the first rows go. A search reads the directory, which
 * usually is one line of the processor's cache, and then one record.
 *
 * <p>Of a pack it keeps the {@linkplain PackRecord fingerprint}, with which a replica answers
 * checks and takes swaps. The pack's head is several times as large, and stays only while its
 * bucket has room.
 *
 * <p>An id is known by a hash of its own, beside the one that finds its buckets: together about 80
 * bits, so that even of a billion rows no two are mistaken for each other. For one thread.
 *
 * <pre>
 * bucket     number of records (1 byte), their bytes (2), directory, free bytes,
 *            records from the end backwards
 * directory  for each record: highest byte of the hash, length of the versions (1)
 * record     the other bytes of the hash (7), versions as in {@link VersionFormat},
 *            or for a pack: PACK (1), fingerprint (8), [versions]
 * </pre>
 */
final class VersionTable implements CacheStats {
  private static final int BUCKET_BYTES = 512;
  private static final int USED_AT = 1;
  private static final int DIRECTORY_AT = 3;
  private static final int ENTRY_BYTES = 2;
  private static final int HASH_BYTES = 7;
  private static final int HASH_BITS = HASH_BYTES * Byte.SIZE;
  private static final int MAX_VERSION_BYTES = 255;

  /** No row begins with this byte in {@link VersionFormat}. */
  private static final byte PACK = 0x40;

  private static final int FINGERPRINT_BYTES = 1 + Long.BYTES;

  /** No head of a pack is shorter. */
  private static final int MIN_HEAD_BYTES = 64;

  /** They are allocated one by one, when they are first needed. */
  private static final int PART_BUCKETS = 2_048;

  /** Independent of the hash that places keys. */
  private static final Hasher64 HASHER = Hashing.xxh3_64(1);

  private static final Hasher64 ELEMENT_HASHER = Hashing.xxh3_64(2);

  private static final VarHandle SHORTS =
      MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final int buckets;
  private final byte[][] parts;
  private final VersionFormat format = new VersionFormat();
  private final ByteWriter writer = new ByteWriter();
  private long sizeBytes;
  private long hits;
  private long misses;

  /**
   * @param maxBytes that it may take; 0 to keep nothing
   */
  VersionTable(long maxBytes) {
    this.buckets = (int) Math.min(maxBytes / BUCKET_BYTES, Integer.MAX_VALUE);
    this.parts = new byte[(int) (((long) buckets + PART_BUCKETS - 1) / PART_BUCKETS)][];
  }

  /**
   * The row without its values, null if nothing is known of it.
   *
   * @param idHash a hash of the id, whose halves find the buckets
   */
  @Nullable StoredRow get(long idHash, EntryId id) {
    if (!takes(id)) {
      return null;
    }
    long hash = hashOf(idHash, id);
    StoredRow row = get(indexOf(idHash), hash);
    row = row != null ? row : get(indexOf(idHash >>> Integer.SIZE), hash);
    if (row == null) {
      misses++;
    } else {
      hits++;
    }
    return row;
  }

  /** The same for the fingerprint of a pack; else {@link PackRecord#UNKNOWN}. */
  long fingerprint(long idHash, Key key) {
    if (sizeBytes == 0) {
      return PackRecord.UNKNOWN;
    }
    long hash = hashOf(idHash, key);
    long found = fingerprintIn(indexOf(idHash), hash);
    found =
        found != PackRecord.UNKNOWN ? found : fingerprintIn(indexOf(idHash >>> Integer.SIZE), hash);
    // A miss is counted by the lookup of the versions that follows it.
    hits += found == PackRecord.UNKNOWN ? 0 : 1;
    return found;
  }

  private long fingerprintIn(int bucket, long hash) {
    return parts[bucket / PART_BUCKETS] == null
        ? PackRecord.UNKNOWN
        : bucketAt(bucket).fingerprint(hash);
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public long hits() {
    return hits;
  }

  @Override
  public long misses() {
    return misses;
  }

  private @Nullable StoredRow get(int bucket, long hash) {
    return parts[bucket / PART_BUCKETS] == null ? null : bucketAt(bucket).get(hash);
  }

  /**
   * Keeps what is known of a row in place of what was.
   *
   * @param idHash as for {@link #get}
   * @param bytes has the whole row, as {@link RowCodec} has encoded it
   * @param at where it begins there
   * @param length how long it is
   */
  void put(long idHash, EntryId id, byte[] bytes, int at, int length) {
    if (takes(id)) {
      put(idHash, hashOf(idHash, id), id instanceof ElementId, bytes, at, length);
    }
  }

  /**
   * The same for an id that lies in the array too.
   *
   * @param keyAt where the key begins, which the element follows
   */
  void put(
      long idHash, byte[] bytes, int keyAt, int keyBytes, int elementBytes, int at, int length) {
    int elementAt = keyAt + keyBytes;
    if (takes(bytes, elementAt, elementBytes)) {
      long hash =
          idHash
              + HASHER.hashBytesToLong(bytes, keyAt, keyBytes)
              + hashOf(bytes, elementAt, elementBytes);
      put(idHash, hash, elementBytes > 0, bytes, at, length);
    }
  }

  /** The same for a row that is no pack, without encoding its values. */
  void put(long idHash, EntryId id, StoredRow row) {
    remove(idHash, id);
    if (takes(id) && (!(id instanceof ElementId) || Element.isPlain(row.row()))) {
      StoredRow versions = row.versionsOnly();
      Bucket one = bucketAt(indexOf(idHash));
      add(one, bucketAt(indexOf(idHash >>> Integer.SIZE)), hashOf(idHash, id), versions);
    }
  }

  /** Nothing is known of a row any more. */
  void remove(long idHash, EntryId id) {
    if (takes(id)) {
      long hash = hashOf(idHash, id);
      removeFrom(indexOf(idHash), hash);
      removeFrom(indexOf(idHash >>> Integer.SIZE), hash);
    }
  }

  /** Allocates no part: a purge of a few hundred rows would allocate them all in one turn. */
  private void removeFrom(int bucket, long hash) {
    if (parts[bucket / PART_BUCKETS] != null) {
      bucketAt(bucket).remove(hash);
    }
  }

  private boolean takes(EntryId id) {
    return takes(id.element(), 0, id.element().length);
  }

  /** Not the elements of queues: one would push out all keys. */
  private boolean takes(byte[] bytes, int elementAt, int elementBytes) {
    return buckets > 0 && (elementBytes == 0 || ElementKind.isOverwrittenByName(bytes[elementAt]));
  }

  /** Only {@code idHash} tells equal names in different databases apart. */
  private static long hashOf(long idHash, EntryId id) {
    return idHash + HASHER.hashBytesToLong(id.key()) + hashOf(id.element(), 0, id.element().length);
  }

  private static long hashOf(byte[] bytes, int elementAt, int elementBytes) {
    return elementBytes == 0 ? 0 : ELEMENT_HASHER.hashBytesToLong(bytes, elementAt, elementBytes);
  }

  private void put(long idHash, long hash, boolean isElement, byte[] bytes, int rowAt, int length) {
    Bucket one = bucketAt(indexOf(idHash));
    Bucket other = bucketAt(indexOf(idHash >>> Integer.SIZE));
    one.remove(hash);
    other.remove(hash);
    if (isElement && !Element.isPlain(RowCodec.decode(bytes, rowAt, length).row())) {
      return;
    }
    if (PackCodec.isPack(bytes, rowAt, length)) {
      // Heads give way, so the number of records tells better than free bytes how full a bucket is.
      addPack(other.count() < one.count() ? other : one, hash, bytes, rowAt, length);
      return;
    }
    add(one, other, hash, RowCodec.decodeVersions(bytes, rowAt, length));
  }

  private void add(Bucket one, Bucket other, long hash, StoredRow versions) {
    writer.clear();
    format.write(writer, versions);
    if (writer.size() <= MAX_VERSION_BYTES) {
      (other.freeBytes() > one.freeBytes() ? other : one).add(hash, writer.buffer(), writer.size());
    }
  }

  private void addPack(Bucket bucket, long hash, byte[] bytes, int at, int length) {
    writer.clear();
    writer.writeByte(PACK).writeLong(PackRecord.fingerprintOf(bytes, at, length));
    int room = Math.min(MAX_VERSION_BYTES, bucket.freeBytes() - ENTRY_BYTES - HASH_BYTES);
    if (room >= FINGERPRINT_BYTES + MIN_HEAD_BYTES) {
      format.write(writer, RowCodec.decodeVersions(bytes, at, length));
    }
    bucket.add(hash, writer.buffer(), writer.size() <= room ? writer.size() : FINGERPRINT_BYTES);
  }

  /** The bucket that the lower half of these bits stands for. */
  private int indexOf(long bits) {
    return (int) (((bits & 0xffffffffL) * buckets) >>> Integer.SIZE);
  }

  private Bucket bucketAt(int bucket) {
    int index = bucket / PART_BUCKETS;
    if (parts[index] == null) {
      int held = Math.min(PART_BUCKETS, buckets - index * PART_BUCKETS);
      parts[index] = new byte[held * BUCKET_BYTES];
      sizeBytes += parts[index].length;
    }
    return new Bucket(parts[index], bucket % PART_BUCKETS * BUCKET_BYTES);
  }

  /** A view of the bytes of one bucket; zeros are an empty one. */
  private final class Bucket {
    private final byte[] part;
    private final int start;

    /** Where the record begins that {@link #find} has found. */
    private int foundAt;

    Bucket(byte[] part, int start) {
      this.part = part;
      this.start = start;
    }

    @Nullable StoredRow get(long hash) {
      int index = find(hash);
      if (index < 0) {
        return null;
      }
      int skipped = part[foundAt + HASH_BYTES] == PACK ? FINGERPRINT_BYTES : 0;
      int length = versionBytes(index) - skipped;
      return length == 0 ? null : format.read(part, foundAt + HASH_BYTES + skipped, length);
    }

    long fingerprint(long hash) {
      return find(hash) >= 0 && part[foundAt + HASH_BYTES] == PACK
          ? new ByteReader(part, foundAt + HASH_BYTES + 1, Long.BYTES).readLong()
          : PackRecord.UNKNOWN;
    }

    /** Cuts the first pack that has a head down to its fingerprint; false if none has. */
    private boolean dropHead() {
      int at = end();
      for (int i = 0; i < count(); i++) {
        at -= HASH_BYTES + versionBytes(i);
        int headBytes = versionBytes(i) - FINGERPRINT_BYTES;
        if (headBytes > 0 && part[at + HASH_BYTES] == PACK) {
          int lowest = end() - usedBytes();
          System.arraycopy(
              part, lowest, part, lowest + headBytes, at + HASH_BYTES + FINGERPRINT_BYTES - lowest);
          part[entryAt(i) + 1] = FINGERPRINT_BYTES;
          resize(0, -headBytes);
          return true;
        }
      }
      return false;
    }

    /** Adds a record whose hash is not here, and removes as many of the first as it takes. */
    void add(long hash, byte[] versions, int length) {
      while (freeBytes() < ENTRY_BYTES + HASH_BYTES + length) {
        if (!dropHead()) {
          remove(0, end() - HASH_BYTES - versionBytes(0));
        }
      }
      int entry = entryAt(count());
      part[entry] = (byte) (hash >>> HASH_BITS);
      part[entry + 1] = (byte) length;
      resize(1, HASH_BYTES + length);
      int at = end() - usedBytes();
      // In this order: the versions take the place of the eighth byte.
      LONGS.set(part, at, hash);
      System.arraycopy(versions, 0, part, at + HASH_BYTES, length);
    }

    void remove(long hash) {
      int index = find(hash);
      if (index >= 0) {
        remove(index, foundAt);
      }
    }

    private void remove(int index, int at) {
      int length = HASH_BYTES + versionBytes(index);
      int lowest = end() - usedBytes();
      System.arraycopy(part, lowest, part, lowest + length, at - lowest);
      int next = entryAt(index + 1);
      System.arraycopy(part, next, part, entryAt(index), entryAt(count()) - next);
      resize(-1, -length);
    }

    /** Which record has this hash, -1 if none. */
    private int find(long hash) {
      foundAt = end();
      for (int i = 0; i < count(); i++) {
        foundAt -= HASH_BYTES + versionBytes(i);
        if (part[entryAt(i)] == (byte) (hash >>> HASH_BITS)
            && ((long) LONGS.get(part, foundAt) ^ hash) << (Long.SIZE - HASH_BITS) == 0) {
          return i;
        }
      }
      return -1;
    }

    int freeBytes() {
      return end() - usedBytes() - entryAt(count());
    }

    private void resize(int byRecords, int byBytes) {
      part[start] = (byte) (count() + byRecords);
      SHORTS.set(part, start + USED_AT, (short) (usedBytes() + byBytes));
    }

    private int count() {
      return part[start];
    }

    private int usedBytes() {
      return (short) SHORTS.get(part, start + USED_AT);
    }

    private int entryAt(int index) {
      return start + DIRECTORY_AT + index * ENTRY_BYTES;
    }

    private int versionBytes(int index) {
      return part[entryAt(index) + 1] & 0xff;
    }

    private int end() {
      return start + BUCKET_BYTES;
    }
  }
}
