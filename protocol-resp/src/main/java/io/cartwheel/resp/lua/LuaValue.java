package io.cartwheel.resp.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** A Lua value. {@code equals} is Lua's {@code rawequal}. */
public abstract class LuaValue extends Varargs {
  public static final LuaValue NIL = atom("nil");
  public static final LuaValue TRUE = atom("boolean");
  public static final LuaValue FALSE = atom("boolean");

  /** The one userdata that scripts meet: {@code cjson.null}. */
  public static final LuaValue NULL = atom("userdata");

  LuaValue() {}

  private static LuaValue atom(String typeName) {
    return new LuaValue() {
      @Override
      public String typeName() {
        return typeName;
      }
    };
  }

  public static LuaValue valueOf(boolean value) {
    return value ? TRUE : FALSE;
  }

  public static LuaNumber valueOf(double value) {
    return new LuaNumber(value);
  }

  public static LuaString valueOf(String text) {
    return new LuaString(text.getBytes(ISO_8859_1));
  }

  /** As {@code type} returns it. */
  public abstract String typeName();

  public final boolean isNil() {
    return this == NIL;
  }

  /** Whether it counts as true in a condition. */
  public final boolean isTrue() {
    return this != NIL && this != FALSE;
  }

  public final boolean isBoolean() {
    return this == TRUE || this == FALSE;
  }

  public final boolean isStringOrNumber() {
    return this instanceof LuaString || this instanceof LuaNumber;
  }

  @Override
  public final int count() {
    return 1;
  }

  @Override
  public final LuaValue at(int index) {
    return index == 1 ? this : NIL;
  }

  @Override
  public final Varargs skip(int count) {
    return count == 0 ? this : none();
  }
}
