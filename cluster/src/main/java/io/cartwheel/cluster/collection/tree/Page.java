package io.cartwheel.cluster.collection.tree;

import io.cartwheel.cluster.version.ByteReader;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link CountedTree}, in the bytes in which it is stored. It changes in place; see
 * {@link Pages#edit}. For one thread.
 *
 * <pre>
 * leaf   = 1, count (1 byte), then for each item:  length of the key (4 bytes), time (8), tag (8), key
 * branch = 0, count (1 byte), then for each child: length of the key (4), oldest time (8), digest (8),
 *          count of items (8), number of its page (8), bytes of all keys (8), key
 * </pre>
 *
 * A child has the items from its key up to that of the next; the first has all before that too.
 * Zeros may follow: a page that keeps its length is replaced where it is, in an engine's buffer
 * too.
 */
public final class Page {
  /** Only a stored page may be forgotten. */
  enum State {
    STORED,
    /** It has changed, and is stored some time. */
    WAITING,
    /** It has changed, and is stored next time. */
    DUE
  }

  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private static final int TIME_AT = 4;
  private static final int TAG_AT = 12;
  private static final int COUNT_AT = 20;
  private static final int CHILD_AT = 28;
  private static final int KEY_BYTES_AT = 36;
  private static final int LEAF_KEY_AT = 20;
  private static final int BRANCH_KEY_AT = 44;

  private static final int HEADER_BYTES = 2;

  /** It grows and shrinks by so much at once. */
  private static final int STEP_BYTES = 256;

  /** About what the objects around its bytes cost. */
  private static final int OVERHEAD_BYTES = 96;

  /** And those around a value that is kept beside an item. */
  private static final int VALUE_OVERHEAD_BYTES = 24;

  /** Of the processor's cache. */
  private static final int LINE_BYTES = 64;

  private static final int LOOKED_AT_BYTES = 1 << 10;

  private static final byte[][] NO_VALUES = {};

  /** The number of a root, which is not among the {@link Pages}. */
  static final long ROOT = 0;

  private final long number;
  private byte[] bytes;

  /** Where each entry begins, and where the last one ends. */
  private int[] offsets;

  /** Where the last search has ended: most are for the same key again, or for its neighbour. */
  private int finger;

  /** Where the last entry was added, and how far that was from the one before. */
  private int added = -1;

  private int addedStep;

  /**
   * What readers have found beside the items of a leaf; never stored. Null if it has not been read
   * since it changed, and empty after the first time.
   */
  private byte @Nullable [] @Nullable [] values;

  private int valueBytes;

  /** Of no use, but without it the compiler would leave out the looking of a {@link Descent}. */
  int seen;

  /** These four are those of the {@link PageTable} that it is in. */
  @Nullable Page next;

  boolean isUsed;
  State state = State.STORED;
  long countedBytes;

  private Page(long number, byte[] bytes, int[] offsets) {
    this.number = number;
    this.bytes = bytes;
    this.offsets = offsets;
  }

  static Page emptyRoot(boolean isLeaf) {
    return new Page(ROOT, new byte[] {(byte) (isLeaf ? 1 : 0), 0}, new int[] {HEADER_BYTES});
  }

  /**
   * @param bytes are its own from now on
   * @throws MalformedException if they are not a page
   */
  public static Page of(long number, byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int fixedBytes = (in.readBoolean() ? LEAF_KEY_AT : BRANCH_KEY_AT) - Integer.BYTES;
    int[] offsets = new int[1 + in.readByte()];
    offsets[0] = HEADER_BYTES;
    for (int i = 1; i < offsets.length; i++) {
      int keyBytes = in.readInt();
      in.part(fixedBytes);
      in.part(keyBytes);
      offsets[i] = bytes.length - in.remaining();
    }
    return new Page(number, bytes, offsets);
  }

  /** One that does not change with it. */
  public Page copy() {
    return copyAs(number);
  }

  Page copyAs(long otherNumber) {
    Page copy = new Page(otherNumber, bytes.clone(), offsets.clone());
    copy.finger = finger;
    return copy;
  }

  public long number() {
    return number;
  }

  /** As it is stored; they change with it. */
  public byte[] bytes() {
    return bytes;
  }

  /** How many of these come before the zeros. */
  int usedBytes() {
    return offsets[size()];
  }

  /** About what it takes on the heap. */
  public long sizeBytes() {
    return OVERHEAD_BYTES + valueBytes + bytes.length + (long) Integer.BYTES * offsets.length;
  }

  /** Has the processor fetch where its arrays begin; the number is of no other use. */
  int lookAtBeginning() {
    return bytes[0] + offsets[0];
  }

  /** The same for all the rest. */
  int lookAtRest() {
    int sum = offsets[offsets.length - 1];
    for (int at = LINE_BYTES; at < Math.min(bytes.length, LOOKED_AT_BYTES); at += LINE_BYTES) {
      sum += bytes[at];
    }
    return sum;
  }

  boolean isLeaf() {
    return bytes[0] == 1;
  }

  int size() {
    return bytes[1] & 0xff;
  }

  private int keyAt() {
    return isLeaf() ? LEAF_KEY_AT : BRANCH_KEY_AT;
  }

  private long field(int entry, int at) {
    return (long) LONGS.get(bytes, offsets[entry] + at);
  }

  byte[] key(int entry, int skippedBytes) {
    return Arrays.copyOfRange(bytes, offsets[entry] + keyAt() + skippedBytes, offsets[entry + 1]);
  }

  Item item(int entry) {
    return new Item(key(entry, 0), time(entry), tag(entry));
  }

  long tag(int entry) {
    return field(entry, TAG_AT);
  }

  byte @Nullable [] value(int entry) {
    return values == null || entry >= values.length ? null : values[entry];
  }

  /** As {@link PageTable#keep}. */
  void keep(int from, byte[] @Nullable [] found) {
    if (values == null) {
      values = NO_VALUES;
      return;
    }
    if (values.length == 0) {
      values = new byte[size()][];
      valueBytes = Integer.BYTES * size();
    }
    for (int i = 0; i < found.length; i++) {
      byte[] value = found[i];
      if (value != null && values[from + i] == null) {
        values[from + i] = value;
        valueBytes += VALUE_OVERHEAD_BYTES + value.length;
      }
    }
  }

  void forgetValues() {
    values = null;
    valueBytes = 0;
  }

  long time(int entry) {
    return field(entry, TIME_AT);
  }

  long child(int entry) {
    return field(entry, CHILD_AT);
  }

  /** How many items are in the entries of a range, or below them. */
  long count(int from, int to) {
    return isLeaf() ? (long) to - from : sum(from, to, COUNT_AT);
  }

  /** The same for one child. */
  long countBelow(int entry) {
    return field(entry, COUNT_AT);
  }

  /** How many bytes their keys have. */
  long keyBytes(int from, int to) {
    return isLeaf()
        ? offsets[to] - offsets[from] - LEAF_KEY_AT * count(from, to)
        : sum(from, to, KEY_BYTES_AT);
  }

  private long sum(int from, int to, int at) {
    long sum = 0;
    for (int i = from; i < to; i++) {
      sum += field(i, at);
    }
    return sum;
  }

  /** The exclusive or of their hashes. */
  long digest(int from, int to) {
    long digest = 0;
    for (int i = from; i < to; i++) {
      int keyAt = offsets[i] + LEAF_KEY_AT;
      digest ^=
          isLeaf()
              ? Item.hash(bytes, keyAt, offsets[i + 1] - keyAt, time(i), field(i, TAG_AT))
              : field(i, TAG_AT);
    }
    return digest;
  }

  long oldestTime() {
    long oldest = Long.MAX_VALUE;
    for (int i = 0; i < size(); i++) {
      oldest = Math.min(oldest, time(i));
    }
    return oldest;
  }

  /** In a leaf as {@link Arrays#binarySearch(int[], int)}; in a branch the child for the key. */
  int search(byte[] key) {
    int keyAt = keyAt();
    int low = isLeaf() ? 0 : 1;
    int high = size();
    int probe = finger;
    for (int probes = 0; low < high; probes++) {
      probe = probes < 2 ? Math.max(low, Math.min(probe, high - 1)) : (low + high) >>> 1;
      int order = compare(offsets[probe] + keyAt, offsets[probe + 1], key);
      if (order == 0) {
        finger = probe;
        return probe;
      } else if (order < 0) {
        low = probe + 1;
      } else {
        high = probe;
      }
    }
    finger = low;
    return isLeaf() ? -low - 1 : low - 1;
  }

  /** Most keys differ early, and a call of the library's comparison costs more than all of this. */
  private int compare(int from, int to, byte[] key) {
    int common = Math.min(to - from, key.length);
    int at = 0;
    for (; at + Long.BYTES <= common; at += Long.BYTES) {
      long own = (long) LONGS.get(bytes, from + at);
      long other = (long) LONGS.get(key, at);
      if (own != other) {
        return Long.compareUnsigned(own, other);
      }
    }
    for (; at < common; at++) {
      if (bytes[from + at] != key[at]) {
        return Byte.compareUnsigned(bytes[from + at], key[at]);
      }
    }
    return to - from - key.length;
  }

  /** Adds an entry, which is then to be {@link #set} or {@linkplain #describe described}. */
  void insert(int entry, byte[] key) {
    addedStep = added < 0 ? -1 : entry - added;
    added = entry;
    splice(entry, entry, keyAt() + key.length);
    INTS.set(bytes, offsets[entry], key.length);
    System.arraycopy(key, 0, bytes, offsets[entry] + keyAt(), key.length);
  }

  /**
   * The first entry of the second page if it is split, after an entry has been added. Where they
   * come in their order, as in a queue, the page that gets no more is left full.
   */
  int splitPoint() {
    int middle = size() / 2;
    if (addedStep == 1 && added >= middle && added < size()) {
      return added;
    }
    return addedStep == 0 && added >= 0 && added < middle ? added + 1 : middle;
  }

  void remove(int from, int to) {
    added = -1;
    splice(from, to, 0);
  }

  /** In a leaf; the entry has the item's key. */
  void set(int entry, Item item) {
    fill(entry, TIME_AT, item.time());
    fill(entry, TAG_AT, item.tag());
  }

  /** In a branch. */
  void describe(int entry, Page child) {
    fill(entry, CHILD_AT, child.number);
    fill(entry, TIME_AT, child.oldestTime());
    fill(entry, TAG_AT, child.digest(0, child.size()));
    fill(entry, COUNT_AT, child.count(0, child.size()));
    fill(entry, KEY_BYTES_AT, child.keyBytes(0, child.size()));
  }

  /** The same after one item below the child has changed, without a look at the others. */
  void follow(int entry, Page child, TreeEdit change) {
    long oldest = time(entry);
    boolean hasOldestGone = change.oldTime == oldest && change.newTime > oldest;
    fill(entry, TIME_AT, hasOldestGone ? child.oldestTime() : Math.min(oldest, change.newTime));
    fill(entry, TAG_AT, field(entry, TAG_AT) ^ change.digest);
    fill(entry, COUNT_AT, field(entry, COUNT_AT) + change.count);
    fill(entry, KEY_BYTES_AT, field(entry, KEY_BYTES_AT) + (long) change.count * change.key.length);
  }

  private void fill(int entry, int at, long value) {
    LONGS.set(bytes, offsets[entry] + at, value);
  }

  /** Makes room for one entry of so many bytes, or for none, in place of a range. */
  private void splice(int from, int to, int entryBytes) {
    int size = size();
    int end = offsets[size];
    int growth = entryBytes - (offsets[to] - offsets[from]);
    int fitting = (end + growth + STEP_BYTES - 1) & -STEP_BYTES;
    if (end + growth > bytes.length) {
      bytes = Arrays.copyOf(bytes, fitting);
    }
    System.arraycopy(bytes, offsets[to], bytes, offsets[to] + growth, end - offsets[to]);
    if (growth < 0) {
      Arrays.fill(bytes, end + growth, end, (byte) 0);
      bytes = bytes.length > fitting + STEP_BYTES ? Arrays.copyOf(bytes, fitting) : bytes;
    }
    int shift = (entryBytes > 0 ? 1 : 0) - (to - from);
    if (size + shift >= offsets.length) {
      offsets = Arrays.copyOf(offsets, offsets.length + STEP_BYTES / BRANCH_KEY_AT);
    }
    System.arraycopy(offsets, to, offsets, to + shift, size + 1 - to);
    for (int i = to + shift; i <= size + shift; i++) {
      offsets[i] += growth;
    }
    bytes[1] = (byte) (size + shift);
  }
}
