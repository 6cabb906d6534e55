package io.cartwheel.resp.command.script;

import static io.cartwheel.resp.lua.LuaValue.NIL;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.lua.Chunk;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.List;

/**
 * What a client gets of a script's result. It is written as RESP at once, so that the meter sees
 * its true size: a table may hold another many times, or itself.
 *
 * @param version of the client's protocol
 * @param hasBooleans whether the script has chosen RESP3 for itself
 */
record LuaToReply(Sandbox sandbox, int version, boolean hasBooleans, MeteredBytes out) {

  /** An error is cut here: unlike values, errors are kept without being counted. */
  private static final int MAX_ERROR_BYTES = 8 << 10;

  /** As {@link Effects#with} wants it. */
  Reply of(LuaValue result) {
    if (field(result, "err") instanceof LuaString text) {
      return new Reply.Error(errorText(text));
    }
    write(result, 0);
    return Reply.bulk(out.toBytes());
  }

  /** The reply of a script that has not caught an error. */
  static Reply of(ScriptError error, Source source) {
    String place = (source.isFunction() ? Chunk.LIBRARY : Chunk.SCRIPT) + ":" + error.line();
    return new Reply.Error(textOf(error) + " script: " + source.name() + ", on @" + place + ".");
  }

  /** With its code. */
  static String textOf(ScriptError error) {
    LuaValue value = error.value();
    LuaValue own = field(value, "err");
    return own.isStringOrNumber()
        ? errorText(own)
        : "ERR "
            + (value.isStringOrNumber()
                ? errorText(value)
                : value.isNil() || value.isBoolean() ? Coercion.text(value) : "unknown error");
  }

  private static String errorText(LuaValue text) {
    return Args.quoted(Coercion.string(text).toBytes(), MAX_ERROR_BYTES);
  }

  private void write(LuaValue value, int depth) {
    sandbox.meter().onInstruction();
    if (value instanceof LuaString string) {
      blob('$', "", string);
    } else if (value instanceof LuaNumber number) {
      line(':', Long.toString(Numerals.signed(number.value())));
    } else if (value instanceof LuaTable table) {
      table(table, depth + 1);
    } else if (value.isBoolean() && hasBooleans) {
      encode(new Reply.Bool(value.isTrue()));
    } else {
      encode(value == LuaValue.TRUE ? Reply.ONE : Reply.NULL);
    }
  }

  private void table(LuaTable table, int depth) {
    if (depth > Sandbox.MAX_NESTING) {
      throw Halt.beyond(Sandbox.MAX_NESTING + " nested tables");
    }
    LuaValue verbatim = field(table, "verbatim_string");
    if (field(table, "err") instanceof LuaString text) {
      encode(new Reply.Error(errorText(text)));
    } else if (field(table, "ok") instanceof LuaString text) {
      encode(new Reply.Simple(Args.quoted(text.toBytes(), text.length())));
    } else if (field(table, "double") instanceof LuaNumber number) {
      encode(new Reply.Double(number.value()));
    } else if (field(table, "big_number") instanceof LuaString digits) {
      bigNumber(Coercion.text(digits).replace('\r', ' ').replace('\n', ' '));
    } else if (field(verbatim, "format") instanceof LuaString format
        && field(verbatim, "string") instanceof LuaString text) {
      String kind = (Coercion.text(format) + "   ").substring(0, 3) + ":";
      blob(version == 3 ? '=' : '$', version == 3 ? kind : "", text);
    } else if (field(table, "map") instanceof LuaTable map) {
      keyed(sandbox.entries(map), true, depth);
    } else if (field(table, "set") instanceof LuaTable set) {
      keyed(sandbox.entries(set), false, depth);
    } else {
      array(table, depth);
    }
  }

  private void array(LuaTable table, int depth) {
    int count = 0;
    while (!sandbox.get(table, count + 1).isNil()) {
      count++;
    }
    line('*', Integer.toString(count));
    for (int i = 1; i <= count; i++) {
      write(table.get(i), depth);
    }
  }

  private void keyed(List<LuaValue> entries, boolean isMap, int depth) {
    line(
        version == 2 ? '*' : isMap ? '%' : '~',
        Integer.toString(isMap && version == 2 ? entries.size() : entries.size() / 2));
    for (int i = 0; i < entries.size(); i += isMap ? 1 : 2) {
      write(entries.get(i), depth);
    }
  }

  private void bigNumber(String digits) {
    if (version == 3) {
      line('(', digits);
    } else {
      blob('$', "", LuaValue.valueOf(digits));
    }
  }

  private void blob(char type, String prefix, LuaString bytes) {
    line(type, Integer.toString(prefix.length() + bytes.length()));
    out.add(prefix).add(bytes).add("\r\n");
  }

  private void line(char type, String text) {
    out.add(type + text + "\r\n");
  }

  private void encode(Reply reply) {
    out.add(new LuaString(RespEncoder.encode(reply, version)));
  }

  private static LuaValue field(LuaValue value, String name) {
    return value instanceof LuaTable table ? table.get(LuaValue.valueOf(name)) : NIL;
  }
}
