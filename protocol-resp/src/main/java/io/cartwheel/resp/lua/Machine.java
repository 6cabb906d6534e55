package io.cartwheel.resp.lua;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Coroutine.Status;
import io.cartwheel.resp.lua.compiler.Instruction;
import io.cartwheel.resp.lua.compiler.Opcode;
import io.cartwheel.resp.lua.compiler.Prototype;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes instructions and keeps the call stack. A call from Lua to Lua takes none of the thread's
 * stack; only a call from Java does, as of a metamethod or by {@code pcall}.
 */
final class Machine implements Meter.Heap {
  /** Both are Lua's own bounds. The second leaves room on the thread's stack for any command. */
  private static final int MAX_CALLS = 20_000;

  private static final int MAX_CALLS_FROM_JAVA = 200;

  private static final LuaString ARG_COUNT = valueOf("n");

  private final Sandbox sandbox;
  private final Meter meter;
  private final Operators operators;

  LuaValue globals = NIL;
  private Frame top = new Frame(null, null, 0);

  /** How many calls from Java are under way. */
  private int nesting;

  private @Nullable Coroutine running;

  /** The top frames of the stacks that wait for a coroutine which they have resumed. */
  private final Deque<Frame> resumers = new ArrayDeque<>(0);

  /** Of the frames of all coroutines. Frames come and go, so only a new peak is charged. */
  private long stackBytes;

  private long peakStackBytes;

  Machine(Sandbox sandbox, Meter meter, Operators operators) {
    this.sandbox = sandbox;
    this.meter = meter;
    this.operators = operators;
  }

  Frame top() {
    return top;
  }

  int nesting() {
    return nesting;
  }

  @Nullable Coroutine running() {
    return running;
  }

  @Override
  public void onAllocated(long bytes) {
    top.allocatedBytes += bytes;
  }

  @Override
  public long reachableBytes() {
    Reachability reachable = new Reachability();
    reachable.add(globals);
    reachable.addStack(top);
    resumers.forEach(reachable::addStack);
    peakStackBytes = stackBytes;
    return reachable.bytes();
  }

  Varargs call(LuaValue callee, Varargs arguments) {
    if (!(callee instanceof LuaFunction function)) {
      return call(operators.callHandler(callee, false), arguments.after(callee));
    }
    Frame base = top;
    nest();
    try {
      if (function instanceof Builtin builtin) {
        return invoke(builtin, arguments);
      }
      enter((Closure) function, arguments);
      return execute(base);
    } finally {
      nesting--;
      unwindTo(base);
    }
  }

  /** Runs a suspended coroutine until it yields or ends. */
  Varargs resume(Coroutine coroutine, Varargs arguments) {
    nest();
    resumers.push(top);
    Coroutine resumer = running;
    if (resumer != null) {
      resumer.status = Status.NORMAL;
    }
    running = coroutine;
    coroutine.status = Status.RUNNING;
    coroutine.nesting = nesting;
    top = coroutine.top;
    try {
      if (top == coroutine.bottom) {
        enter((Closure) coroutine.body, arguments);
      } else {
        top.receive(arguments);
      }
      return execute(coroutine.bottom);
    } finally {
      if (!coroutine.isSuspended()) {
        coroutine.status = Status.DEAD;
        unwindTo(coroutine.bottom);
      }
      coroutine.top = top;
      top = resumers.pop();
      running = resumer;
      if (resumer != null) {
        resumer.status = Status.RUNNING;
      }
      nesting--;
    }
  }

  /** The running coroutine yields the results of the builtin that calls this. */
  void suspend() {
    if (running == null || running.nesting != nesting) {
      throw top.error(0, "attempt to yield across metamethod/C-call boundary");
    }
    running.status = Status.SUSPENDED;
  }

