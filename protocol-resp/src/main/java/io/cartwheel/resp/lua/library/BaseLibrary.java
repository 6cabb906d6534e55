package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.FALSE;
import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.TRUE;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Builtin;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaFunction;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Numerals;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Lua's basic functions. */
final class BaseLibrary {
  private static final Builtin NEXT = new Builtin(BaseLibrary::next);
  private static final Builtin NEXT_INDEX = new Builtin(BaseLibrary::nextIndex);
  private static final LuaString TO_STRING = valueOf("__tostring");
  private static final LuaString METATABLE = valueOf("__metatable");
  private static final LuaString ERR = valueOf("err");

  /** Made once: scripts call {@code type} often. */
  private static final Map<String, LuaString> TYPE_NAMES = new ConcurrentHashMap<>();

  /** A handler that fails is given its own error; in Lua, until the stack is full. */
  private static final int MAX_HANDLER_CALLS = 200;

  private BaseLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .with("_VERSION", valueOf("Lua 5.1"))
        .function("next", BaseLibrary::next)
        .function("pairs", in -> Varargs.of(NEXT, in.table(1), NIL))
        .function("ipairs", in -> Varargs.of(NEXT_INDEX, in.table(1), valueOf(0)))
        .function("type", in -> TYPE_NAMES.computeIfAbsent(in.any(1).typeName(), LuaValue::valueOf))
        .function("tostring", BaseLibrary::toText)
        .function("tonumber", BaseLibrary::toNumber)
        .function("select", BaseLibrary::select)
        .function("unpack", BaseLibrary::unpack)
        .function("assert", BaseLibrary::affirm)
        .function("error", BaseLibrary::error)
        .function("pcall", BaseLibrary::pcall)
        .function("xpcall", BaseLibrary::xpcall)
        .function("rawequal", in -> valueOf(in.any(1).equals(in.any(2))))
        .function("rawget", in -> in.table(1).get(in.any(2)))
        .function("rawset", BaseLibrary::rawset)
        .function("getmetatable", BaseLibrary::getMetatable)
        .function("setmetatable", BaseLibrary::setMetatable)
        .function("loadstring", Loading::fromString)
        .function("load", Loading::fromFunction)
        // The collector is the node's.
        .function("collectgarbage", in -> valueOf(0))
        .function("gcinfo", in -> valueOf(0));
  }

  private static Varargs next(Passed in) {
    return in.sandbox().next(in.table(1), in.at(2));
  }

  private static Varargs nextIndex(Passed in) {
    LuaValue index = valueOf(in.integer(2) + 1.0);
    LuaValue value = in.table(1).get(index);
    return value.isNil() ? Varargs.none() : Varargs.of(index, value);
  }

  private static Varargs toText(Passed in) {
    LuaValue value = in.any(1);
    LuaValue method = in.sandbox().metamethod(value, TO_STRING);
    if (!method.isNil()) {
      return in.sandbox().call(method, value).first();
    }
    return value instanceof LuaString ? value : in.sandbox().string(Coercion.text(value));
  }

  private static Varargs toNumber(Passed in) {
    int base = in.integer(2, 10);
    if (base == 10) {
      return Coercion.number(in.any(1));
    }
    String text = Coercion.numeral(in.string(1));
    in.check(base >= Character.MIN_RADIX && base <= Character.MAX_RADIX, 2, "base out of range");
    in.sandbox().meter().onWork(text.length());
    // As C's strtoul: a negative number wraps around, and a great one becomes the greatest.
    int from = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
    from += base == 16 && text.regionMatches(true, from, "0x", 0, 2) ? 2 : 0;
    if (from == text.length()
        || text.chars().skip(from).anyMatch(c -> Character.digit(c, base) < 0)) {
      return NIL;
    }
    try {
      long bits = Long.parseUnsignedLong(text.substring(from), base);
      return valueOf(Numerals.ofUnsigned(text.startsWith("-") ? -bits : bits));
    } catch (NumberFormatException tooGreat) {
      return valueOf(0x1p64);
    }
  }

  private static Varargs select(Passed in) {
    if (in.at(1) instanceof LuaString word && word.length() > 0 && word.byteAt(0) == '#') {
      return valueOf(in.count() - 1);
    }
    int index = in.integer(1);
    int skipped = index < 0 ? in.count() + index : Math.min(index, in.count());
    in.check(skipped >= 1, 1, "index out of range");
    return in.all().skip(skipped);
  }

  private static Varargs unpack(Passed in) {
    LuaTable table = in.table(1);
    int first = in.integer(2, 1);
    long count = Math.max(0, 1L + in.integer(3, table.length()) - first);
    if (count + in.count() > Passed.MAX_VALUES) {
      throw in.sandbox().error("too many results to unpack");
    }
    LuaValue[] values = new LuaValue[(int) count];
    Arrays.setAll(values, i -> in.sandbox().get(table, first + i));
    return Varargs.of(values);
  }

  private static Varargs affirm(Passed in) {
    if (!in.any(1).isTrue()) {
      throw in.sandbox()
          .error(in.at(2).isNil() ? "assertion failed!" : Coercion.cString(in.string(2)));
    }
    return in.all();
  }

  private static Varargs error(Passed in) {
    int level = in.integer(2, 1);
    throw in.at(1).isStringOrNumber() && level > 0
        ? in.sandbox().error(level, in.text(1))
        : in.sandbox().raise(in.at(1));
  }

  /** Redis's shows the error of a command as a string, and any other table with its field err. */
  private static Varargs pcall(Passed in) {
    LuaValue function = in.any(1);
    try {
      return in.sandbox().callProtected(function, in.all().skip(1)).after(TRUE);
    } catch (ScriptError error) {
      LuaValue value = in.sandbox().caught(error);
      if (!(value instanceof LuaTable)) {
        return Varargs.of(FALSE, value);
      }
      LuaValue text = in.sandbox().index(value, ERR);
      return text.isStringOrNumber() ? Varargs.of(FALSE, text) : Varargs.of(FALSE, value, text);
    }
  }

  private static Varargs xpcall(Passed in) {
    LuaValue handler = in.any(2);
    try {
      return in.sandbox().callProtected(in.at(1), Varargs.none()).after(TRUE);
    } catch (ScriptError error) {
      return Varargs.of(FALSE, handle(in.sandbox(), handler, in.sandbox().caught(error)));
    }
  }

  private static LuaValue handle(Sandbox sandbox, LuaValue handler, LuaValue first) {
    LuaValue value = first;
    for (int i = 0; i < MAX_HANDLER_CALLS && handler instanceof LuaFunction; i++) {
      try {
        return sandbox.call(handler, value).first();
      } catch (ScriptError next) {
        value = sandbox.caught(next);
      }
    }
    return sandbox.string("error in error handling");
  }

  private static Varargs rawset(Passed in) {
    in.sandbox().put(in.table(1), in.any(2), in.any(3));
    return in.at(1);
  }

  private static Varargs getMetatable(Passed in) {
    LuaValue shown = in.sandbox().metamethod(in.any(1), METATABLE);
    return shown.isNil() ? in.sandbox().metatable(in.at(1)) : shown;
  }

  private static Varargs setMetatable(Passed in) {
    LuaTable table = in.table(1);
    in.check(
        in.count() > 1 && (in.at(2).isNil() || in.at(2) instanceof LuaTable),
        2,
        "nil or table expected");
    if (!in.sandbox().metamethod(table, METATABLE).isNil()) {
      throw in.sandbox().error("cannot change a protected metatable");
    }
    in.sandbox().setMetatable(table, in.at(2).isNil() ? null : in.table(2));
    return table;
  }
}
