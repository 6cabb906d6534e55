package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.RequestId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Names the items of a list, so that the unsigned order of the names is that of the list, and no
 * two writers ever make the same name. After Weiss, Urso and Molli, "Logoot" (ICDCS 2009).
 *
 * <p>A name is a path of numbers. It begins with a spot: a path of which every continuation lies
 * between the two neighbours. It ends with the request and a serial number within that. Items that
 * are pushed together differ only in this last number, so a concurrent push never gets among them.
 *
 * <p>At the ends of a list a spot is one number, and a name has some 18 bytes. Inserts before or
 * after one and the same item soon stop making the path longer. Only who always inserts between the
 * last two adds a number for every dozen inserts; no scheme that never renames does with less than
 * a bit for each.
 */
public final class ListPosition {
  /** The room that is left beside a neighbour: it can be halved twelve times. */
  private static final long GAP = 1 << 12;

  /** The first byte of 0. It is greater by the length of a positive number, less for a negative. */
  private static final int ZERO = 0x80;

  private ListPosition() {}

  /**
   * Names for new items, ascending.
   *
   * @param left the name of the item before them; null at the head
   * @param right that of the item after them, greater than {@code left}; null at the tail
   * @param firstSerial the request uses this one and the following for no other items, see {@link
   *     ExecutionContext#changed}
   */
  public static List<byte[]> between(
      byte @Nullable [] left,
      byte @Nullable [] right,
      RequestId request,
      long firstSerial,
      int count) {
    long[] spot = spot(decode(left), decode(right));
    ByteBuffer name = ByteBuffer.allocate((spot.length + 3) * (1 + Long.BYTES));
    for (long number : spot) {
      encode(number, name);
    }
    encode(request.sequence(), name);
    encode(request.process(), name);
    int sharedBytes = name.position();
    List<byte[]> names = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      encode(firstSerial + i, name.position(sharedBytes));
      names.add(Arrays.copyOf(name.array(), name.position()));
    }
    return names;
  }

  private static long[] spot(long[] left, long[] right) {
    if (right.length == 0) {
      return after(left, 0);
    }
    int fork = Arrays.mismatch(left, right);
    if (fork == left.length) {
      return before(right, fork);
    }
    // Their sum may overflow.
    long middle = (left[fork] & right[fork]) + ((left[fork] ^ right[fork]) >> 1);
    return middle > left[fork] ? branch(left, fork, middle) : after(left, fork + 1);
  }

  /** A spot after a path that shares so many numbers with it, or more. */
  private static long[] after(long[] path, int shared) {
    int at = shared;
    while (at < path.length && path[at] > Long.MAX_VALUE - GAP) {
      at++;
    }
    return branch(path, at, at < path.length ? path[at] + GAP : 0);
  }

  /** The same before it. There is always room below its last number, the serial. */
  private static long[] before(long[] path, int shared) {
    int at = shared;
    while (path[at] < Long.MIN_VALUE + GAP) {
      at++;
    }
    return branch(path, at, path[at] - GAP);
  }

  private static long[] branch(long[] path, int at, long number) {
    long[] branch = Arrays.copyOf(path, at + 1);
    branch[at] = number;
    return branch;
  }

  /** A byte for sign and length, and then the bytes that do not merely repeat the sign. */
  private static void encode(long number, ByteBuffer out) {
    int length = Long.BYTES - Long.numberOfLeadingZeros(number < 0 ? ~number : number) / Byte.SIZE;
    out.put((byte) (number < 0 ? ZERO - 1 - length : ZERO + length));
    for (int i = length - 1; i >= 0; i--) {
      out.put((byte) (number >> (Byte.SIZE * i)));
    }
  }

  private static long[] decode(byte @Nullable [] name) {
    if (name == null) {
      return new long[0];
    }
    long[] path = new long[name.length];
    int count = 0;
    for (int at = 0; at < name.length; ) {
      int signedLength = Byte.toUnsignedInt(name[at++]) - ZERO;
      long number = signedLength < 0 ? -1 : 0;
      for (int left = signedLength < 0 ? ~signedLength : signedLength; left > 0; left--) {
        number = number << Byte.SIZE | Byte.toUnsignedInt(name[at++]);
      }
      path[count++] = number;
    }
    return Arrays.copyOf(path, count);
  }
}
