package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.lua.compiler.Instruction;
import io.cartwheel.resp.lua.compiler.LuaCompiler;
import io.cartwheel.resp.lua.compiler.Name;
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

  /** What errors call a script, as in Redis. */
  private static final String SCRIPT = "user_script";

  private static final int WORK_PER_SOURCE_BYTE = 4;

  final String name;
  final Prototype prototype;
  final Instruction[] code;
  final LuaValue[] constants;
  final Chunk[] functions;

  private final long sizeBytes;

  private Chunk(String name, Prototype prototype, Map<String, LuaString> strings) {
    this.name = name;
    this.prototype = prototype;
    code = prototype.code().toArray(new Instruction[0]);
    constants = new LuaValue[prototype.constants().size()];
    functions = new Chunk[prototype.functions().size()];
    for (int i = 0; i < constants.length; i++) {
      constants[i] = valueOf(prototype.constants().get(i), strings);
    }
    for (int i = 0; i < functions.length; i++) {
      functions[i] = new Chunk(name, prototype.functions().get(i), strings);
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
   * @throws ScriptError with a string, if it is no Lua
   * @throws Halt beyond a bound
   */
  public static Chunk compile(byte[] source, Meter meter) {
    String text = new String(source, ISO_8859_1);
    int from = text.startsWith("#!") ? Math.max(0, text.indexOf('\n')) : 0;
    return compile(text.substring(from), SCRIPT, 0, meter);
  }

  /**
   * @param nesting of the calls that are on the thread's stack; as in Lua, the source may nest that
   *     much less
   */
  static Chunk compile(String source, String name, int nesting, Meter meter) {
    if (source.length() > MAX_SOURCE_BYTES) {
      throw Halt.beyond(MAX_SOURCE_BYTES + " bytes of source");
    }
    meter.onWork((long) WORK_PER_SOURCE_BYTE * source.length());
    try {
      return new Chunk(name, LuaCompiler.compile(source, nesting), new HashMap<>());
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
    Set<List<Name>> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Instruction instruction : code) {
      if (counted.add(instruction.operandNames())) {
        for (Name operand : instruction.operandNames()) {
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
