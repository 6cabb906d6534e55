package io.cartwheel.resp.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growing array that replies are written to. For one thread. */
public final class ReplySink {
  private static final int FIRST_BYTES = 256;
  private static final int MAX_USUAL_BYTES = 64 << 10;
  private static final byte[] NOTHING = {};
  private static final byte[] MIN_LONG =
      Long.toString(Long.MIN_VALUE).getBytes(StandardCharsets.US_ASCII);

  private byte[] bytes = new byte[FIRST_BYTES];
  private int size;

  /** How much it held when it last gave its array back: the next replies are probably as long. */
  private int usualBytes;

  public int size() {
    return size;
  }

  /** The array behind it, of which only the first {@link #size} bytes are valid. */
  public byte[] array() {
    return bytes;
  }

  public byte[] toByteArray() {
    return Arrays.copyOf(bytes, size);
  }

  /** Empties it, and gives back the memory beyond {@code keepBytes}. */
  public void clear(int keepBytes) {
    int used = size;
    size = 0;
    if (bytes.length > Math.max(keepBytes, FIRST_BYTES)) {
      usualBytes = Math.min(used, MAX_USUAL_BYTES);
      bytes = NOTHING;
    }
  }

  void put(int b) {
    room(1);
    bytes[size++] = (byte) b;
  }

  void put(byte[] more) {
    room(more.length);
    System.arraycopy(more, 0, bytes, size, more.length);
    size += more.length;
  }

  void endLine() {
    room(2);
    bytes[size++] = '\r';
    bytes[size++] = '\n';
  }

  /** A whole bulk, for which there is {@link #room}. */
  void bulk(byte[] from, int at, int length) {
    byte[] to = bytes;
    to[size] = '$';
    int end = size + 2;
    for (int rest = length / 10; rest > 0; rest /= 10) {
      end++;
    }
    for (int digit = end - 1, rest = length; digit > size; digit--, rest /= 10) {
      to[digit] = (byte) ('0' + rest % 10);
    }
    to[end++] = '\r';
    to[end++] = '\n';
    System.arraycopy(from, at, to, end, length);
    end += length;
    to[end++] = '\r';
    to[end++] = '\n';
    size = end;
  }

  /** The byte of a type, a number, and the end of the line. */
  void line(char type, long number) {
    put(type);
    decimal(number);
    endLine();
  }

  private void decimal(long number) {
    if (number == Long.MIN_VALUE) {
      put(MIN_LONG);
      return;
    }
    room(20);
    if (number >= 0 && number < 10) {
      bytes[size++] = (byte) ('0' + number);
      return;
    }
    long rest = number;
    if (rest < 0) {
      bytes[size++] = '-';
      rest = -rest;
    }
    int digits = 1;
    for (long power = 10; digits < 19 && rest >= power; power *= 10) {
      digits++;
    }
    int at = size + digits;
    size = at;
    do {
      bytes[--at] = (byte) ('0' + rest % 10);
      rest /= 10;
    } while (rest != 0);
  }

  /** Makes sure that so many more bytes fit. */
  void room(int more) {
    if (bytes.length - size < more) {
      long wanted =
          Math.max((long) size + more, Math.max(2L * bytes.length, usualBytes + FIRST_BYTES));
      if ((long) size + more > Integer.MAX_VALUE - 8) {
        throw new IllegalStateException("a reply of more than 2 GB");
      }
      bytes = Arrays.copyOf(bytes, (int) Math.min(wanted, Integer.MAX_VALUE - 8));
    }
  }
}
