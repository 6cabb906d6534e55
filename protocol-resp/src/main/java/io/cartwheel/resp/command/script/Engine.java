package io.cartwheel.resp.command.script;

import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.RecentlyUsed;
import io.cartwheel.resp.lua.Chunk;

/**
 * What all runs of scripts share. Making one loads no library. Safe for use by all threads.
 *
 * @param compiled by the SHA-1 of their sources
 */
record Engine(CommandTable commands, RecentlyUsed<Chunk> compiled) {
  private static final long COMPILED_BYTES = 8 << 20;

  Engine(CommandTable commands) {
    this(commands, new RecentlyUsed<>(COMPILED_BYTES, Chunk::sizeBytes));
  }
}
