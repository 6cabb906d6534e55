package io.cartwheel.resp.lua.library;

import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Varargs;

/** The global names of scripts. */
public final class Libraries {
  private static final long LOADED_NANOS = System.nanoTime();

  /** _G, KEYS, ARGV, and the two names of the server's table. */
  private static final int GLOBALS_PER_RUN = 5;

  private static final ReadOnlyTable STRING = StringLibrary.table();
  private static final ReadOnlyTable SHARED =
      BaseLibrary.table()
          .with("string", STRING)
          .with("coroutine", CoroutineLibrary.table())
          .with("table", TableLibrary.table())
          .with("math", MathLibrary.table())
          .with("os", new ReadOnlyTable().function("clock", in -> LuaValue.valueOf(clockSeconds())))
          .with("bit", BitLibrary.table())
          .with("struct", Struct.table())
          .with("cjson", JsonLibrary.table())
          .with(
              "cmsgpack",
              new ReadOnlyTable()
                  .function("pack", MessagePackWriter::pack)
                  .function("unpack", MessagePackReader::unpackAll)
                  .function("unpack_one", in -> MessagePackReader.unpack(in, 1, in.integer(2, 0)))
                  .function(
                      "unpack_limit",
                      in -> MessagePackReader.unpack(in, in.integer(2), in.integer(3, 0))))
          .orElse(Libraries::refuse)
          .withRoomFor(GLOBALS_PER_RUN);

  /** Gives strings their methods. */
  public static final ReadOnlyTable STRING_METATABLE = new ReadOnlyTable().with("__index", STRING);

  private Libraries() {}

  /** For one run, which adds its own. */
  public static ReadOnlyTable globals() {
    ReadOnlyTable globals = new ReadOnlyTable(SHARED);
    return globals.with("_G", globals);
  }

  /** Makes it an error to read what a table lacks, as with the globals. */
  public static ReadOnlyTable strict(ReadOnlyTable table) {
    return table.orElse(Libraries::refuse);
  }

  private static Varargs refuse(Passed in) {
    throw in.sandbox()
        .error("Script attempted to access nonexistent global variable '" + in.text(2) + "'");
  }

  /** Scripts time themselves by differences of it, so it advances, unlike TIME. */
  private static double clockSeconds() {
    return (System.nanoTime() - LOADED_NANOS) / 1e9;
  }
}
