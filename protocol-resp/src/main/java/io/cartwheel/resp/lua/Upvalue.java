package io.cartwheel.resp.lua;

/** A captured variable: a register of its frame while it is in scope, then a cell of its own. */
final class Upvalue {
  private LuaValue[] cells;
  private int index;

  Upvalue(LuaValue[] registers, int register) {
    this.cells = registers;
    this.index = register;
  }

  LuaValue get() {
    return cells[index];
  }

  void set(LuaValue value) {
    cells[index] = value;
  }

  /** What it keeps from being collected. */
  LuaValue[] cells() {
    return cells;
  }

  void close() {
    cells = new LuaValue[] {get()};
    index = 0;
  }
}
