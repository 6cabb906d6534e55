package io.cartwheel.resp.command.script;

import static io.cartwheel.resp.lua.LuaValue.NIL;
import static io.cartwheel.resp.lua.LuaValue.valueOf;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.lua.LuaTable;
import io.cartwheel.resp.lua.LuaValue;
import io.cartwheel.resp.lua.Sandbox;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.Iterator;
import java.util.List;

/** What a script sees of a command's reply. */
record ReplyToLua(Sandbox sandbox, boolean isResp3) {
  LuaValue of(Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      return sandbox.string(bulk.bytes());
    } else if (reply instanceof Reply.Int number) {
      return valueOf((double) number.value());
    } else if (reply instanceof Reply.Simple simple) {
      return sandbox.table("ok", sandbox.string(simple.text()));
    } else if (reply instanceof Reply.Error error) {
      return sandbox.table("err", sandbox.string(error.text()));
    } else if (reply instanceof Reply.Null || reply instanceof Reply.NullArray) {
      return isResp3 ? NIL : LuaValue.FALSE;
    } else if (reply instanceof Reply.Array array) {
      return array(array.items());
    } else if (reply instanceof Reply.Map map) {
      return isResp3 ? keyed(map.keysAndValues(), true) : array(map.keysAndValues());
    } else if (reply instanceof Reply.Set set) {
      return isResp3 ? keyed(set.items(), false) : array(set.items());
    } else if (reply instanceof Reply.Double number) {
      return isResp3
          ? sandbox.table("double", valueOf(number.value()))
          : sandbox.string(RedisNumbers.format(number.value()));
    } else if (reply instanceof Reply.Bool bool) {
      if (isResp3) {
        return bool.value() ? LuaValue.TRUE : LuaValue.FALSE;
      }
      return valueOf(bool.value() ? 1.0 : 0.0);
    } else if (reply instanceof Reply.Verbatim verbatim) {
      return sandbox.string(verbatim.text().getBytes(UTF_8));
    }
    throw new IllegalArgumentException("no command on keys answers " + reply);
  }

  private LuaTable array(List<Reply> items) {
    LuaTable table = sandbox.table();
    for (int i = 0; i < items.size(); i++) {
      sandbox.put(table, valueOf(i + 1), of(items.get(i)));
    }
    return table;
  }

  private LuaTable keyed(List<Reply> items, boolean isMap) {
    LuaTable table = sandbox.table();
    for (Iterator<Reply> item = items.iterator(); item.hasNext(); ) {
      sandbox.put(table, of(item.next()), isMap ? of(item.next()) : LuaValue.TRUE);
    }
    return sandbox.table(isMap ? "map" : "set", table);
  }
}
