package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;

/** A Lua string: immutable bytes, ordered as unsigned. Indexes are from 0. */
public final class LuaString extends LuaValue implements Comparable<LuaString> {
  public static final LuaString EMPTY = new LuaString(new byte[0]);

  final byte[] bytes;

  /** 0 until it is needed. Threads that share the string may each compute it. */
  private int hash;

  /**
   * @param bytes never to be changed
   */
  public LuaString(byte[] bytes) {
    this.bytes = bytes;
  }

  public int length() {
    return bytes.length;
  }

  public int byteAt(int index) {
    return bytes[index] & 0xff;
  }

  /** A copy. */
  public byte[] toBytes() {
    return bytes.clone();
  }

  /** Whether the same bytes stand at two indexes. */
  public boolean repeats(int first, int second, int length) {
    return Arrays.equals(bytes, first, first + length, bytes, second, second + length);
  }

  @Override
  public String typeName() {
    return "string";
  }

  @Override
  public int compareTo(LuaString other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return this == other || (other instanceof LuaString that && Arrays.equals(bytes, that.bytes));
  }

  /**
   * The shift-add-xor hash (Ramakrishna and Zobel, 1997) from the last byte to the first, which
   * {@link LuaTable} relies on. As in Redis, and unlike in stock Lua, it skips no byte.
   */
  @Override
  public int hashCode() {
    int result = hash;
    if (result == 0) {
      result = bytes.length;
      for (int i = bytes.length - 1; i >= 0; i--) {
        result ^= (result << 5) + (result >>> 2) + byteAt(i);
      }
      hash = result;
    }
    return result;
  }

  @Override
  public String toString() {
    return new String(bytes, ISO_8859_1);
  }
}
