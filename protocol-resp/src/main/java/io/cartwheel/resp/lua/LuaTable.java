package io.cartwheel.resp.lua;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Lua table, without its metamethods: an array for dense integer keys, and a chained scatter
 * table with Brent's variation for the others (Ierusalimschy et al., "The Implementation of Lua
 * 5.0", section 4).
 *
 * <p>It places and moves entries just as Redis's tables do, because scripts can tell: by the order
 * of {@code pairs}, and so of the fields in JSON, and by the length of a table with holes.
 */
public sealed class LuaTable extends LuaValue permits ReadOnlyTable {
  private static final LuaValue[] NO_VALUES = {};
  private static final int[] NO_LINKS = {};
  private static final int NONE = -1;
  private static final int MAX_ARRAY_BITS = 26;

  private LuaValue[] array = NO_VALUES;

  /** The hash part. A removed entry keeps its key, so that a traversal can go on from it. */
  private LuaValue[] keys = NO_VALUES;

  private LuaValue[] values = NO_VALUES;
  private int[] links = NO_LINKS;

  /** All slots from here on have been used. */
  private int usedFrom;

  @Nullable LuaTable metatable;

  LuaTable(int items, int fields) {
    resize(items, fields, () -> {});
  }

  /** A copy. */
  LuaTable(LuaTable original) {
    array = original.array.clone();
    keys = original.keys.clone();
    values = original.values.clone();
    links = original.links.clone();
    usedFrom = original.usedFrom;
    metatable = original.metatable;
  }

  @Override
  public final String typeName() {
    return "table";
  }

  public final LuaValue get(int key) {
    return key >= 1 && key <= array.length ? array[key - 1] : get(valueOf(key));
  }

  public final LuaValue get(LuaValue key) {
    int index = arrayKey(key);
    if (index <= array.length) {
      return array[index - 1];
    }
    int slot = find(key);
    return slot == NONE ? NIL : values[slot];
  }

  /**
   * Returns the value that the key had.
   *
   * @param key neither nil nor NaN
   * @param onMove runs for each entry that is placed anew, which takes long if many keys collide
   */
  final LuaValue put(LuaValue key, LuaValue value, Runnable onMove) {
    int index = arrayKey(key);
    if (index <= array.length) {
      return exchange(array, index - 1, value);
    }
    int slot = find(key);
    if (slot == NONE) {
      slot = insert(key);
    }
    if (slot == NONE) {
      rehash(key, onMove);
      return put(key, value, onMove);
    }
    return exchange(values, slot, value);
  }

  private static LuaValue exchange(LuaValue[] cells, int index, LuaValue value) {
    LuaValue old = cells[index];
    cells[index] = value;
    return old;
  }

  /** Makes room for so many more fields. */
  final void reserve(int fields) {
    int used = (int) Arrays.stream(values).filter(value -> !value.isNil()).count();
    resize(array.length, used + fields, () -> {});
  }

  /** Stores the items of a constructor after the first so many. */
  final void putItems(int before, Varargs items, Runnable onMove) {
    if (before + items.count() > array.length) {
      resize(before + items.count(), keys.length, onMove);
    }
    items.copyTo(array, before, items.count());
  }

  /** Lua's {@code #}: an index that has a value while the next has none, or 0. */
  public final int length() {
    long present = 0;
    long absent = array.length;
    if (array.length == 0 || !array[array.length - 1].isNil()) {
      present = array.length;
      for (absent = present + 1; !get(valueOf((double) absent)).isNil(); absent *= 2) {
        present = absent;
        if (2 * absent > Integer.MAX_VALUE - 2) {
          return lengthByCounting();
        }
      }
    }
    while (absent - present > 1) {
      long middle = (present + absent) / 2;
      if (get((int) middle).isNil()) {
        absent = middle;
      } else {
        present = middle;
      }
    }
    return (int) present;
  }

  private int lengthByCounting() {
    int length = 0;
    while (!get(length + 1).isNil()) {
      length++;
    }
    return length;
  }

  /** The key and value after a key, or nil at the end; null if the table does not know the key. */
  public final @Nullable Varargs next(LuaValue key) {
    int position = key.isNil() ? 0 : arrayKey(key);
    if (position > array.length) {
      int slot = find(key);
      if (slot == NONE) {
        return null;
      }
      position = array.length + slot + 1;
    }
    for (; position < array.length; position++) {
      if (!array[position].isNil()) {
        return Varargs.of(valueOf(position + 1), array[position]);
      }
    }
    for (int slot = position - array.length; slot < keys.length; slot++) {
      if (!values[slot].isNil()) {
        return Varargs.of(keys[slot], values[slot]);
      }
    }
    return NIL;
  }

  /** The size of its arrays. */
  final long cellBytes() {
    return Meter.OBJECT_BYTES + (long) Integer.BYTES * (array.length + 3L * keys.length);
  }

