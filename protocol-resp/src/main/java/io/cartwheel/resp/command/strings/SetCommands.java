package io.cartwheel.resp.command.strings;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.request.SingleStep;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.argument.Tokens;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plan.Join;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.CommandUpdate;
import java.util.ArrayList;
import java.util.List;

/** SET, SETNX, SETEX, PSETEX, GETSET, MSET, MSETNX. */
final class SetCommands {
  /** A longer MSET is a bulk load: as one step it would hold up all else on its shard. */
  private static final int MAX_KEYS_IN_ONE_STEP = 1_024;

  private SetCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("set", -3, "string", "1.0.0")
            .flags("write", "denyoom")
            .key("RW", "access", "update", CommandSpec.VARIABLE_FLAGS)
            .arguments(
                "key value [NX | XX | IFEQ value | IFNE value | IFDEQ digest | IFDNE digest]"
                    + " [GET] [EX seconds | PX milliseconds |"
                    + " EXAT unix-time-seconds | PXAT unix-time-milliseconds | KEEPTTL]"
                    + " [CONTEXT token] [W n]")
            .build(
                "Sets the value of a key; with a token, replaces just what its reader saw.",
                SetCommands::set),
        command("setnx", 3, "string", "1.0.0")
            .flags("write", "denyoom", "fast")
            .key("OW", "insert")
            .arguments("key value")
            .build("Sets the value of a key if it has none.", SetCommands::setnx),
        command("setex", 4, "string", "2.0.0")
            .flags("write", "denyoom")
            .key("OW", "update")
            .arguments("key seconds value")
            .build(
                "Sets the value of a key and its time to live in seconds.",
                call -> setex(call, Expiry.Unit.EX)),
        command("psetex", 4, "string", "2.6.0")
            .flags("write", "denyoom")
            .key("OW", "update")
            .arguments("key milliseconds value")
            .build(
                "Sets the value of a key and its time to live in milliseconds.",
                call -> setex(call, Expiry.Unit.PX)),
        command("getset", 3, "string", "1.0.0")
            .flags("write", "denyoom", "fast")
            .key("RW", "access", "update")
            .arguments("key value")
            .build("Sets the value of a key and returns the old one.", SetCommands::getset),
        command("mset", -3, "string", "1.0.1")
            .flags("write", "denyoom")
            .keys(1, -1, 2, "OW", "update")
            .tips("request_policy:multi_shard", "response_policy:all_succeeded")
            .complexity("O(N), N the number of keys")
            .arguments("key value [key value ...]")
            .build("Sets the values of several keys.", SetCommands::mset),
        command("msetnx", -3, "string", "1.0.1")
            .flags("write", "denyoom")
            .keys(1, -1, 2, "OW", "insert")
            .complexity("O(N), N the number of keys")
            .arguments("key value [key value ...]")
            .build(
                "Sets the values of several keys if none of them has one.", SetCommands::msetnx));
  }

  private static Plan set(Call call) throws ReplyException {
    Key key = call.key();
    byte[] value = Arguments.value(call, call.arg(2));
    if (call.argc() == 3) {
      SetUpdate update = new SetUpdate(0, Expiry.ofKeyspace(call, key), value);
      return new Plan.Write(call.keys(), update, null, 0);
    }
    SetOptions options = SetOptions.ofSet(call);
    long expiry =
        options.unit == null
            ? Expiry.ofKeyspace(call, key)
            : Expiry.ofValue(call, options.time, options.unit);
    int w = options.w == null ? 0 : Arguments.replicas(call, "W", key, options.w);
    VersionVector past = options.token == null ? null : Tokens.read(key, options.token);
    SetUpdate set = new SetUpdate(options.flags, expiry, value);
    CommandUpdate update =
        options.condition == null ? set : new SetIfUpdate(options.condition, set);
    return new Plan.Write(List.of(key), update, past, w);
  }

  private static Plan setnx(Call call) throws ReplyException {
    return new Plan.Write(
        call.key(), newValue(call, 0, SetUpdate.IF_NONE | SetUpdate.INTEGER_REPLY));
  }

  private static Plan setex(Call call, Expiry.Unit unit) throws ReplyException {
    long expiry = Expiry.ofValue(call, call.arg(2), unit);
    byte[] value = Arguments.value(call, call.arg(3));
    return new Plan.Write(call.key(), new SetUpdate(0, expiry, value));
  }

  private static Plan getset(Call call) throws ReplyException {
    return new Plan.Write(call.key(), newValue(call, 0, SetUpdate.GET));
  }

  private static Plan mset(Call call) throws ReplyException {
    List<Plan.Write> writes = pairs(call);
    Plan keyByKey = new Plan.Each(writes, Join.OK, "set");
    boolean isOneStep =
        writes.size() > 1
            && writes.size() <= MAX_KEYS_IN_ONE_STEP
            && SingleStep.shareCoordinator(call.keys())
            && writes.stream().mapToLong(write -> write.update().valueBytes()).sum()
                <= SingleStep.maxValueBytes(call.maxValueSizeBytes());
    // The old values can make it too large for a step, and the new ones for a transaction.
    return isOneStep
        ? new Plan.Steps(
            together(writes, false), result -> result.exceedsTransaction() ? keyByKey : null)
        : keyByKey;
  }

  private static Plan msetnx(Call call) throws ReplyException {
    return together(pairs(call), true);
  }

  /** A write for each key, of the last value that is given for it. */
  private static List<Plan.Write> pairs(Call call) throws ReplyException {
    checkPairs(call);
    List<Plan.Write> writes = new ArrayList<>();
    for (int i = 0; i < call.keys().size(); i++) {
      writes.add(new Plan.Write(call.keys().get(i), newValue(call, i, 0)));
    }
    return Plan.Write.lastOfEachKey(writes);
  }

  private static Plan.Write together(List<Plan.Write> writes, boolean ifNone) {
    List<Key> keys = new ArrayList<>();
    List<SetAllUpdate.Item> values = new ArrayList<>();
    for (Plan.Write write : writes) {
      SetUpdate set = (SetUpdate) write.update();
      keys.add(write.keys().get(0));
      values.add(new SetAllUpdate.Item(set.value(), set.expiryMillis()));
    }
    return new Plan.Write(keys, new SetAllUpdate(values, ifNone), null, 0);
  }

  /**
   * The word after a key as its value, with the keyspace's time to live.
   *
   * @param index of the key among the call's keys
   */
  private static SetUpdate newValue(Call call, int index, int flags) throws ReplyException {
    byte[] value = Arguments.value(call, call.arg(2 * index + 2));
    return new SetUpdate(flags, Expiry.ofKeyspace(call, call.keys().get(index)), value);
  }

  /**
   * @throws ReplyException if a key has no value
   */
  private static void checkPairs(Call call) throws ReplyException {
    if (call.argc() % 2 == 0) {
      throw new ReplyException(Arguments.wrongArity(call.name()));
    }
  }
}
