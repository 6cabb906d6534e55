package io.cartwheel.resp.json;

import static io.cartwheel.resp.json.JsonScanner.endOfString;
import static io.cartwheel.resp.json.JsonScanner.endOfValue;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import java.security.SecureRandom;
import java.util.Arrays;

/**
 * What one scan of a long string, array or object has found. Immutable.
 *
 * @param end the offset after its last byte
 * @param length of a string, its bytes without escapes; else its elements or members
 * @param offsets of an array, where every {@link #STRIDE}th element begins; of an object, a hash
 *     table with linear probing of where its names begin, in which 0 is a free slot
 */
record Outline(int end, int length, int[] offsets) {
  static final int STRIDE = 8;

  private static final int OVERHEAD_BYTES = 128;

  /** The seed changes no reply. It keeps clients from choosing names that collide. */
  private static final Hasher64 HASHER = Hashing.komihash5_0(new SecureRandom().nextLong());

  /** Of the value that begins at {@code start}, which is not empty. */
  static Outline of(byte[] text, int start) {
    if (text[start] == '"') {
      int end = endOfString(text, start);
      return new Outline(end, JsonStrings.unquotedLength(text, start, end), new int[0]);
    }
    boolean isObject = text[start] == '{';
    int[] entries = new int[16];
    int kept = 0;
    int length = 0;
    int at = start;
    do {
      if (isObject || length % STRIDE == 0) {
        entries = kept < entries.length ? entries : Arrays.copyOf(entries, 2 * kept);
        entries[kept++] = at + 1;
      }
      length++;
      at = endOfValue(text, isObject ? endOfString(text, at + 1) + 1 : at + 1);
    } while (text[at] == ',');
    return new Outline(
        at + 1, length, isObject ? hashTable(text, entries, kept) : Arrays.copyOf(entries, kept));
  }

  private static int[] hashTable(byte[] text, int[] names, int count) {
    int[] table = new int[count + count / 2 + 1];
    for (int i = 0; i < count; i++) {
      int slot = slotOf(text, names[i], endOfString(text, names[i]), table.length);
      while (table[slot] != 0) {
        slot = (slot + 1) % table.length;
      }
      table[slot] = names[i];
    }
    return table;
  }

  private static int slotOf(byte[] bytes, int from, int to, int slots) {
    return Math.floorMod(HASHER.hashBytesToLong(bytes, from, to - from), slots);
  }

  /** Where the member with this quoted name begins in an object; 0 if there is none. */
  int member(byte[] text, byte[] name) {
    int slot = slotOf(name, 0, name.length, offsets.length);
    while (offsets[slot] != 0 && !startsWith(text, offsets[slot], name)) {
      slot = (slot + 1) % offsets.length;
    }
    return offsets[slot];
  }

  private static boolean startsWith(byte[] text, int at, byte[] name) {
    return Arrays.equals(text, at, Math.min(text.length, at + name.length), name, 0, name.length);
  }

  long sizeBytes() {
    return OVERHEAD_BYTES + (long) Integer.BYTES * offsets.length;
  }
}
