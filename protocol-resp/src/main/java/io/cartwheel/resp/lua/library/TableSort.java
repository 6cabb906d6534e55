package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * {@code table.sort}: quicksort with the median of three (Sedgewick, "Implementing Quicksort
 * Programs", 1978). It is not stable, and makes the comparisons that Redis makes, so that equal
 * items end in the same order.
 *
 * @param order a function, or nil for {@code <}
 */
record TableSort(Sandbox sandbox, LuaTable table, LuaValue order) {
  private record Range(int low, int high) {}

  static Varargs sort(Passed in) {
    LuaTable table = in.table(1);
    TableSort sort =
        new TableSort(in.sandbox(), table, in.at(2).isNil() ? in.at(2) : in.function(2));
    Deque<Range> unsorted = new ArrayDeque<>();
    unsorted.push(new Range(1, table.length()));
    while (!unsorted.isEmpty()) {
      sort.divide(unsorted.pop(), unsorted);
    }
    return Varargs.none();
  }

  /** The smaller part goes on top, which keeps the stack logarithmic. */
  private void divide(Range range, Deque<Range> unsorted) {
    int low = range.low;
    int high = range.high;
    if (low >= high) {
      return;
    }
    swapIfLess(high, get(high), low, get(low));
    int middle = (low + high) >>> 1;
    LuaValue item = get(middle);
    if (high - low >= 2 && !swapIfLess(middle, item, low, get(low))) {
      swapIfLess(high, get(high), middle, item);
    }
    if (high - low >= 3) {
      int pivot = partition(low, middle, high);
      Range left = new Range(low, pivot - 1);
      Range right = new Range(pivot + 1, high);
      boolean isLeftSmaller = pivot - low < high - pivot;
      unsorted.push(isLeftSmaller ? right : left);
      unsorted.push(isLeftSmaller ? left : right);
    }
  }

  /** Returns where the item from the middle ends up. */
  private int partition(int low, int middle, int high) {
    LuaValue pivot = get(middle);
    swap(middle, high - 1);
    int up = low;
    int down = high - 1;
    while (true) {
      LuaValue greater = get(++up);
      for (; isLess(greater, pivot); greater = get(++up)) {
        requireConsistent(up <= high);
      }
      LuaValue smaller = get(--down);
      for (; isLess(pivot, smaller); smaller = get(--down)) {
        requireConsistent(down >= low);
      }
      if (down < up) {
        swap(high - 1, up);
        return up;
      }
      put(up, smaller);
      put(down, greater);
    }
  }

  /** Takes the items as they were read, since the order function may change the table. */
  private boolean swapIfLess(int first, LuaValue a, int second, LuaValue b) {
    boolean isLess = isLess(a, b);
    if (isLess) {
      put(first, b);
      put(second, a);
    }
    return isLess;
  }

  private void swap(int first, int second) {
    LuaValue moved = get(first);
    put(first, get(second));
    put(second, moved);
  }

  private void put(int index, LuaValue value) {
    sandbox.put(table, valueOf(index), value);
  }

  private LuaValue get(int index) {
    return table.get(index);
  }

  private boolean isLess(LuaValue a, LuaValue b) {
    return order.isNil()
        ? sandbox.isLess(a, b)
        : sandbox.call(order, Varargs.of(a, b)).first().isTrue();
  }

  private void requireConsistent(boolean isWithinRange) {
    if (!isWithinRange) {
      throw sandbox.error("invalid order function for sorting");
    }
  }
}
