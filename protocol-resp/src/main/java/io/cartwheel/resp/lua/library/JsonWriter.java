package io.cartwheel.resp.lua.library;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;
import java.util.HexFormat;
import java.util.List;

/** {@code cjson.encode} */
record JsonWriter(Sandbox sandbox, JsonSettings settings, MeteredBytes out) {
  static Varargs encode(Passed in) {
    in.check(in.count() == 1, 1, "expected 1 argument");
    MeteredBytes out = new MeteredBytes(in.sandbox().meter());
    new JsonWriter(in.sandbox(), JsonSettings.of(in), out).write(in.at(1), 1);
    return out.toLua();
  }

  private void write(LuaValue value, int depth) {
    sandbox.meter().onInstruction();
    if (value instanceof LuaString string) {
      string(string);
    } else if (value instanceof LuaNumber number) {
      out.add(numeral(number));
    } else if (value instanceof LuaTable table) {
      table(table, depth);
    } else if (value.isBoolean()) {
      out.add(Coercion.text(value));
    } else if (value.isNil() || value == LuaValue.NULL) {
      out.add("null");
    } else {
      throw refusal(value, "type not supported");
    }
  }

  private void table(LuaTable table, int depth) {
    if (depth > settings.encodeDepth) {
      throw sandbox.error("Cannot serialise, excessive nesting (" + depth + ")");
    }
    List<LuaValue> entries = sandbox.entries(table);
    int length = lengthAsArray(table, entries);
    if (length > 0) {
      for (int i = 0; i < length; i++) {
        out.add(i == 0 ? '[' : ',');
        write(table.get(i + 1), depth + 1);
      }
      out.add(']');
      return;
    }
    out.add('{');
    for (int i = 0; i < entries.size(); i += 2) {
      LuaValue key = entries.get(i);
      if (!key.isStringOrNumber()) {
        throw refusal(key, "table key must be a number or string");
      }
      out.add(i == 0 ? "" : ",");
      string(key instanceof LuaNumber number ? LuaValue.valueOf(numeral(number)) : (LuaString) key);
      out.add(':');
      write(entries.get(i + 1), depth + 1);
    }
    out.add('}');
  }

  /** Not positive if it is an object. */
  private int lengthAsArray(LuaTable table, List<LuaValue> entries) {
    int length = 0;
    for (int i = 0; i < entries.size(); i += 2) {
      double key = entries.get(i) instanceof LuaNumber number ? number.value() : 0;
      if (key < 1 || key != Math.rint(key)) {
        return 0;
      }
      if (key > length) {
        // In Redis a key beyond 32 bits, such as a time in milliseconds, makes the length negative.
        length = key <= Integer.MAX_VALUE ? (int) key : Integer.MIN_VALUE;
      }
    }
    boolean isSparse =
        settings.sparseRatio > 0
            && length > Math.max(settings.sparseSafe, entries.size() / 2L * settings.sparseRatio);
    if (isSparse && !settings.convertsSparse) {
      throw refusal(table, "excessively sparse array");
    }
    return isSparse ? 0 : length;
  }

  private String numeral(LuaNumber number) {
    if (!Double.isFinite(number.value()) && !settings.encodesInvalidNumbers) {
      throw refusal(number, "must not be NaN or Inf");
    }
    return Numerals.general(number.value(), settings.digits);
  }

  private void string(LuaString string) {
    out.add('"');
    int copied = 0;
    for (int i = 0; i < string.length(); i++) {
      int c = string.byteAt(i);
      if (c < ' ' || c == '"' || c == '\\' || c == '/' || c == 0x7f) {
        int escape = JsonReader.ESCAPED.indexOf(c);
        out.add(string, copied, i).add('\\');
        out.add(
            escape < 0
                ? "u" + HexFormat.of().toHexDigits((char) c)
                : JsonReader.ESCAPES.substring(escape, escape + 1));
        copied = i + 1;
      }
    }
    out.add(string, copied, string.length()).add('"');
  }

  private ScriptError refusal(LuaValue value, String why) {
    return sandbox.error("Cannot serialise " + value.typeName() + ": " + why);
  }
}
