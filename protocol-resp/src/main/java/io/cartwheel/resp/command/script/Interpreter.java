package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Chunk;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Meter;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.lua.library.Libraries;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** One run of a script. */
final class Interpreter {
  private final Engine engine;
  private final ScriptCall call;
  private final ScriptKeys keys;
  private final Meter meter;

  Interpreter(Engine engine, ScriptCall call, ScriptKeys keys, Meter meter) {
    this.engine = engine;
    this.call = call;
    this.keys = keys;
    this.meter = meter;
  }

  /**
   * Throws what its {@link ScriptKeys} do.
   *
   * @return {@code Evaluated}; or {@code Aborted}, and then nothing may be stored
   */
  UpdateResult run() {
    try {
      return evaluate(engine.compile(call.source()));
    } catch (ReplyException refused) {
      return new UpdateResult.Aborted(refused.reply());
    } catch (Halt halt) {
      if (halt.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      return new UpdateResult.Aborted(new Reply.Error(String.valueOf(halt.getMessage())));
    }
  }

  private UpdateResult evaluate(Chunk chunk) {
    Effects effects = new Effects();
    RedisLibrary redis =
        new RedisLibrary(new InnerCommands(engine.commands(), call, keys, effects), effects);
    Sandbox sandbox = new Sandbox(meter, call.caller().seed(), Libraries.STRING_METATABLE);
    ReplyToLua values = new ReplyToLua(sandbox, false);
    List<Reply> words = call.words().stream().map(Reply::bulk).toList();
    ReadOnlyTable globals =
        Libraries.globals()
            .with("redis", redis.table())
            .with("KEYS", values.array(words.subList(0, call.keyCount())))
            .with("ARGV", values.array(words.subList(call.keyCount(), words.size())));
    meter.onSlowCall();
    try {
      LuaValue result = sandbox.run(chunk, globals);
      return effects.with(
          new LuaToReply(
                  sandbox,
                  call.caller().protocolVersion(),
                  redis.isResp3(),
                  new MeteredBytes(meter))
              .of(result));
    } catch (ScriptError uncaught) {
      // As in Redis, what it has done until then stays.
      return effects.with(LuaToReply.of(uncaught, call.source().sha()));
    } catch (RuntimeException fault) {
      throw Halt.ofFault(fault);
    } catch (StackOverflowError deep) {
      // Calls and nesting are bounded, so this thread has an unusually small stack.
      throw Halt.beyond("the stack");
    }
  }
}
