package io.cartwheel.resp.command.strings;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** GETDEL, GETEX, APPEND, SETRANGE, and the commands that count. */
final class ChangeCommands {

  private ChangeCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("getdel", 2, "string", "6.2.0")
            .flags("write", "fast")
            .key("RW", "access", "delete")
            .arguments("key")
            .build(
                "Returns the value of a key and deletes it.",
                call -> new Plan.Write(call.key(), new GetDeleteUpdate())),
        command("getex", -2, "string", "6.2.0")
            .flags("write", "fast")
            .key("RW", "access", "update")
            .arguments(
                "key [EX seconds | PX milliseconds | EXAT unix-time-seconds |"
                    + " PXAT unix-time-milliseconds | PERSIST]")
            .build(
                "Returns the value of a key and sets or removes its expiry.",
                ChangeCommands::getex),
        command("append", 3, "string", "2.0.0")
            .flags("write", "denyoom", "fast")
            .key("RW", "insert")
            .complexity("O(N), N the number of bytes added")
            .arguments("key value")
            .build(
                "Adds bytes to the end of a value and returns its new length.",
                ChangeCommands::append),
        command("setrange", 4, "string", "2.2.0")
            .flags("write", "denyoom")
            .key("RW", "update")
            .complexity("O(N), N the number of bytes written")
            .arguments("key offset value")
            .build(
                "Overwrites a part of a value and returns its new length.",
                ChangeCommands::setRange),
        counting("incr", 2, "1.0.0", "key")
            .build("Adds one to a number.", call -> increment(call, 1)),
        counting("decr", 2, "1.0.0", "key")
            .build("Subtracts one from a number.", call -> increment(call, -1)),
        counting("incrby", 3, "1.0.0", "key increment")
            .build("Adds to a number.", call -> increment(call, Arguments.integer(call.arg(2)))),
        counting("decrby", 3, "1.0.0", "key decrement")
            .build("Subtracts from a number.", ChangeCommands::decrby),
        counting("incrbyfloat", 3, "2.6.0", "key increment")
            .build("Adds to a floating-point number.", ChangeCommands::incrementFloat));
  }

  private static CommandSpec.Builder counting(
      String name, int arity, String since, String arguments) {
    return command(name, arity, "string", since)
        .flags("write", "denyoom", "fast")
        .key("RW", "access", "update")
        .arguments(arguments);
  }

  private static Plan getex(Call call) throws ReplyException {
    SetOptions options = SetOptions.ofGetex(call);
    Key key = call.key();
    if (options.persist) {
      return new Plan.Write(key, new GetExpireUpdate(Sibling.NO_EXPIRY));
    } else if (options.unit == null) {
      return new Plan.Read(
          key,
          StringViews.ofOne(value -> value == null ? Reply.NULL : new Reply.Bulk(value.value())));
    }
    try {
      return new Plan.Write(
          key, new GetExpireUpdate(Expiry.ofValue(call, options.time, options.unit)));
    } catch (ReplyException e) {
      // As in Redis, a bad time is an error only if there is something to expire.
      return new Plan.Read(key, StringViews.ofOne(value -> value == null ? Reply.NULL : e.reply()));
    }
  }

  private static Plan append(Call call) throws ReplyException {
    Key key = call.key();
    byte[] suffix = Arguments.value(call, call.arg(2));
    return new Plan.Write(
        key, new AppendUpdate(suffix, Expiry.ofKeyspace(call, key), maxSizeBytes(call)));
  }

  private static Plan setRange(Call call) throws ReplyException {
    Key key = call.key();
    long offset = Arguments.integer(call.arg(2));
    if (offset < 0) {
      throw new ReplyException(Reply.err("offset is out of range"));
    }
    byte[] part = Arguments.value(call, call.arg(3));
    return new Plan.Write(
        key, new SetRangeUpdate(offset, part, Expiry.ofKeyspace(call, key), maxSizeBytes(call)));
  }

  private static long maxSizeBytes(Call call) {
    return call.maxStringBytes();
  }

  private static Plan increment(Call call, long delta) {
    Key key = call.key();
    return new Plan.Write(key, new IncrementUpdate(delta, Expiry.ofKeyspace(call, key)));
  }

  private static Plan decrby(Call call) throws ReplyException {
    long delta = Arguments.integer(call.arg(2));
    if (delta == Long.MIN_VALUE) {
      throw new ReplyException(Reply.err("decrement would overflow"));
    }
    return increment(call, -delta);
  }

  private static Plan incrementFloat(Call call) {
    Key key = call.key();
    return new Plan.Write(key, new IncrementFloatUpdate(call.arg(2), Expiry.ofKeyspace(call, key)));
  }
}
