package io.cartwheel.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/** The keys from {@code from} up to, but without, {@code to}. The arrays must not be changed. */
public record KeyRange(byte[] from, byte[] to) {
  /** Ends far above any key that a node stores. */
  public static final KeyRange ALL =
      new KeyRange(new byte[0], HexFormat.of().parseHex("ff".repeat(64)));

  /** The range that includes both keys. */
  public static KeyRange closed(byte[] first, byte[] last) {
    return new KeyRange(first, successor(last));
  }

  /** The least key above this one. */
  public static byte[] successor(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  /** The same keys as disjoint ranges, in order. */
  public static List<KeyRange> union(List<KeyRange> ranges) {
    List<KeyRange> sorted = new ArrayList<>(ranges);
    sorted.sort(Comparator.comparing(KeyRange::from, Arrays::compareUnsigned));
    List<KeyRange> union = new ArrayList<>();
    for (KeyRange next : sorted) {
      KeyRange last = union.isEmpty() ? null : union.get(union.size() - 1);
      if (last == null || Arrays.compareUnsigned(last.to, next.from) < 0) {
        union.add(next);
      } else if (Arrays.compareUnsigned(last.to, next.to) < 0) {
        union.set(union.size() - 1, new KeyRange(last.from, next.to));
      }
    }
    return union;
  }

  public boolean contains(byte[] key) {
    return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyRange that
        && Arrays.equals(from, that.from)
        && Arrays.equals(to, that.to);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(from) + Arrays.hashCode(to);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(from) + ".." + HexFormat.of().formatHex(to);
  }
}
