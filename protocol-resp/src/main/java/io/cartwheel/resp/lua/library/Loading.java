package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaFunction;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;

/** {@code loadstring} and {@code load}. They take only text: there is no precompiled form. */
final class Loading {
  /** So much of a chunk's name or first line Lua shows in an error. */
  private static final int MAX_NAME_CHARS = 59;

  private static final int MAX_QUOTED_CHARS = 43;

  private Loading() {}

  static Varargs fromString(Passed in) {
    String source = in.text(1);
    String name = shown(in.string(in.at(2).isNil() ? 1 : 2));
    in.sandbox().meter().onBytes(source.length());
    try {
      return in.sandbox().load(source, name);
    } catch (ScriptError wrong) {
      return Varargs.of(NIL, in.sandbox().caught(wrong));
    }
  }

  static Varargs fromFunction(Passed in) {
    String name = in.at(2).isNil() ? "(load)" : shown(in.string(2));
    LuaFunction reader = in.function(1);
    try {
      return in.sandbox().load(read(in.sandbox(), reader), name);
    } catch (ScriptError wrong) {
      return Varargs.of(NIL, in.sandbox().caught(wrong));
    }
  }

  private static String read(Sandbox sandbox, LuaFunction reader) {
    MeteredBytes source = new MeteredBytes(sandbox.meter());
    while (true) {
      LuaValue piece = sandbox.call(reader, Varargs.none()).first();
      if (piece.isNil() || piece.equals(LuaString.EMPTY)) {
        return source.toLua().toString();
      } else if (!piece.isStringOrNumber()) {
        throw sandbox.error("reader function must return a string");
      }
      source.add(Coercion.string(piece));
    }
  }

  private static String shown(LuaString chunkName) {
    String name = Coercion.cString(chunkName);
    if (name.startsWith("=") || name.startsWith("@")) {
      return name.substring(1, Math.min(name.length(), 1 + MAX_NAME_CHARS));
    }
    String line = name.lines().findFirst().orElse("");
    String quoted = line.substring(0, Math.min(line.length(), MAX_QUOTED_CHARS));
    return "[string \"" + quoted + (quoted.length() < name.length() ? "..." : "") + "\"]";
  }
}
