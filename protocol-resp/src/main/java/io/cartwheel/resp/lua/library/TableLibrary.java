package io.cartwheel.resp.lua.library;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;

import io.cartwheel.resp.lua.Coercion;
import io.cartwheel.resp.lua.LuaFunction;
import io.cartwheel.resp.lua.LuaNumber;
import io.cartwheel.resp.lua.LuaString;
import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.MeteredBytes;
import io.cartwheel.resp.lua.Passed;
import io.cartwheel.resp.lua.ReadOnlyTable;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.lua.Varargs;
import java.util.List;

/** {@code table} */
final class TableLibrary {
  private TableLibrary() {}

  static ReadOnlyTable table() {
    return new ReadOnlyTable()
        .function("getn", in -> valueOf(in.table(1).length()))
        .function("maxn", TableLibrary::greatestKey)
        .function("insert", TableLibrary::insert)
        .function("remove", TableLibrary::remove)
        .function("concat", TableLibrary::concat)
        .function("sort", TableSort::sort)
        .function("foreach", TableLibrary::forEach)
        .function("foreachi", TableLibrary::forEachIndex);
  }

  private static Varargs greatestKey(Passed in) {
    List<LuaValue> entries = in.sandbox().entries(in.table(1));
    double greatest = 0;
    for (int i = 0; i < entries.size(); i += 2) {
      if (entries.get(i) instanceof LuaNumber key) {
        greatest = Math.max(greatest, key.value());
      }
    }
    return valueOf(greatest);
  }

  private static Varargs insert(Passed in) {
    LuaTable table = in.table(1);
    if (in.count() != 2 && in.count() != 3) {
      throw in.sandbox().error("wrong number of arguments to 'insert'");
    }
    int end = table.length() + 1;
    int place = in.count() == 2 ? end : in.integer(2);
    for (int i = end; i > place; i--) {
      in.sandbox().put(table, valueOf(i), table.get(i - 1));
    }
    in.sandbox().put(table, valueOf(place), in.at(in.count()));
    return Varargs.none();
  }

  private static Varargs remove(Passed in) {
    LuaTable table = in.table(1);
    int last = table.length();
    int place = in.integer(2, last);
    if (place < 1 || place > last) {
      return Varargs.none();
    }
    LuaValue removed = table.get(place);
    for (int i = place; i < last; i++) {
      in.sandbox().put(table, valueOf(i), table.get(i + 1));
    }
    in.sandbox().put(table, valueOf(last), NIL);
    return removed;
  }

  private static Varargs concat(Passed in) {
    LuaString separator = in.at(2).isNil() ? LuaString.EMPTY : in.string(2);
    LuaTable table = in.table(1);
    int first = in.integer(3, 1);
    int last = in.integer(4, table.length());
    MeteredBytes out = new MeteredBytes(in.sandbox().meter());
    for (long i = first; i <= last; i++) {
      LuaValue item = in.sandbox().get(table, (int) i);
      if (!item.isStringOrNumber()) {
        throw in.sandbox()
            .error(
                "invalid value (" + item.typeName() + ") at index " + i + " in table for 'concat'");
      }
      out.add(Coercion.string(item)).add(i < last ? separator : LuaString.EMPTY);
    }
    return out.toLua();
  }

  private static Varargs forEach(Passed in) {
    LuaTable table = in.table(1);
    LuaFunction function = in.function(2);
    Sandbox sandbox = in.sandbox();
    for (Varargs entry = sandbox.next(table, NIL);
        entry != NIL;
        entry = sandbox.next(table, entry.first())) {
      LuaValue result = sandbox.call(function, entry).first();
      if (!result.isNil()) {
        return result;
      }
    }
    return Varargs.none();
  }

  private static Varargs forEachIndex(Passed in) {
    LuaTable table = in.table(1);
    LuaFunction function = in.function(2);
    for (int i = 1, last = table.length(); i <= last; i++) {
      LuaValue result =
          in.sandbox().call(function, Varargs.of(valueOf(i), in.sandbox().get(table, i))).first();
      if (!result.isNil()) {
        return result;
      }
    }
    return Varargs.none();
  }
}
