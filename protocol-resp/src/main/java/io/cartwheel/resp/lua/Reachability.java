package io.cartwheel.resp.lua;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Adds up the memory that a script can still reach, like the mark phase of a collector. */
final class Reachability {
  private static final int NUMBER_BYTES = 24;
  private static final int BUILTIN_BYTES = 512;

  /** A shorter string counts once per reference: remembering it would take as much memory. */
  private static final int SHARED_STRING_BYTES = 64;

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<LuaValue> unvisited = new ArrayDeque<>();
  private long bytes;

  void add(Varargs values) {
    for (int i = 1; i <= values.count(); i++) {
      addValue(values.at(i));
    }
  }

  /** Adds a frame and its callers. */
  void addStack(@Nullable Frame top) {
    for (Frame frame = top; frame != null && seen.add(frame); frame = frame.caller) {
      // What a builtin is building lies in Java variables, so all that it has allocated counts.
      bytes += frame.sizeBytes + (frame.chunk == null ? frame.allocatedBytes : 0);
      add(frame.varargs);
      add(frame.pending);
      addCells(frame.registers);
      addCode(frame.chunk, frame.upvalues);
    }
  }

  /** The size of all that was added, and of all that it refers to. */
  long bytes() {
    while (!unvisited.isEmpty()) {
      visit(unvisited.pop());
    }
    return bytes;
  }

  private void addValue(@Nullable LuaValue value) {
    if (value instanceof LuaNumber) {
      bytes += NUMBER_BYTES;
    } else if (value instanceof LuaString string) {
      if (string.length() < SHARED_STRING_BYTES || seen.add(string)) {
        bytes += Meter.OBJECT_BYTES + string.length();
      }
    } else if (value != null && !value.isNil() && seen.add(value)) {
      unvisited.push(value);
    }
  }

  private void visit(LuaValue value) {
    bytes += Meter.OBJECT_BYTES;
    if (value instanceof LuaTable table) {
      bytes += table.cellBytes();
      table.forEachReference(this::addValue);
    } else if (value instanceof Closure closure) {
      addCode(closure.chunk, closure.upvalues);
    } else if (value instanceof Coroutine coroutine) {
      addValue(coroutine.body);
      addStack(coroutine.top);
    } else if (value instanceof Builtin builtin && builtin.captured.count() > 0) {
      bytes += BUILTIN_BYTES;
      add(builtin.captured);
    }
  }

  private void addCode(@Nullable Chunk chunk, Upvalue[] upvalues) {
    if (chunk != null && chunk.isLoadedByScript && seen.add(chunk)) {
      bytes += chunk.sizeBytes();
    }
    for (Upvalue upvalue : upvalues) {
      bytes += Meter.OBJECT_BYTES;
      addCells(upvalue.cells());
    }
  }

  private void addCells(LuaValue[] cells) {
    if (seen.add(cells)) {
      for (LuaValue cell : cells) {
        addValue(cell);
      }
    }
  }
}
