package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Chunk;
import io.cartwheel.resp.lua.Coercion;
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
  private final Scout scout;

  Interpreter(Engine engine, ScriptCall call, ScriptKeys keys, Meter meter) {
    this.engine = engine;
    this.call = call;
    this.keys = keys;
    this.meter = meter;
    this.scout = new Scout(keys, meter);
  }

  /**
   * @throws ReplyException if it is no script
   */
  static Chunk compile(Engine engine, Source source) throws ReplyException {
    Chunk chunk = engine.compiled().get(source.sha());
    if (chunk == null) {
      List<String> unused = source.flags();
      try (Meter meter = new Meter(0)) {
        chunk = Chunk.compile(source.body(), meter);
      } catch (ScriptError wrong) {
        throw new ReplyException(
            Reply.err("Error compiling script (new function): " + Coercion.text(wrong.value())));
      } catch (Halt halt) {
        throw new ReplyException(replyTo(halt));
      }
      engine.compiled().put(source.sha(), chunk);
    }
    return chunk;
  }

  /**
   * Throws what a draft does.
   *
   * @return {@code Evaluated}; or, and then nothing may be stored, {@code Aborted} or {@code
   *     Undeclared}
   */
  UpdateResult run() {
    UpdateResult outcome;
    try {
      outcome = evaluate(compile(engine, call.source()));
    } catch (ReplyException refused) {
      outcome = new UpdateResult.Aborted(refused.reply());
    } catch (Halt halt) {
      // What follows from made-up replies means nothing.
      outcome = new UpdateResult.Aborted(scout.isOut() ? Reply.NULL : replyTo(halt));
    }
    if (scout.hasMissedRows()) {
      throw new CacheMiss();
    }
    return scout.isOut() ? new UpdateResult.Undeclared(List.copyOf(scout.undeclared())) : outcome;
  }

  private static Reply replyTo(Halt halt) {
    if (halt.getCause() instanceof RuntimeException cause) {
      throw cause;
    }
    return new Reply.Error(String.valueOf(halt.getMessage()));
  }

  private UpdateResult evaluate(Chunk chunk) {
    Effects effects = new Effects();
    RedisLibrary redis =
        new RedisLibrary(new InnerCommands(engine.commands(), call, keys, scout, effects), effects);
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
