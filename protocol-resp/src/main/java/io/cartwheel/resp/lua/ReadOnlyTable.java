package io.cartwheel.resp.lua;

import java.util.function.Function;

/** A table that no script can change. Once it is filled, all threads may share it. */
public final class ReadOnlyTable extends LuaTable {
  public ReadOnlyTable() {
    super(0, 0);
  }

  /** A copy, to which one run can add fields of its own. */
  public ReadOnlyTable(ReadOnlyTable shared) {
    super(shared);
  }

  /** Adds a field. */
  public ReadOnlyTable with(String name, LuaValue value) {
    put(valueOf(name), value, () -> {});
    return this;
  }

  /** Spares each run's copy a rehash when it adds up to so many fields. */
  public ReadOnlyTable withRoomFor(int fields) {
    reserve(fields);
    return this;
  }

  /** Adds a function. */
  public ReadOnlyTable function(String name, Function<Passed, Varargs> body) {
    return with(name, new Builtin(body));
  }

  /** What it lacks is asked of this function. */
  public ReadOnlyTable orElse(Function<Passed, Varargs> index) {
    metatable = new ReadOnlyTable().function("__index", index);
    return this;
  }
}
