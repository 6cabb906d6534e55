package io.cartwheel.resp.lua.library;

import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.List;
import java.util.stream.IntStream;

/** {@code cmsgpack.pack}; the tags are those of the MessagePack specification. */
record MessagePackWriter(Sandbox sandbox, MeteredBytes out) {
  /** Deeper tables become nil, as in Redis; so cycles end. */
  private static final int MAX_DEPTH = 16;

  static Varargs pack(Passed in) {
    in.check(in.count() > 0, 0, "MessagePack pack needs input.");
    MessagePackWriter writer =
        new MessagePackWriter(in.sandbox(), new MeteredBytes(in.sandbox().meter()));
    for (int i = 1; i <= in.count(); i++) {
      writer.write(in.at(i), 0);
    }
    return writer.out.toLua();
  }

  private void write(LuaValue value, int depth) {
    sandbox.meter().onInstruction();
    if (value instanceof LuaString string) {
      if (string.length() < 32) {
        out.add(0xa0 | string.length());
      } else {
        shortest(0xd9, 1, string.length());
      }
      out.add(string);
    } else if (value instanceof LuaNumber number) {
      number(number.value());
    } else if (value.isBoolean()) {
      out.add(value.isTrue() ? 0xc3 : 0xc2);
    } else if (value instanceof LuaTable table && depth < MAX_DEPTH) {
      table(table, depth + 1);
    } else {
      out.add(0xc0);
    }
  }

  private void number(double value) {
    long whole = Numerals.signed(value);
    if ((double) whole == value) {
      if (whole >= -32 && whole <= Byte.MAX_VALUE) {
        out.add((int) whole);
      } else {
        shortest(whole < 0 ? 0xd0 : 0xcc, 1, whole);
      }
    } else if ((float) value == value) {
      out.add(0xca).addInteger(Float.floatToRawIntBits((float) value), Float.BYTES, true);
    } else {
      out.add(0xcb).addInteger(Double.doubleToRawLongBits(value), Double.BYTES, true);
    }
  }

  private void table(LuaTable table, int depth) {
    List<LuaValue> entries = sandbox.entries(table);
    int count = entries.size() / 2;
    boolean isArray = IntStream.rangeClosed(1, count).noneMatch(i -> sandbox.get(table, i).isNil());
    if (count < 16) {
      out.add((isArray ? 0x90 : 0x80) | count);
    } else {
      shortest(isArray ? 0xdc : 0xde, 2, count);
    }
    for (int i = 0; i < (isArray ? count : entries.size()); i++) {
      write(isArray ? table.get(i + 1) : entries.get(i), depth);
    }
  }

  /** Of a family of tags, each of which has twice as many bytes as the one before. */
  private void shortest(int tag, int bytes, long value) {
    int bits =
        value < 0
            ? Long.SIZE + 1 - Long.numberOfLeadingZeros(~value)
            : Long.SIZE - Long.numberOfLeadingZeros(value);
    if (bits > Byte.SIZE * bytes) {
      shortest(tag + 1, 2 * bytes, value);
    } else {
      out.add(tag).addInteger(value, bytes, true);
    }
  }
}
