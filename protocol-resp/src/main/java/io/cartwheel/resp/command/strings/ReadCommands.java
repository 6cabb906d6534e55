package io.cartwheel.resp.command.strings;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** GET, MGET, STRLEN, GETRANGE, SUBSTR. */
final class ReadCommands {
  private static final Reply EMPTY_BULK = new Reply.Bulk(new byte[0]);

  private ReadCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("get", -2, "string", "1.0.0")
            .flags("readonly", "fast")
            .key("RO", "access")
            .arguments("key [CONTEXT] [R n]")
            .build(
                "Returns the value of a key; a token and all values if writes were concurrent.",
                ReadCommands::get),
        command("mget", -2, "string", "1.0.0")
            .flags("readonly", "fast")
            .keys(1, -1, 1, "RO", "access")
            .tips("request_policy:multi_shard")
            .complexity("O(N), N the number of keys")
            .arguments("key [key ...]")
            .build("Returns the values of several keys.", ReadCommands::mget),
        command("strlen", 2, "string", "2.2.0")
            .flags("readonly", "fast")
            .key("RO")
            .arguments("key")
            .build("Returns the length of a value in bytes.", ReadCommands::strlen),
        command("getrange", 4, "string", "2.4.0")
            .flags("readonly")
            .key("RO", "access")
            .complexity("O(N), N the length of the answer")
            .arguments("key start end")
            .build("Returns a part of a value, from one index to another.", ReadCommands::getRange),
        command("substr", 4, "string", "1.0.0")
            .flags("readonly")
            .key("RO", "access")
            .complexity("O(N), N the length of the answer")
            .arguments("key start end")
            .build("The old name of GETRANGE.", ReadCommands::getRange));
  }

  private static Plan get(Call call) throws ReplyException {
    Key key = call.key();
    if (call.argc() == 2) {
      return new Plan.Read(key, plainView(call));
    }
    boolean withToken = false;
    int r = 0;
    for (int i = 2; i < call.argc(); i++) {
      if (Args.is(call.arg(i), "CONTEXT")) {
        withToken = true;
      } else if (Args.is(call.arg(i), "R") && i + 1 < call.argc()) {
        i++;
        r = Arguments.replicas(call, "R", key, call.arg(i));
      } else {
        throw new ReplyException(i == 2 ? Arguments.wrongArity("get") : Arguments.SYNTAX_ERROR);
      }
    }
    return new Plan.Read(
        key,
        r,
        withToken ? (Plan.TokenView) StringViews::tokenAndValues : StringViews::valueOrSiblings);
  }

  private static Plan mget(Call call) {
    Plan.View plain = plainView(call);
    Plan.View view = (key, reading) -> orNull(plain.of(key, reading));
    List<Plan.Read> reads = call.keys().stream().map(key -> new Plan.Read(key, view)).toList();
    return new Plan.Each(reads, Join.ARRAY, "read");
  }

  /** A script may run far from its client's node, and gets an error in place of siblings. */
  private static Plan.View plainView(Call call) {
    if (call.isInScript()) {
      return StringViews::valueOrSiblings;
    }
    Services services = call.services();
    return (key, reading) -> plainValue(services, key, reading);
  }

  /** The reply to a client that has not asked for siblings, and probably cannot read them. */
  private static Reply plainValue(Services services, Key key, Reading reading) {
    Reply value = StringViews.valueOrSiblings(key, reading);
    if (value instanceof Reply.Array) {
      Keyspaces keyspaces = services.ring().admin().keyspaces().inEffect().declared();
      services.frontMetrics().siblingReplies.count(keyspaces.of(key));
    }
    return value;
  }

  /** As in Redis, MGET shows nothing where there is something other than a string. */
  private static Reply orNull(Reply value) {
    return value instanceof Reply.Error ? Reply.NULL : value;
  }

  private static Plan strlen(Call call) {
    Plan.MetadataView length =
        StringViews.ofOne(value -> value == null ? Reply.ZERO : Reply.integer(value.storedBytes()))
            ::of;
    return new Plan.Read(call.key(), length);
  }

  private static Plan getRange(Call call) throws ReplyException {
    long start = Arguments.integer(call.arg(2));
    long end = Arguments.integer(call.arg(3));
    boolean isEmpty = start < 0 && end < 0 && start > end;
    return new Plan.Read(
        call.key(),
        StringViews.ofRanges(
            List.of(new ByteRange(start, end)),
            (length, slices) -> isEmpty ? EMPTY_BULK : new Reply.Bulk(slices.get(0).bytes())));
  }
}
