package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.ArrayList;
import java.util.List;

/** {@code cmsgpack.unpack} and its like; the tags are those of the MessagePack specification. */
final class MessagePackReader {

  private final Sandbox sandbox;
  private final LuaString data;
  private int at;

  private MessagePackReader(Passed in, int offset) {
    sandbox = in.sandbox();
    data = in.string(1);
    at = offset;
  }

  static Varargs unpackAll(Passed in) {
    return new MessagePackReader(in, 0).values(Integer.MAX_VALUE);
  }

  /** The offset of the rest, or -1, and then up to so many values. */
  static Varargs unpack(Passed in, int most, int offset) {
    int length = in.string(1).length();
    if (offset < 0 || most < 0) {
      throw in.sandbox()
          .error(
              "Invalid request to unpack with offset of " + offset + " and limit of " + most + ".");
    }
    if (offset > length) {
      throw in.sandbox()
          .error("Start offset " + offset + " greater than input length " + length + ".");
    }
    if (most == 0 && offset == 0) {
      return unpackAll(in);
    }
    MessagePackReader reader = new MessagePackReader(in, offset);
    Varargs values = reader.values(most);
    return values.after(valueOf(reader.at == length ? -1 : reader.at));
  }

  private Varargs values(int most) {
    List<LuaValue> values = new ArrayList<>();
    while (at < data.length() && values.size() < most) {
      if (values.size() == Passed.MAX_VALUES) {
        throw sandbox.error(
            "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
      }
      values.add(value(0));
    }
    return Varargs.of(values.toArray(LuaValue[]::new));
  }

  private LuaValue value(int depth) {
    sandbox.meter().onWork(1);
    int tag = (int) unsigned(1);
    if (tag < 0x80 || tag >= 0xe0) {
      return valueOf((byte) tag);
    }
    if (tag < 0xc0) {
      return tag < 0xa0 ? table(tag & 0x0f, tag < 0x90, depth) : string(tag & 0x1f);
    }
    return switch (tag) {
      case 0xc0 -> NIL;
      case 0xc2, 0xc3 -> valueOf(tag == 0xc3);
      case 0xca -> valueOf(Float.intBitsToFloat((int) unsigned(Float.BYTES)));
      case 0xcb -> valueOf(Double.longBitsToDouble(unsigned(Double.BYTES)));
      case 0xcc, 0xcd, 0xce, 0xcf -> valueOf((double) unsigned(1 << (tag - 0xcc)));
      case 0xd0, 0xd1, 0xd2, 0xd3 -> valueOf((double) signed(1 << (tag - 0xd0)));
      case 0xd9, 0xda, 0xdb -> string(unsigned(1 << (tag - 0xd9)));
      case 0xdc, 0xdd -> table(unsigned(2 << (tag - 0xdc)), false, depth);
      case 0xde, 0xdf -> table(unsigned(2 << (tag - 0xde)), true, depth);
      default -> throw sandbox.error("Bad data format in input.");
    };
  }

  private LuaValue table(long count, boolean isMap, int depth) {
    if (depth == Sandbox.MAX_NESTING) {
      throw Halt.beyond(Sandbox.MAX_NESTING + " nested tables");
    }
    LuaTable table = sandbox.table();
    for (long i = 1; i <= count; i++) {
      sandbox.put(table, isMap ? value(depth + 1) : valueOf((double) i), value(depth + 1));
    }
    return table;
  }

  private LuaValue string(long length) {
    int from = take(length);
    return sandbox.part(data, from, at);
  }

  private long signed(int bytes) {
    int spare = Long.SIZE - Byte.SIZE * bytes;
    return unsigned(bytes) << spare >> spare;
  }

  private long unsigned(int bytes) {
    long bits = 0;
    for (int i = take(bytes); i < at; i++) {
      bits = bits << Byte.SIZE | data.byteAt(i);
    }
    return bits;
  }

  /** Returns where they begin. */
  private int take(long bytes) {
    if (bytes > data.length() - at) {
      throw sandbox.error("Missing bytes in input.");
    }
    at += (int) bytes;
    return at - (int) bytes;
  }
}
