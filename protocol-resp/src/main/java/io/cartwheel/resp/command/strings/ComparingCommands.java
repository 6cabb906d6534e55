package io.cartwheel.resp.command.strings;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Tokens;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * DELEX, Valkey's DELIFEQ, and DIGEST. The same conditions of SET are read by {@link SetOptions}.
 */
final class ComparingCommands {
  private static final Reply.Error BAD_CONDITION =
      Reply.err("Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");

  private ComparingCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("delex", -2, "string", "8.4.0")
            .flags("write", "fast")
            .key("RW", "delete")
            .complexity("O(N), N the length of the value")
            .arguments(
                "key [IFEQ value | IFNE value | IFDEQ digest | IFDNE digest | CONTEXT token]")
            .build(
                "Deletes a key if its value is as expected, or just what a token's reader saw.",
                ComparingCommands::delex),
        command("delifeq", 3, "string", "9.0.0")
            .flags("write", "fast")
            .key("RM", "delete")
            .complexity("O(N), N the length of the value")
            .arguments("key value")
            .build("Deletes a key if it has this value.", ComparingCommands::delifeq),
        command("digest", 2, "string", "8.4.0")
            .flags("readonly", "fast")
            .key("RO", "access")
            .complexity("O(N), N the length of the value")
            .arguments("key")
            .build(
                "Returns a hash of a value, by which it can be compared.",
                call ->
                    new Plan.Read(
                        call.key(),
                        StringViews.ofOne(value ->
                            value == null
                                ? Reply.NULL
                                : new Reply.Bulk(ValueCondition.digest(value.value()))))));
  }

  private static Plan delifeq(Call call) {
    ValueCondition equal = new ValueCondition(ValueCondition.Kind.IFEQ, call.arg(2));
    return new Plan.Write(call.key(), new DeleteIfUpdate(equal, true));
  }

  private static Plan delex(Call call) throws ReplyException {
    Key key = call.key();
    if (call.argc() == 2) {
      return new Plan.Write(key, DeleteUpdate.ALL);
    } else if (call.argc() != 4) {
      throw new ReplyException(Arguments.wrongArity(call.name()));
    } else if (Args.is(call.arg(2), "CONTEXT")) {
      VersionVector past = Tokens.read(key, call.arg(3));
      return new Plan.Write(List.of(key), new DeleteUpdate(past), past, 0);
    }
    ValueCondition.Kind kind = Args.constant(ValueCondition.Kind.values(), call.arg(2));
    // As in Redis, a wrong condition is an error only if there is something to delete.
    return kind == null
        ? new Plan.Read(key, StringViews.ofOne(value -> value == null ? Reply.ZERO : BAD_CONDITION))
        : new Plan.Write(key, new DeleteIfUpdate(new ValueCondition(kind, call.arg(3))));
  }
}
