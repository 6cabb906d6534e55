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
    return switch (reply) {
      case Reply.Bulk bulk -> sandbox.string(bulk.bytes());
      case Reply.Int number -> valueOf((double) number.value());
      case Reply.Simple simple -> sandbox.table("ok", sandbox.string(simple.text()));
      case Reply.Error error -> sandbox.table("err", sandbox.string(error.text()));
      case Reply.Null _, Reply.NullArray _ -> isResp3 ? NIL : LuaValue.FALSE;
      case Reply.Array array -> array(array.items());
      case Reply.Map map -> isResp3 ? keyed(map.keysAndValues(), true) : array(map.keysAndValues());
      case Reply.Set set -> isResp3 ? keyed(set.items(), false) : array(set.items());
      case Reply.Double number ->
          isResp3
              ? sandbox.table("double", valueOf(number.value()))
              : sandbox.string(RedisNumbers.format(number.value()));
      case Reply.Bool bool ->
          isResp3
              ? (bool.value() ? LuaValue.TRUE : LuaValue.FALSE)
              : valueOf(bool.value() ? 1.0 : 0.0);
      case Reply.Verbatim verbatim -> sandbox.string(verbatim.text().getBytes(UTF_8));
      case Reply.Push _, Reply.Pushes _, Reply.Encoded _ ->
          throw new IllegalArgumentException("no command on keys answers " + reply);
    };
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
