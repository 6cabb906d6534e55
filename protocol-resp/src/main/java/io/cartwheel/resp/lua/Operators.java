package io.cartwheel.resp.lua;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.compiler.Opcode;
import io.cartwheel.resp.lua.compiler.OperandName;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Lua's operators, with their coercions, metamethods and errors (reference manual, 2.8). */
final class Operators {
  /** So many tables one access may go through, as in Lua. */
  private static final int MAX_DELEGATIONS = 100;

  /** In place of the index of an operand: the value is not one of the instruction's. */
  private static final int UNNAMED = Integer.MAX_VALUE;

  private static final LuaString INDEX = valueOf("__index");
  private static final LuaString NEW_INDEX = valueOf("__newindex");
  private static final LuaString CALL = valueOf("__call");
  private static final LuaString CONCAT = valueOf("__concat");
  private static final LuaString EQ = valueOf("__eq");
  private static final LuaString LT = valueOf("__lt");
  private static final LuaString LE = valueOf("__le");
  private static final Map<Opcode, LuaString> ARITHMETIC =
      Map.of(
          Opcode.ADD, valueOf("__add"),
          Opcode.SUBTRACT, valueOf("__sub"),
          Opcode.MULTIPLY, valueOf("__mul"),
          Opcode.DIVIDE, valueOf("__div"),
          Opcode.MODULO, valueOf("__mod"),
          Opcode.POWER, valueOf("__pow"),
          Opcode.NEGATE, valueOf("__unm"));

  private final Sandbox sandbox;
  private final Meter meter;
  private final Runnable onMove;
  private final LuaTable stringMetatable;

  Operators(Sandbox sandbox, Meter meter, LuaTable stringMetatable) {
    this.sandbox = sandbox;
    this.meter = meter;
    this.onMove = meter::onInstruction;
    this.stringMetatable = stringMetatable;
  }

  @Nullable LuaTable metatable(LuaValue value) {
    if (value instanceof LuaTable table) {
      return table.metatable;
    }
    return value instanceof LuaString ? stringMetatable : null;
  }

  LuaValue metamethod(LuaValue value, LuaString event) {
    LuaTable metatable = metatable(value);
    return metatable == null ? NIL : metatable.get(event);
  }

  LuaValue index(LuaValue indexed, LuaValue key) {
    LuaValue target = indexed;
    for (int delegations = 0; delegations < MAX_DELEGATIONS; delegations++) {
      LuaValue value = target instanceof LuaTable table ? table.get(key) : NIL;
      LuaValue handler = value.isNil() ? metamethod(target, INDEX) : NIL;
      if (handler.isNil()) {
        if (target instanceof LuaTable) {
          return value;
        }
        throw attemptTo("index", target, delegations == 0 ? 0 : UNNAMED);
      }
      if (handler instanceof LuaFunction) {
        return call(handler, target, key);
      }
      meter.onInstruction();
      target = handler;
    }
    throw sandbox.error(0, "loop in gettable");
  }

  void assign(LuaValue indexed, LuaValue key, LuaValue value) {
    LuaValue target = indexed;
    for (int delegations = 0; delegations < MAX_DELEGATIONS; delegations++) {
      if (!(target instanceof LuaTable table)) {
        throw attemptTo("index", target, delegations == 0 ? 0 : UNNAMED);
      }
      LuaValue handler = metamethod(table, NEW_INDEX);
      if (handler.isNil() || !table.get(key).isNil()) {
        put(table, key, value);
        return;
      }
      // Lua makes room for the key before it looks for a handler.
      put(table, key, NIL);
      if (handler instanceof LuaFunction) {
        call(handler, table, key, value);
        return;
      }
      meter.onInstruction();
      target = handler;
    }
    throw sandbox.error(0, "loop in settable");
  }

  /** Without metamethods. */
  void put(LuaTable table, LuaValue key, LuaValue value) {
    requireWritable(table);
    if (key.isNil() || (key instanceof LuaNumber number && Double.isNaN(number.value()))) {
      throw sandbox.error(0, "table index is " + (key.isNil() ? "nil" : "NaN"));
    }
    if (table.put(key, value, onMove).isNil() && !value.isNil()) {
      meter.onBytes(Meter.OBJECT_BYTES);
    }
  }

  void requireWritable(LuaTable table) {
    if (table instanceof ReadOnlyTable) {
      throw sandbox.error(0, "Attempt to modify a readonly table");
    }
  }

  /** The function that a call of something else runs. */
  LuaFunction callHandler(LuaValue called, boolean isOperand) {
    if (metamethod(called, CALL) instanceof LuaFunction handler) {
      return handler;
    }
    throw attemptTo("call", called, isOperand ? 0 : UNNAMED);
  }

  /** Negation has its operand twice. */
  LuaValue arithmetic(Opcode operator, LuaValue left, LuaValue right) {
    LuaValue first = Coercion.number(left);
    if (first instanceof LuaNumber a && Coercion.number(right) instanceof LuaNumber b) {
      return valueOf(compute(operator, a.value(), b.value()));
    }
    LuaValue handler = either(left, right, Objects.requireNonNull(ARITHMETIC.get(operator)));
    if (handler.isNil()) {
      throw attemptTo("perform arithmetic on", first.isNil() ? left : right, first.isNil() ? 0 : 1);
    }
    return call(handler, left, right);
  }