  /** Visits its metatable, keys and values, including the keys of removed entries. */
  final void forEachReference(Consumer<LuaValue> action) {
    if (metatable != null) {
      action.accept(metatable);
    }
    for (LuaValue[] cells : List.of(array, keys, values)) {
      for (LuaValue cell : cells) {
        action.accept(cell);
      }
    }
  }

  /** The key if it is a positive int, else a number beyond any array. */
  private static int arrayKey(LuaValue key) {
    if (key instanceof LuaNumber number) {
      int index = (int) number.value();
      if (index >= 1 && index == number.value()) {
        return index;
      }
    }
    return Integer.MAX_VALUE;
  }

  private int homeOf(LuaValue key) {
    int mask = keys.length - 1;
    if (key instanceof LuaNumber) {
      return Integer.remainderUnsigned(key.hashCode(), mask | 1);
    }
    return (key.isBoolean() ? (key.isTrue() ? 1 : 0) : key.hashCode()) & mask;
  }

  private int find(LuaValue key) {
    if (keys.length == 0 || key.isNil()) {
      return NONE;
    }
    int slot = homeOf(key);
    while (slot != NONE && !key.equals(keys[slot])) {
      slot = links[slot];
    }
    return slot;
  }

  /** Returns the slot of a new key, or {@code NONE} if the hash part is full. */
  private int insert(LuaValue key) {
    if (keys.length == 0) {
      return NONE;
    }
    int slot = homeOf(key);
    if (!values[slot].isNil()) {
      int spare = unusedSlot();
      if (spare == NONE) {
        return NONE;
      }
      if (homeOf(keys[slot]) == slot) {
        links[spare] = links[slot];
        links[slot] = spare;
        slot = spare;
      } else {
        evict(slot, spare);
      }
    }
    keys[slot] = key;
    return slot;
  }

  private int unusedSlot() {
    while (usedFrom > 0) {
      if (keys[--usedFrom].isNil()) {
        return usedFrom;
      }
    }
    return NONE;
  }

  /** Moves an entry out of a slot that is not its home. */
  private void evict(int slot, int spare) {
    int previous = homeOf(keys[slot]);
    while (links[previous] != slot) {
      previous = links[previous];
    }
    links[previous] = spare;
    keys[spare] = keys[slot];
    values[spare] = exchange(values, slot, NIL);
    links[spare] = links[slot];
    links[slot] = NONE;
  }

  /** The array becomes the greatest power of two of which more than half would be in use. */
  private void rehash(LuaValue newKey, Runnable onMove) {
    int[] keysByBits = new int[Integer.SIZE];
    int entries = 1;
    keysByBits[bitsFor(arrayKey(newKey))]++;
    for (int i = 0; i < array.length; i++) {
      if (!array[i].isNil()) {
        entries++;
        keysByBits[bitsFor(i + 1)]++;
      }
    }
    for (int slot = 0; slot < keys.length; slot++) {
      if (!values[slot].isNil()) {
        entries++;
        keysByBits[bitsFor(arrayKey(keys[slot]))]++;
      }
    }
    int size = 0;
    int inArray = 0;
    for (int bits = 0, fitting = 0; bits <= MAX_ARRAY_BITS && (1 << bits) / 2 < entries; bits++) {
      fitting += keysByBits[bits];
      if (fitting > (1 << bits) / 2) {
        size = 1 << bits;
        inArray = fitting;
      }
    }
    resize(size, entries - inArray, onMove);
  }

  /** The least n with {@code count <= 2^n}. */
  private static int bitsFor(int count) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(count - 1);
  }

  private void resize(int items, int fields, Runnable onMove) {
    LuaValue[] oldArray = array;
    LuaValue[] oldKeys = keys;
    LuaValue[] oldValues = values;
    if (items != array.length) {
      array = nils(items);
      System.arraycopy(oldArray, 0, array, 0, Math.min(items, oldArray.length));
    }
    usedFrom = fields == 0 ? 0 : 1 << bitsFor(fields);
    keys = nils(usedFrom);
    values = nils(usedFrom);
    links = fields == 0 ? NO_LINKS : new int[usedFrom];
    Arrays.fill(links, NONE);
    for (int i = items; i < oldArray.length; i++) {
      if (!oldArray[i].isNil()) {
        onMove.run();
        put(valueOf(i + 1), oldArray[i], onMove);
      }
    }
    for (int slot = oldKeys.length - 1; slot >= 0; slot--) {
      if (!oldValues[slot].isNil()) {
        onMove.run();
        put(oldKeys[slot], oldValues[slot], onMove);
      }
    }
  }

  private static LuaValue[] nils(int count) {
    LuaValue[] cells = count == 0 ? NO_VALUES : new LuaValue[count];
    Arrays.fill(cells, NIL);
    return cells;
  }
}
