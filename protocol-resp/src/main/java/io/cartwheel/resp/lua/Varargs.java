package io.cartwheel.resp.lua;

import java.util.Arrays;

/** An immutable list of arguments or results, counted from 1. A value is a list of one. */
public abstract class Varargs {
  Varargs() {}

  public static Varargs none() {
    return Slice.EMPTY;
  }

  /**
   * @param values never to be changed
   */
  public static Varargs of(LuaValue... values) {
    return new Slice(values, 0);
  }

  public abstract int count();

  /** Nil beyond the end. */
  public abstract LuaValue at(int index);

  /** All but the first so many. */
  public abstract Varargs skip(int count);

  public final LuaValue first() {
    return at(1);
  }

  /** This list after some other values. */
  public final Varargs after(LuaValue... head) {
    LuaValue[] all = Arrays.copyOf(head, head.length + count());
    copyTo(all, head.length, count());
    return of(all);
  }

  /** Fills up with nil. */
  final void copyTo(LuaValue[] target, int offset, int count) {
    for (int i = 0; i < count; i++) {
      target[offset + i] = at(i + 1);
    }
  }

  private static final class Slice extends Varargs {
    static final Slice EMPTY = new Slice(new LuaValue[0], 0);

    private final LuaValue[] values;
    private final int from;

    Slice(LuaValue[] values, int from) {
      this.values = values;
      this.from = from;
    }

    @Override
    public int count() {
      return values.length - from;
    }

    @Override
    public LuaValue at(int index) {
      return index <= count() ? values[from + index - 1] : LuaValue.NIL;
    }

    @Override
    public Varargs skip(int count) {
      return new Slice(values, from + Math.min(count, count()));
    }
  }
}