  private static double compute(Opcode operator, double a, double b) {
    return switch (operator) {
      case ADD -> a + b;
      case SUBTRACT -> a - b;
      case MULTIPLY -> a * b;
      case DIVIDE -> a / b;
      case MODULO -> a - Math.floor(a / b) * b;
      case POWER -> Numerals.power(a, b);
      case NEGATE -> -a;
      default -> throw new IllegalArgumentException(operator.name());
    };
  }

  LuaValue length(LuaValue value) {
    if (value instanceof LuaTable table) {
      return valueOf(table.length());
    } else if (value instanceof LuaString string) {
      return valueOf(string.length());
    }
    throw attemptTo("get length of", value, 0);
  }

  /** From right to left; adjacent strings are joined at once. Overwrites the operands. */
  LuaValue concatenate(LuaValue[] operands, int first, int count) {
    int last = first + count - 1;
    while (last > first) {
      LuaValue left = operands[last - 1];
      LuaValue right = operands[last];
      int from = last - 1;
      if (left.isStringOrNumber() && right.isStringOrNumber()) {
        while (from > first && operands[from - 1].isStringOrNumber()) {
          from--;
        }
        operands[from] = join(operands, from, last);
      } else {
        LuaValue handler = either(left, right, CONCAT);
        if (handler.isNil()) {
          int culprit = left.isStringOrNumber() ? last : from;
          throw attemptTo("concatenate", operands[culprit], culprit - first);
        }
        operands[from] = call(handler, left, right);
      }
      last = from;
    }
    return operands[first];
  }

  private LuaString join(LuaValue[] parts, int first, int last) {
    long length = 0;
    for (int i = first; i <= last; i++) {
      LuaString part = Coercion.string(parts[i]);
      parts[i] = part;
      length += part.length();
    }
    meter.onBytes(Meter.OBJECT_BYTES + length);
    byte[] joined = new byte[(int) length];
    for (int i = first, at = 0; i <= last; i++) {
      byte[] part = ((LuaString) parts[i]).bytes;
      System.arraycopy(part, 0, joined, at, part.length);
      at += part.length;
    }
    return new LuaString(joined);
  }

  boolean isEqual(LuaValue left, LuaValue right) {
    if (left != right && left instanceof LuaTable && right instanceof LuaTable) {
      LuaValue handler = common(left, right, EQ);
      return !handler.isNil() && call(handler, left, right).isTrue();
    }
    return left.equals(right);
  }

  boolean isLess(LuaValue left, LuaValue right) {
    if (left instanceof LuaNumber a && right instanceof LuaNumber b) {
      return a.value() < b.value();
    } else if (left instanceof LuaString a && right instanceof LuaString b) {
      return a.compareTo(b) < 0;
    }
    LuaValue handler = common(left, right, LT);
    if (handler.isNil()) {
      throw incomparable(left, right);
    }
    return call(handler, left, right).isTrue();
  }

  boolean isLessOrEqual(LuaValue left, LuaValue right) {
    if (left instanceof LuaNumber a && right instanceof LuaNumber b) {
      return a.value() <= b.value();
    } else if (left instanceof LuaString a && right instanceof LuaString b) {
      return a.compareTo(b) <= 0;
    }
    LuaValue handler = common(left, right, LE);
    if (!handler.isNil()) {
      return call(handler, left, right).isTrue();
    }
    LuaValue less = common(left, right, LT);
    if (less.isNil()) {
      throw incomparable(left, right);
    }
    return !call(less, right, left).isTrue();
  }

  private LuaValue either(LuaValue left, LuaValue right, LuaString event) {
    LuaValue handler = metamethod(left, event);
    return handler.isNil() ? metamethod(right, event) : handler;
  }

  /** A comparison needs the same handler on both sides. */
  private LuaValue common(LuaValue left, LuaValue right, LuaString event) {
    LuaValue handler = metamethod(left, event);
    return handler.equals(metamethod(right, event)) ? handler : NIL;
  }

  private LuaValue call(LuaValue handler, LuaValue... arguments) {
    return sandbox.call(handler, Varargs.of(arguments)).first();
  }

  private ScriptError incomparable(LuaValue left, LuaValue right) {
    String types =
        left.typeName().equals(right.typeName())
            ? "two " + left.typeName() + " values"
            : left.typeName() + " with " + right.typeName();
    return sandbox.error(0, "attempt to compare " + types);
  }

  private ScriptError attemptTo(String verb, LuaValue value, int operand) {
    OperandName name = sandbox.frame().operandName(operand);
    String type = "a " + value.typeName() + " value";
    String what =
        name == OperandName.NONE ? type : name.kind() + " '" + name.text() + "' (" + type + ")";
    return sandbox.error(0, "attempt to " + verb + " " + what);
  }
}
