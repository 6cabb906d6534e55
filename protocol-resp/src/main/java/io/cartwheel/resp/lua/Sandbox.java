package io.cartwheel.resp.lua;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script, and all that it can change: the libraries are shared, and read-only. They
 * make their strings and tables here, so that these are counted. For one thread at a time.
 */
public final class Sandbox {
  /** So deep tables may nest where they are converted, which is done on the thread's stack. */
  public static final int MAX_NESTING = 128;

  private final Meter meter;
  private final Operators operators;
  private final Machine machine;
  private final Map<Class<?>, Object> states = new HashMap<>();
  private final long seed;

  /**
   * @param seed of {@code math.random}
   * @param stringMetatable a {@link ReadOnlyTable}, because all runs share it
   */
  public Sandbox(Meter meter, long seed, LuaTable stringMetatable) {
    this.meter = meter;
    this.seed = seed;
    this.operators = new Operators(this, meter, stringMetatable);
    this.machine = new Machine(this, meter, operators);
    meter.measure(machine);
  }

  /**
   * Returns the first result of a script.
   *
   * @param globals all that it can reach: a {@link ReadOnlyTable}, so that it cannot set any
   * @throws ScriptError that it has not caught
   * @throws Halt if it was ended
   */
  public LuaValue run(Chunk chunk, LuaTable globals) {
    // Its constants are among what an instruction may compare.
    meter.onBytes(chunk.sourceBytes);
    return run(new Closure(chunk), Varargs.none(), globals);
  }

  /** The same for a function that an earlier run in this sandbox has made. */
  public LuaValue run(LuaValue function, Varargs arguments, LuaTable globals) {
    machine.globals = globals;
    // What the caller has allocated is reachable from the call, and must not count twice.
    frame().allocatedBytes = 0;
    Varargs results = call(function, arguments);
    // The result stays in memory while the caller converts it.
    frame().pending = results;
    return results.first();
  }

  /**
   * Compiles a source that the script has made.
   *
   * @param name what errors call it
   * @throws ScriptError if it is no Lua
   */
  public LuaFunction load(String source, String name) {
    Chunk chunk = Chunk.load(source, name, machine.nesting(), meter);
    meter.onBytes(chunk.sizeBytes() + name.length());
    return new Closure(chunk);
  }

  /**
   * @throws ScriptError for whatever error
   */
  public Varargs call(LuaValue function, Varargs arguments) {
    return machine.call(function, arguments);
  }

  /**
   * Runs a suspended coroutine, and returns what it yields or returns.
   *
   * @throws ScriptError that has ended it
   */
  public Varargs resume(Coroutine coroutine, Varargs arguments) {
    return machine.resume(coroutine, arguments);
  }

  /** Makes the running coroutine yield the results of the builtin that calls this. */
  public void suspend() {
    machine.suspend();
  }

  /** The running coroutine, or nil. */
  public LuaValue coroutine() {
    Coroutine running = machine.running();
    return running == null ? NIL : running;
  }

  public Meter meter() {
    return meter;
  }

  public long seed() {
    return seed;
  }

  Frame frame() {
    return machine.top();
  }

  /** Whether the script is certain to drop the result of the builtin that is running. */
  public boolean isResultDiscarded() {
    return frame().isResultDiscarded();
  }

  /** As {@link #call}, for a builtin that returns a status and then the function's results. */
  public Varargs callProtected(LuaValue function, Varargs arguments) {
    frame().isProtectedCall = true;
    return call(function, arguments);
  }

  /** What a library remembers during this run. */
  public <T> T state(Class<T> kind, Supplier<T> first) {
    return kind.cast(states.computeIfAbsent(kind, _ -> first.get()));
  }

  /** Of a library's function, which blames its caller. */
  public ScriptError error(String message) {
    return error(1, message);
  }

  /** Blames the function that runs (0), its caller (1), and so on. */
  public ScriptError error(int level, String message) {
    return frame().error(level, message);
  }

  /** An error that is this very value. */
  public ScriptError raise(LuaValue value) {
    return new ScriptError(value, frame().line());
  }

  /** The value of an error, which is the script's to keep from here on. */
  public LuaValue caught(ScriptError error) {
    LuaValue value = error.value();
    meter.onSlowCall();
    meter.onBytes(
        (long) Meter.OBJECT_BYTES + (value instanceof LuaString text ? text.length() : 0));
    return value;
  }

  public LuaString string(String text) {
    meter.onBytes((long) Meter.OBJECT_BYTES + text.length());
    return valueOf(text);
  }

  /**
   * @param bytes never to be changed
   */
  public LuaString string(byte[] bytes) {
    meter.onBytes((long) Meter.OBJECT_BYTES + bytes.length);
    return new LuaString(bytes);
  }

  /** From one index up to another, exclusive, both counted from 0. */
  public LuaString part(LuaString string, int from, int to) {
    meter.onBytes((long) Meter.OBJECT_BYTES + to - from);
    return new LuaString(Arrays.copyOfRange(string.bytes, from, to));
  }

  public LuaTable table() {
    return machine.newTable(0, 0);
  }

  /** A table with one field. */
  public LuaTable table(String field, LuaValue value) {
    LuaTable table = table();
    put(table, valueOf(field), value);
    return table;
  }

  /** Without metamethods. */
  public void put(LuaTable table, LuaValue key, LuaValue value) {
    meter.onInstruction();
    operators.put(table, key, value);
  }

  /** Without metamethods. */
  public LuaValue get(LuaTable table, int index) {
    meter.onInstruction();
    return table.get(index);
  }

  /** With metamethods. */
  public LuaValue index(LuaValue indexed, LuaValue key) {
    meter.onInstruction();
    return operators.index(indexed, key);
  }

  /** Lua's {@code next}. */
  public Varargs next(LuaTable table, LuaValue key) {
    meter.onInstruction();
    Varargs entry = table.next(key);
    if (entry == null) {
      throw error(0, "invalid key to 'next'");
    }
    return entry;
  }

  /** Its keys and values in turn. */
  public List<LuaValue> entries(LuaTable table) {
    List<LuaValue> entries = new ArrayList<>();
    for (Varargs entry = next(table, NIL); entry != NIL; entry = next(table, entry.first())) {
      meter.onBytes(Meter.OBJECT_BYTES);
      entries.add(entry.first());
      entries.add(entry.at(2));
    }
    return entries;
  }

  /** Nil if it has none. */
  public LuaValue metatable(LuaValue value) {
    LuaTable metatable = operators.metatable(value);
    return metatable == null ? NIL : metatable;
  }

  public void setMetatable(LuaTable table, @Nullable LuaTable metatable) {
    operators.requireWritable(table);
    table.metatable = metatable;
  }

  /** A field of its metatable, or nil. */
  public LuaValue metamethod(LuaValue value, LuaString event) {
    return operators.metamethod(value, event);
  }

  /** Lua's {@code <}. */
  public boolean isLess(LuaValue left, LuaValue right) {
    meter.onInstruction();
    return operators.isLess(left, right);
  }
}
