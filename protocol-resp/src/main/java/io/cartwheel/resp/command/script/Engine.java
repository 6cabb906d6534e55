package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.RecentlyUsed;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.lua.Chunk;
import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.lua.ScriptError;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * The compiled scripts of a node, and the commands that they may call. Making one loads no library.
 * Safe for use by all threads.
 *
 * @param compiled by the SHA-1 of their sources
 */
record Engine(CommandTable commands, RecentlyUsed<Chunk> compiled) {
  private static final long COMPILED_BYTES = 8 << 20;

  Engine(CommandTable commands) {
    this(commands, new RecentlyUsed<>(COMPILED_BYTES, Chunk::sizeBytes));
  }

  /**
   * @throws ReplyException if it is no script
   */
  Chunk compile(Source source) throws ReplyException {
    Chunk chunk = compiled.get(source.sha());
    if (chunk == null) {
      List<String> unused = source.flags();
      try {
        chunk = Chunk.compile(source.body());
      } catch (ScriptError wrong) {
        throw new ReplyException(
            Reply.err("Error compiling script (new function): " + Coercion.text(wrong.value())));
      } catch (Halt tooLong) {
        throw new ReplyException(new Reply.Error(String.valueOf(tooLong.getMessage())));
      }
      compiled.put(source.sha(), chunk);
    }
    return chunk;
  }
}
