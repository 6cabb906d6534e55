package io.cartwheel.resp.lua;

/** A Lua number. */
public final class LuaNumber extends LuaValue {
  private final double value;

  LuaNumber(double value) {
    this.value = value;
  }

  public double value() {
    return value;
  }

  @Override
  public String typeName() {
    return "number";
  }

  /** NaN equals nothing, not even itself. */
  @Override
  public boolean equals(Object other) {
    return other instanceof LuaNumber number && value == number.value;
  }

  /** Lua's hash, which {@link LuaTable} relies on: the sum of the two halves. */
  @Override
  public int hashCode() {
    long bits = value == 0 ? 0 : Double.doubleToRawLongBits(value);
    return (int) bits + (int) (bits >>> Integer.SIZE);
  }
}