  /** Returns the results of the call above {@code base}, or what the coroutine yields. */
  private Varargs execute(Frame base) {
    while (true) {
      meter.onInstruction();
      Frame frame = top;
      LuaValue[] registers = frame.registers;
      Instruction instruction = frame.code[frame.pc++];
      int a = instruction.a();
      int b = instruction.b();
      int c = instruction.c();
      switch (instruction.opcode()) {
        case MOVE -> registers[a] = frame.value(b);
        case GET_UPVALUE -> registers[a] = frame.upvalues[b].get();
        case SET_UPVALUE -> frame.upvalues[b].set(frame.value(c));
        case GET_GLOBAL -> registers[a] = operators.index(globals, frame.value(b));
        case SET_GLOBAL -> operators.assign(globals, frame.value(b), frame.value(c));
        case GET_FIELD -> registers[a] = operators.index(frame.value(b), frame.value(c));
        case SET_FIELD -> operators.assign(frame.value(a), frame.value(b), frame.value(c));
        case GET_METHOD -> {
          registers[a + 1] = frame.value(b);
          registers[a] = operators.index(frame.value(b), frame.value(c));
        }
        case NEW_TABLE -> registers[a] = newTable(b, c);
        case SET_LIST -> putItems((LuaTable) registers[a], c, frame.list(a + 1, b));
        case ADD, SUBTRACT, MULTIPLY, DIVIDE, MODULO, POWER, NEGATE ->
            registers[a] =
                operators.arithmetic(instruction.opcode(), frame.value(b), frame.value(c));
        case EQUAL, NOT_EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
            registers[a] = valueOf(compare(instruction.opcode(), frame.value(b), frame.value(c)));
        case NOT -> registers[a] = valueOf(!frame.value(b).isTrue());
        case LENGTH -> registers[a] = operators.length(frame.value(b));
        case CONCATENATE -> registers[a] = operators.concatenate(registers, b, c);
        case JUMP -> frame.pc = c;
        case JUMP_IF -> frame.pc = frame.value(a).isTrue() ? c : frame.pc;
        case JUMP_UNLESS -> frame.pc = frame.value(a).isTrue() ? frame.pc : c;
        case CALL, TAIL_CALL -> {
          Varargs yielded = beginCall(frame, instruction);
          if (yielded != null) {
            return yielded;
          }
        }
        case RETURN -> {
          Varargs results = frame.list(a, b);
          meter.onWork(Math.max(0, results.count() - 1));
          pop();
          if (top == base) {
            return results;
          }
          top.receive(results);
        }
        case VARARG -> frame.receive(frame.varargs);
        case FOR_PREPARE -> {
          prepareLoop(registers, a);
          frame.pc = c;
        }
        case FOR_NEXT -> frame.pc = stepLoop(registers, a) ? c : frame.pc;
        case ITERATE -> frame.pc = iterate(registers, a, b) ? c : frame.pc;
        case CLOSURE -> {
          Closure closure = frame.closureOf(b);
          meter.onBytes((2L + closure.upvalues.length) * Meter.OBJECT_BYTES);
          registers[a] = closure;
        }
        case CLOSE -> frame.closeUpvalues(a);
      }
    }
  }

  private boolean compare(Opcode operator, LuaValue left, LuaValue right) {
    return switch (operator) {
      case EQUAL -> operators.isEqual(left, right);
      case NOT_EQUAL -> !operators.isEqual(left, right);
      case LESS -> operators.isLess(left, right);
      case LESS_OR_EQUAL -> operators.isLessOrEqual(left, right);
      case GREATER -> operators.isLess(right, left);
      case GREATER_OR_EQUAL -> operators.isLessOrEqual(right, left);
      default -> throw new IllegalArgumentException(operator.name());
    };
  }

  LuaTable newTable(int items, int fields) {
    meter.onBytes(Meter.OBJECT_BYTES + (long) Long.BYTES * (items + fields));
    return new LuaTable(items, fields);
  }

  private void putItems(LuaTable table, int before, Varargs items) {
    meter.onBytes((long) Meter.OBJECT_BYTES * items.count());
    table.putItems(before, items, meter::onInstruction);
  }

