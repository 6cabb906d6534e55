package io.cartwheel.resp.lua;

import io.cartwheel.resp.lua.compiler.OperandName;

/**
 * The arguments of a {@link Builtin}, counted from 1. Who asks for one that is missing or of the
 * wrong type gets Lua's {@link ScriptError}.
 */
public record Passed(Sandbox sandbox, Varargs all) {
  /** So many values a function may return, as in Lua. */
  public static final int MAX_VALUES = 8_000;

  public int count() {
    return all.count();
  }

  /** Nil if it is missing. */
  public LuaValue at(int index) {
    return all.at(index);
  }

  public LuaValue any(int index) {
    check(index <= count(), index, "value expected");
    return at(index);
  }

  public double number(int index) {
    sandbox.meter().onWork(1);
    if (Coercion.number(at(index)) instanceof LuaNumber number) {
      return number.value();
    }
    throw expected(index, "number");
  }

  /** Converted as C does, and cut to the range of an int. */
  public int integer(int index) {
    return (int) (double) Numerals.signed(number(index));
  }

  public int integer(int index, int ifNil) {
    return at(index).isNil() ? ifNil : integer(index);
  }

  public LuaString string(int index) {
    if (at(index).isStringOrNumber()) {
      return Coercion.string(at(index));
    }
    throw expected(index, "string");
  }

  public String text(int index) {
    return string(index).toString();
  }

  public LuaTable table(int index) {
    if (at(index) instanceof LuaTable table) {
      return table;
    }
    throw expected(index, "table");
  }

  public LuaFunction function(int index) {
    if (at(index) instanceof LuaFunction function) {
      return function;
    }
    throw expected(index, "function");
  }

  private ScriptError expected(int index, String type) {
    return bad(
        index, type + " expected, got " + (index > count() ? "no value" : at(index).typeName()));
  }

  public void check(boolean isRight, int index, String otherwise) {
    if (!isRight) {
      throw bad(index, otherwise);
    }
  }

  /** Names the function as its caller does, and does not count the object of a method. */
  public ScriptError bad(int index, String why) {
    Frame caller = sandbox.frame().caller;
    OperandName name = caller == null ? OperandName.NONE : caller.calleeName();
    int shown = name.isMethod() ? index - 1 : index;
    return sandbox.error(
        name.isMethod() && shown == 0
            ? "calling '" + name.text() + "' on bad self (" + why + ")"
            : "bad argument #" + shown + " to '" + name.text() + "' (" + why + ")");
  }
}
