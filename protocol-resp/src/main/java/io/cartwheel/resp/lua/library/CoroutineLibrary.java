package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.FALSE;
import static io.cartwheel.resp.lua.LuaValue.TRUE;

import io.cartwheel.resp.lua.Builtin;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Coroutine;
import io.cartwheel.resp.lua.LuaFunction;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.Varargs;

/** {@code coroutine} */
final class CoroutineLibrary {
  private static final int COROUTINE_OBJECTS = 4;

  private CoroutineLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .function("create", CoroutineLibrary::create)
        .function("resume", in -> resume(in.sandbox(), coroutine(in), in.all().skip(1)))
        .function("wrap", CoroutineLibrary::wrap)
        .function("yield", CoroutineLibrary::suspend)
        .function("status", in -> in.sandbox().string(coroutine(in).status()))
        .function("running", in -> in.sandbox().coroutine());
  }

  private static Coroutine create(Passed in) {
    if (!(in.at(1) instanceof LuaFunction body) || body instanceof Builtin) {
      throw in.bad(1, "Lua function expected");
    }
    in.sandbox().meter().onBytes((long) COROUTINE_OBJECTS * Meter.OBJECT_BYTES);
    return new Coroutine(body);
  }

  private static Coroutine coroutine(Passed in) {
    if (in.at(1) instanceof Coroutine coroutine) {
      return coroutine;
    }
    throw in.bad(1, "coroutine expected");
  }

  private static Varargs resume(Sandbox sandbox, Coroutine coroutine, Varargs arguments) {
    if (!coroutine.isSuspended()) {
      return Varargs.of(
          FALSE, sandbox.string("cannot resume " + coroutine.status() + " coroutine"));
    }
    try {
      return sandbox.resume(coroutine, arguments).after(TRUE);
    } catch (ScriptError error) {
      return Varargs.of(FALSE, sandbox.caught(error));
    }
  }

  private static Varargs wrap(Passed in) {
    Coroutine coroutine = create(in);
    return new Builtin(
        call -> {
          Varargs outcome = resume(call.sandbox(), coroutine, call.all());
          if (outcome.first().isTrue()) {
            return outcome.skip(1);
          }
          LuaValue error = outcome.at(2);
          throw error.isStringOrNumber()
              ? call.sandbox().error(Coercion.text(error))
              : call.sandbox().raise(error);
        },
        coroutine);
  }

  private static Varargs suspend(Passed in) {
    in.sandbox().suspend();
    return in.all();
  }
}
