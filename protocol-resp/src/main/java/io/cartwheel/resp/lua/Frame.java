package io.cartwheel.resp.lua;

import io.cartwheel.resp.lua.compiler.Instruction;
import io.cartwheel.resp.lua.compiler.Opcode;
import io.cartwheel.resp.lua.compiler.OperandName;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A call that is under way, or the bottom of a call stack. */
final class Frame {
  private static final LuaValue[] NO_VALUES = {};
  private static final Instruction[] NO_CODE = {};
  private static final Upvalue[] NO_UPVALUES = {};

  /** A reference, and the number behind it. */
  private static final int VALUE_BYTES = 28;

  final @Nullable Frame caller;
  final int depth;
  final long sizeBytes;

  /** None for a builtin. */
  final @Nullable Chunk chunk;

  final Instruction[] code;
  final LuaValue[] registers;
  final Upvalue[] upvalues;
  private final LuaValue[] constants;

  /** The index of the next instruction. */
  int pc;

  /** How many calls have given up their frames for this one. */
  int tailCalls;

  /** Whether this builtin returns a status and then the results of its callee, as pcall does. */
  boolean isProtectedCall;

  /** Allocated while it was the top frame. */
  long allocatedBytes;

  /** Of a builtin, all its arguments. */
  Varargs varargs = Varargs.none();

  /** The results of a call whose number the code does not know. */
  Varargs pending = Varargs.none();

  /** The upvalues that point at registers, by register. */
  private @Nullable Upvalue[] captured = NO_UPVALUES;

  /**
   * @param closure none for a builtin
   * @param extraValues how many arguments it keeps beside its registers
   */
  Frame(@Nullable Frame caller, @Nullable Closure closure, int extraValues) {
    this.caller = caller;
    depth = caller == null ? 0 : caller.depth + 1;
    Chunk function = closure == null ? null : closure.chunk;
    chunk = function;
    upvalues = closure == null ? NO_UPVALUES : closure.upvalues;
    code = function == null ? NO_CODE : function.code;
    constants = function == null ? NO_VALUES : function.constants;
    registers = function == null ? NO_VALUES : new LuaValue[function.prototype.registers()];
    sizeBytes = 2 * Meter.OBJECT_BYTES + (long) VALUE_BYTES * (registers.length + extraValues);
  }

  /** A register or a constant. */
  LuaValue value(int operand) {
    return operand >= 0 ? registers[operand] : constants[~operand];
  }

  /** Reads a list of registers, whose count is encoded as {@link Opcode} says. */
  Varargs list(int first, int count) {
    if (count >= 0) {
      return count == 1
          ? registers[first]
          : Varargs.of(Arrays.copyOfRange(registers, first, first + count));
    }
    Varargs rest = pending;
    pending = Varargs.none();
    return count == Instruction.ALL
        ? rest
        : rest.after(Arrays.copyOfRange(registers, first, first + ~count));
  }

  /** Takes the results of its current call or {@code ...}. */
  void receive(Varargs results) {
    Instruction instruction = current();
    if (instruction.c() == Instruction.ALL) {
      pending = results;
    } else {
      results.copyTo(registers, instruction.a(), instruction.c());
    }
  }

  Closure closureOf(int function) {
    Chunk inner = Objects.requireNonNull(chunk).functions[function];
    int[] sources = inner.prototype.upvalues();
    Upvalue[] own = new Upvalue[sources.length];
    for (int i = 0; i < own.length; i++) {
      own[i] = sources[i] >= 0 ? capture(sources[i]) : upvalues[~sources[i]];
    }
    return new Closure(inner, own);
  }

  private Upvalue capture(int register) {
    if (captured.length == 0) {
      captured = new Upvalue[registers.length];
    }
    Upvalue upvalue = captured[register];
    if (upvalue == null) {
      upvalue = new Upvalue(registers, register);
      captured[register] = upvalue;
    }
    return upvalue;
  }

  void closeUpvalues(int from) {
    for (int register = from; register < captured.length; register++) {
      Upvalue upvalue = captured[register];
      if (upvalue != null) {
        upvalue.close();
        captured[register] = null;
      }
    }
  }

  private Instruction current() {
    return code[Math.max(0, pc - 1)];
  }

  /** What an error calls an operand of the current instruction. */
  OperandName operandName(int index) {
    return chunk == null ? OperandName.NONE : current().operandName(index);
  }

  /** What an error calls the function that this frame is calling. */
  OperandName calleeName() {
    return switch (chunk == null ? Opcode.RETURN : current().opcode()) {
      case CALL, TAIL_CALL -> operandName(0);
      case ITERATE -> new OperandName("local", "(for generator)");
      default -> OperandName.NONE;
    };
  }

  /**
   * Whether the callers are certain to drop this call's first result. A function that returns the
   * result at once, or a protected call, leaves that to its own caller.
   */
  boolean isResultDiscarded() {
    int precedingResults = 0;
    for (Frame frame = caller; frame != null; frame = frame.caller) {
      if (frame.isProtectedCall) {
        precedingResults++;
      } else if (frame.chunk == null) {
        return false;
      } else if (frame.current().opcode() != Opcode.TAIL_CALL) {
        Instruction call = frame.current();
        return call.opcode() == Opcode.CALL
            && call.c() != Instruction.ALL
            && call.c() <= precedingResults;
      }
    }
    return false;
  }

  /** Of the innermost function that is written in Lua. */
  int line() {
    Frame frame = this;
    while (frame != null && frame.chunk == null) {
      frame = frame.caller;
    }
    return frame == null ? 0 : frame.current().line();
  }

  /** An error that blames this call (level 0), its caller (1), and so on. */
  ScriptError error(int level, String message) {
    Frame blamed = this;
    for (long left = level; blamed != null && left > 0; ) {
      left -= 1L + blamed.tailCalls;
      blamed = left < 0 ? null : blamed.caller;
    }
    String place =
        blamed == null || blamed.chunk == null
            ? ""
            : blamed.chunk.name + ":" + blamed.line() + ": ";
    return new ScriptError(LuaValue.valueOf(place + message), line());
  }
}
