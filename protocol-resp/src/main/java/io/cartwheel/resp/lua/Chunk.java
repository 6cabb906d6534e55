package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.lua.compiler.Instruction;
import io.cartwheel.resp.lua.compiler.LuaCompiler;
import io.cartwheel.resp.lua.compiler.OperandName;
import io.cartwheel.resp.lua.compiler.Prototype;
import io.cartwheel.resp.lua.compiler.SyntaxError;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compiled Lua, ready to run: a function and those inside it. Safe for use by all threads. */
public final class Chunk {
  /** It is compiled on a loop, and travels with each call. */
  public static final int MAX_SOURCE_BYTES = 256 << 10;

  /** What errors call a script and a library, as in Redis. */
  public static final String SCRIPT = "user_script";

  public static final String LIBRARY = "user_function";

  private static final int WORK_PER_SOURCE_BYTE = 4;

  final String name;
  final Prototype prototype;
  final Instruction[] code;
  final LuaValue[] constants;
  final Chunk[] functions;

  /** Of the whole source that it is a part of. */
  final int sourceBytes;

  /** Whether it belongs to one run, and so counts as memory of that run. */
  final boolean isLoadedByScript;

  private final long sizeBytes;

  /** What the functions of one source share. */
  private record Origin(
      String name, int sourceBytes, boolean isLoadedByScript, Map<String, LuaString> strings) {}

  private Chunk(Origin origin, Prototype prototype) {
    this.name = origin.name;
    this.sourceBytes = origin.sourceBytes;
    this.isLoadedByScript = origin.isLoadedByScript;
    this.prototype = prototype;
    code = prototype.code().toArray(new Instruction[0]);
    constants = new LuaValue[prototype.constants().size()];
    functions = new Chunk[prototype.functions().size()];
    for (int i = 0; i < constants.length; i++) {
      constants[i] = valueOf(prototype.constants().get(i), origin.strings);
    }
    for (int i = 0; i < functions.length; i++) {
      functions[i] = new Chunk(origin, prototype.functions().get(i));
    }
    sizeBytes = measure();
  }

  /** Equal strings become one object, which tables recognise without comparing bytes. */
  private static LuaValue valueOf(Object constant, Map<String, LuaString> strings) {
    if (constant instanceof String text) {
      return strings.computeIfAbsent(text, LuaValue::valueOf);
    } else if (constant instanceof Double number) {
      return LuaValue.valueOf(number);
    }
    return constant instanceof Boolean truth ? LuaValue.valueOf(truth) : LuaValue.NIL;
  }

  /**
   * Compiles a script, whose first line may be a shebang.
   *
   * @param name what errors call it
   * @throws ScriptError with a string, if it is no Lua
   * @throws Halt beyond a bound
   */
  public static Chunk compile(byte[] source, String name) {
    String text = new String(source, ISO_8859_1);
    int from = text.startsWith("#!") ? Math.max(0, text.indexOf('\n')) : 0;
    return compile(text.substring(from), name, 0, false);
  }

  /**
   * Compiles a source that a running script has made.
   *
   * @param nesting of the calls that are on the thread's stack; as in Lua, the source may nest that
   *     much less
   */
  static Chunk load(String source, String name, int nesting, Meter meter) {
    meter.onWork((long) WORK_PER_SOURCE_BYTE * source.length());
    return compile(source, name, nesting, true);
  }

  private static Chunk compile(String source, String name, int nesting, boolean isLoadedByScript) {
    if (source.length() > MAX_SOURCE_BYTES) {
      throw Halt.beyond(MAX_SOURCE_BYTES + " bytes of source");
    }
    try {
      return new Chunk(
          new Origin(name, source.length(), isLoadedByScript, new HashMap<>()),
          LuaCompiler.compile(source, nesting));
    } catch (SyntaxError wrong) {
      throw new ScriptError(LuaValue.valueOf(name + ":" + wrong.getMessage()), 0);
    }
  }

  /** About what it takes on the heap. */
  public long sizeBytes() {
    return sizeBytes;
  }

  private long measure() {
    long objects = 8L + code.length + 2L * constants.length;
    long bytes = (long) Integer.BYTES * prototype.upvalues().length;
    for (LuaValue constant : constants) {
      bytes += constant instanceof LuaString string ? 2L * string.length() : 0;
    }
    Set<List<OperandName>> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Instruction instruction : code) {
      if (counted.add(instruction.operandNames())) {
        for (OperandName operand : instruction.operandNames()) {
          objects += 2;
          bytes += operand.text().length();
        }
      }
    }
    for (Chunk function : functions) {
      bytes += function.sizeBytes;
    }
    return bytes + objects * Meter.OBJECT_BYTES;
  }
}