  /** Runs a builtin, or pushes the frame of a closure. Returns what has been yielded, if any. */
  private @Nullable Varargs beginCall(Frame caller, Instruction call) {
    LuaValue callee = caller.registers[call.a()];
    Varargs arguments = caller.list(call.a() + 1, call.b());
    if (!(callee instanceof LuaFunction)) {
      arguments = arguments.after(callee);
      callee = operators.callHandler(callee, true);
    }
    if (callee instanceof Builtin builtin) {
      Varargs results = invoke(builtin, arguments);
      if (running != null && running.isSuspended()) {
        return results;
      }
      caller.receive(results);
    } else if (call.opcode() == Opcode.TAIL_CALL) {
      pop();
      enter((Closure) callee, arguments);
      top.tailCalls = caller.tailCalls + 1;
    } else {
      enter((Closure) callee, arguments);
    }
    return null;
  }

  private Varargs invoke(Builtin builtin, Varargs arguments) {
    meter.onInstruction();
    meter.onWork(arguments.count());
    Frame frame = new Frame(top, null, arguments.count());
    frame.varargs = arguments;
    push(frame);
    Varargs results = builtin.body.apply(new Passed(sandbox, arguments));
    pop();
    return results;
  }

  private void enter(Closure closure, Varargs arguments) {
    Prototype function = closure.chunk.prototype;
    int parameters = function.parameters();
    meter.onWork(Math.max(0, arguments.count() - parameters));
    Frame frame = new Frame(top, closure, function.isVararg() ? arguments.count() : 0);
    push(frame);
    arguments.copyTo(frame.registers, 0, parameters);
    if (function.isVararg()) {
      frame.varargs = arguments.skip(parameters);
      frame.registers[parameters] = function.needsArgTable() ? argTable(frame.varargs) : NIL;
    }
  }

  private LuaTable argTable(Varargs extra) {
    LuaTable arg = newTable(extra.count(), 1);
    putItems(arg, 0, extra);
    operators.put(arg, ARG_COUNT, valueOf(extra.count()));
    return arg;
  }

  private void push(Frame frame) {
    if (frame.depth > MAX_CALLS) {
      throw Halt.beyond(MAX_CALLS + " nested calls");
    }
    top = frame;
    stackBytes += frame.sizeBytes;
    if (stackBytes > peakStackBytes) {
      long grownBytes = stackBytes - peakStackBytes;
      peakStackBytes = stackBytes;
      meter.onBytes(grownBytes);
    }
  }

  private void pop() {
    top.closeUpvalues(0);
    stackBytes -= top.sizeBytes;
    top = Objects.requireNonNull(top.caller);
  }

  private void unwindTo(Frame base) {
    while (top != base) {
      pop();
    }
  }

  private void nest() {
    if (nesting == MAX_CALLS_FROM_JAVA) {
      throw Halt.beyond(MAX_CALLS_FROM_JAVA + " nested calls by libraries and metamethods");
    }
    nesting++;
  }

  private void prepareLoop(LuaValue[] registers, int control) {
    double start = loopNumber(registers[control], "initial value");
    registers[control + 1] = valueOf(loopNumber(registers[control + 1], "limit"));
    double step = loopNumber(registers[control + 2], "step");
    registers[control + 2] = valueOf(step);
    registers[control] = valueOf(start - step);
  }

  private double loopNumber(LuaValue value, String role) {
    if (Coercion.number(value) instanceof LuaNumber number) {
      return number.value();
    }
    throw top.error(0, "'for' " + role + " must be a number");
  }

  private static boolean stepLoop(LuaValue[] registers, int control) {
    double limit = ((LuaNumber) registers[control + 1]).value();
    double step = ((LuaNumber) registers[control + 2]).value();
    double counter = ((LuaNumber) registers[control]).value() + step;
    registers[control] = valueOf(counter);
    registers[control + 3] = registers[control];
    return step > 0 ? counter <= limit : counter >= limit;
  }

  private boolean iterate(LuaValue[] registers, int control, int variables) {
    Varargs results =
        call(registers[control], Varargs.of(registers[control + 1], registers[control + 2]));
    results.copyTo(registers, control + 3, variables);
    registers[control + 2] = results.first();
    return !results.first().isNil();
  }
}
