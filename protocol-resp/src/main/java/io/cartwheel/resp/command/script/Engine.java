package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.RecentlyUsed;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.lua.Chunk;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.protocol.Reply;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The compiled scripts and libraries of a node, each by the SHA-1 of its source, and the commands
 * that they may call. Making one loads no class of the interpreter. Safe for use by all threads.
 */
record Engine(
    CommandTable commands,
    RecentlyUsed<Chunk> scripts,
    RecentlyUsed<Chunk> libraries,
    DistinctMicros micros,
    WriteHistory writes,
    LongSupplier clockNanos,
    Supplier<String> redisVersion) {
  private static final long COMPILED_BYTES = 8 << 20;

  Engine(CommandTable commands, LongSupplier clockNanos, Supplier<String> redisVersion) {
    this(
        commands,
        new RecentlyUsed<>(COMPILED_BYTES, Chunk::sizeBytes),
        new RecentlyUsed<>(COMPILED_BYTES, Chunk::sizeBytes),
        new DistinctMicros(),
        new WriteHistory(),
        clockNanos,
        redisVersion);
  }

  /** Null unless it has been compiled lately. */
  @Nullable Chunk find(Source source) {
    return (source.isFunction() ? libraries : scripts).get(source.sha());
  }

  /**
   * @throws ReplyException if it is no script
   */
  Chunk compile(Source source) throws ReplyException {
    if (source.isFunction()) {
      return compileLibrary(source.sha(), source.body());
    }
    Chunk chunk = scripts.get(source.sha());
    if (chunk == null) {
      var _ = source.flags();
      chunk = compile(source.body(), Chunk.SCRIPT, "Error compiling script (new function): ");
      scripts.put(source.sha(), chunk);
    }
    return chunk;
  }

  Chunk compileLibrary(String sha, byte[] code) throws ReplyException {
    Chunk chunk = libraries.get(sha);
    if (chunk == null) {
      chunk = compile(code, Chunk.LIBRARY, "Error compiling function: ");
      libraries.put(sha, chunk);
    }
    return chunk;
  }

  private static Chunk compile(byte[] code, String name, String errorPrefix) throws ReplyException {
    try {
      return Chunk.compile(code, name);
    } catch (ScriptError wrong) {
      throw new ReplyException(Reply.err(errorPrefix + Coercion.text(wrong.value())));
    } catch (Halt tooLong) {
      throw new ReplyException(new Reply.Error(String.valueOf(tooLong.getMessage())));
    }
  }
}
