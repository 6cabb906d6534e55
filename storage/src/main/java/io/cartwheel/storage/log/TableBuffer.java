package io.cartwheel.storage.log;

import io.cartwheel.storage.WriteBatch;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The latest rows of one table, in memory.
 *
 * <p>A table of hashes finds the latest row of a key, for {@link #get}. And every row is in a chain
 * by the first twelve bits of its key, for ranges, which is sorted when somebody walks there. Rows
 * come to the front of a chain and never leave it, so whoever holds the front holds a snapshot;
 * only the value of a row changes in place, and not while a snapshot may have it: then a new row is
 * put before it.
 *
 * <p>{@link #put} and {@link #snapshot} are called under one lock, {@link #get} by any thread, a
 * snapshot is walked by any thread. A reader sees that a value changed while it was read, and reads
 * again (a sequence lock, as in the Linux kernel).
 */
final class TableBuffer {
  /** Of a row beside its record: its slot, of which about half are free. */
  private static final int SLOT_BYTES = 24;

  private static final int PREFIX_BITS = 12;
  private static final int LEAST_SLOTS = 1 << 10;

  /** A shorter chain is sorted anew for each walk. */
  private static final int LONG_CHAIN = 32;

  /** Drawn anew by each process, so that no client can choose keys that share a chain. */
  private static final long SEED = new SplittableRandom().nextLong();

  private static final VarHandle KEY_LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(long[].class);

  private final Records records;

  /** Hash of the key, then the place of its latest row; 0 for none. Searched from the hash on. */
  private volatile long[] slots = new long[LEAST_SLOTS];

  private int count;

  /** The fronts of the chains by prefix. */
  private final int[] fronts = new int[1 << PREFIX_BITS];

  /** How many snapshots were taken of each chain. */
  private final int[] ages = new int[1 << PREFIX_BITS];

  /** Of long chains, as far as somebody has sorted them. */
  private final Map<Integer, SortedChain> orders = new ConcurrentHashMap<>();

  /** Odd while a value is being replaced. */
  private final AtomicInteger sequence = new AtomicInteger();

  /** Of all keys and values in the chains. */
  private long contentBytes;

  /**
   * @param records where the rows go; other tables may put theirs there too
   */
  TableBuffer(Records records) {
    this.records = records;
  }

  /** A copy of the value, {@link Records#DELETED}, or null where nothing is known of the key. */
  byte @Nullable [] get(byte[] key) {
    int hash = hash(key, 0, key.length);
    while (true) {
      int before = sequence.getAcquire();
      if ((before & 1) == 0) {
        int place = find(key, hash);
        if (place == 0) {
          return null;
        }
        byte[] value = records.value(place);
        VarHandle.loadLoadFence();
        if (sequence.getOpaque() == before) {
          return value;
        }
      }
      Thread.onSpinWait();
    }
  }

  /** The hash of an operation's key. */
  static int hash(WriteBatch.Cursor row) {
    return hash(row.bytes(), row.keyFrom(), row.keyBytes());
  }

  /** Where the latest row of a key with this hash probably is. */
  int guess(int hash) {
    long[] in = slots;
    return (int) in[hash & (in.length - 1)];
  }

  /**
   * Applies an operation.
   *
   * @param hash of its key
   * @param isWalked false if all snapshots that have been taken are no longer used
   * @return how many bytes the buffer takes more
   */
  long put(WriteBatch.Cursor row, int hash, boolean isWalked) {
    int chain = prefix(row.bytes(), row.keyFrom(), row.keyBytes());
    long before = records.sizeBytes();
    int slot = slotOf(row, hash);
    int place = (int) slots[slot];
    if (place != 0 && (!isWalked || records.age(place) == ages[chain]) && replace(place, row)) {
      return 0;
    }
    contentBytes += row.keyBytes() + Math.max(0, row.valueBytes());

    int added = records.add(fronts[chain], ages[chain], row);
    fronts[chain] = added;
    SLOTS.setRelease(slots, slot, (long) hash << Integer.SIZE | added);
    if (place == 0) {
      count++;
      if (count > slots.length / 2) {
        grow();
      }
    }
    return records.sizeBytes() - before + (place == 0 ? SLOT_BYTES : 0);
  }

  /** No full fence: that would wait for each row to reach the processor's cache. */
  private boolean replace(int place, WriteBatch.Cursor row) {
    int oldBytes = records.valueBytes(place);
    int before = sequence.getPlain();
    sequence.setOpaque(before + 1);
    VarHandle.storeStoreFence();
    boolean isReplaced = records.replace(place, row);
    sequence.setRelease(before + 2);
    contentBytes += isReplaced ? Math.max(0, row.valueBytes()) - oldBytes : 0;
    return isReplaced;
  }

  /**
   * The place of the key's latest row, 0 for none. For any thread: it looks at each slot once,
   * because a free one may be taken by another key at any time.
   */
  private int find(byte[] key, int hash) {
    long[] in = slots;
    for (int i = hash & (in.length - 1); ; i = (i + 1) & (in.length - 1)) {
      long slot = (long) SLOTS.getAcquire(in, i);
      if (slot == 0 || isOf(slot, hash, key, 0, key.length)) {
        return (int) slot;
      }
    }
  }

  /** Which slot has the key's latest row, or is free for it; for the thread that puts. */
  private int slotOf(WriteBatch.Cursor row, int hash) {
    long[] in = slots;
    int i = hash & (in.length - 1);
    while (in[i] != 0 && !isOf(in[i], hash, row.bytes(), row.keyFrom(), row.keyBytes())) {
      i = (i + 1) & (in.length - 1);
    }
    return i;
  }

  private boolean isOf(long slot, int hash, byte[] from, int keyFrom, int keyBytes) {
    return (int) (slot >>> Integer.SIZE) == hash
        && records.hasKey((int) slot, from, keyFrom, keyBytes);
  }

  private void grow() {
    long[] more = new long[2 * slots.length];
    for (long slot : slots) {
      if (slot != 0) {
        int i = (int) (slot >>> Integer.SIZE) & (more.length - 1);
        while (more[i] != 0) {
          i = (i + 1) & (more.length - 1);
        }
        more[i] = slot;
      }
    }
    slots = more;
  }

  /** Forgets all rows; nobody may be reading, and the records are cleared too. */
  void clear() {
    Arrays.fill(slots, 0);
    Arrays.fill(fronts, 0);
    orders.clear();
    contentBytes = 0;
    count = 0;
  }

  /** The rows as they are now with {@code from <= key < to}, in order; a null bound is open. */
  Walk snapshot(byte @Nullable [] from, byte @Nullable [] to) {
    int first = from == null ? 0 : prefix(from, 0, from.length);
    int last = to == null ? (1 << PREFIX_BITS) - 1 : prefix(to, 0, to.length);
    int[] chains = first > last ? new int[0] : Arrays.copyOfRange(fronts, first, last + 1);
    for (int chain = first; chain <= last; chain++) {
      ages[chain]++;
    }
    return new Walk(first, chains, from, to);
  }

  /** About how many bytes the keys and values of a range have; bounds as in {@link #snapshot}. */
  long sizeBytes(byte @Nullable [] from, byte @Nullable [] to) {
    if (from == null && to == null) {
      // This is asked every few seconds, and all writers wait meanwhile.
      return contentBytes;
    }
    long sum = 0;
    int last = to == null ? (1 << PREFIX_BITS) - 1 : prefix(to, 0, to.length);
    for (int chain = from == null ? 0 : prefix(from, 0, from.length); chain <= last; chain++) {
      for (int place = fronts[chain]; place != 0; place = records.next(place)) {
        sum +=
            isInRange(records, place, from, to)
                ? records.keyBytes(place) + records.valueBytes(place)
                : 0;
      }
    }
    return sum;
  }

  private static boolean isInRange(
      Records records, int place, byte @Nullable [] from, byte @Nullable [] to) {
    return (from == null || records.compareKey(place, from) >= 0)
        && (to == null || records.compareKey(place, to) < 0);
  }

  private static int prefix(byte[] from, int keyFrom, int keyBytes) {
    int first = keyBytes > 0 ? from[keyFrom] & 0xff : 0;
    int second = keyBytes > 1 ? from[keyFrom + 1] & 0xff : 0;
    return (first << 8 | second) >>> (16 - PREFIX_BITS);
  }

  /** Of all bytes: keys come from users, and many differ in a few of them only. */
  private static int hash(byte[] from, int keyFrom, int keyBytes) {
    long hash = SEED ^ keyBytes;
    int i = keyFrom;
    int end = keyFrom + keyBytes;
    for (; i <= end - Long.BYTES; i += Long.BYTES) {
      hash = mix(hash ^ (long) KEY_LONGS.get(from, i));
    }
    long rest = 0;
    for (; i < end; i++) {
      rest = rest << Byte.SIZE | (from[i] & 0xff);
    }
    hash = mix(hash ^ rest);
    // Only the upper half of a product depends on all bits of its factor.
    return (int) (mix(hash) >>> Integer.SIZE);
  }

  private static long mix(long hash) {
    long product = hash * 0x9e3779b97f4a7c15L;
    return product ^ product >>> 32;
  }

  private SortedChain sorted(int chain, int front) {
    SortedChain sorted =
        front == 0
            ? SortedChain.EMPTY
            : orders.getOrDefault(chain, SortedChain.EMPTY).upTo(front, records);
    if (sorted.size() >= LONG_CHAIN) {
      orders.put(chain, sorted);
    }
    return sorted;
  }

  /** A walk over a snapshot, which stands before its first row. Of one thread at a time. */
  final class Walk {
    private final int firstChain;

    /** Their fronts: rows with higher places are later than the snapshot. */
    private final int[] chains;

    private byte @Nullable [] from;
    private final byte @Nullable [] to;
    private int chain = -1;
    private SortedChain sorted = SortedChain.EMPTY;
    private int at;
    private int end;

    private int place;
    private byte[] key = {};

    private Walk(int firstChain, int[] chains, byte @Nullable [] from, byte @Nullable [] to) {
      this.firstChain = firstChain;
      this.chains = chains;
      this.from = from;
      this.to = to;
    }

    /** Moves to the next row; false when there is none. */
    boolean next() {
      while (at < end || nextChain()) {
        place = sorted.place(at++);
        if (place <= chains[chain]) {
          key = records.key(place);
          while (at < end && records.hasKey(sorted.place(at), key, 0, key.length)) {
            at++;
          }
          return true;
        }
      }
      return false;
    }

    /** Skips the rows before a key beyond the current one. The chains in between stay unsorted. */
    void seek(byte[] target) {
      from = target;
      int targetChain = prefix(target, 0, target.length) - firstChain;
      if (targetChain == chain) {
        at = Math.min(end, sorted.rank(target, at, records));
      } else {
        chain = targetChain - 1;
        at = end;
      }
    }

    private boolean nextChain() {
      while (at == end && chain + 1 < chains.length) {
        chain++;
        sorted = sorted(firstChain + chain, chains[chain]);
        at = from == null ? 0 : sorted.rank(from, 0, records);
        end = to == null ? sorted.size() : sorted.rank(to, at, records);
      }
      return at < end;
    }

    byte[] key() {
      return key;
    }

    boolean isDeleted() {
      return records.isDeleted(place);
    }

    /** A copy of the value, or {@link Records#DELETED}. */
    byte[] value() {
      return records.value(place);
    }
  }
}
