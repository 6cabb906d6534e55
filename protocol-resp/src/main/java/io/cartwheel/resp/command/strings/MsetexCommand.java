package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.KeySpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** MSETEX. */
final class MsetexCommand {
  private static final int FIRST_KEY = 2;

  private MsetexCommand() {}

  static CommandSpec spec() {
    return CommandSpec.command("msetex", -4, "string", "8.4.0")
        .flags("write", "denyoom", "movablekeys")
        .movableKeys(
            MsetexCommand::keys, new KeySpec.Counted(1, 2, new TreeSet<>(List.of("OW", "update"))))
        .tips("request_policy:multi_shard", "response_policy:all_succeeded")
        .complexity("O(N), N the number of keys")
        .arguments(
            "numkeys key value [key value ...] [NX | XX] [EX seconds | PX milliseconds |"
                + " EXAT unix-time-seconds | PXAT unix-time-milliseconds | KEEPTTL]")
        .build("Sets the values and the expiry of several keys, or of none.", MsetexCommand::plan);
  }

  /** Where the keys are among the words; nowhere if their number is wrong. */
  private static IntStream keys(byte[][] argv) {
    long count = RedisNumbers.parseLong(argv[1]).orElse(0);
    return count < 1 || count > (argv.length - FIRST_KEY) / 2
        ? IntStream.empty()
        : IntStream.range(0, (int) count).map(key -> FIRST_KEY + 2 * key);
  }

  private static Plan plan(Call call) throws ReplyException {
    long count = RedisNumbers.parseLong(call.arg(1)).orElse(0);
    if (count < 1 || count > Integer.MAX_VALUE) {
      throw new ReplyException(Reply.err("invalid numkeys value"));
    } else if (call.keys().isEmpty()) {
      throw new ReplyException(Reply.err("wrong number of key-value pairs"));
    }
    SetOptions options = SetOptions.ofMsetex(call, FIRST_KEY + 2 * call.keys().size());
    long given = options.unit == null ? 0 : Expiry.ofValue(call, options.time, options.unit);
    Map<Key, SetUpdate> lastOfEachKey = new LinkedHashMap<>();
    for (int i = 0; i < call.keys().size(); i++) {
      Key key = call.keys().get(i);
      long expiry = options.unit == null ? Expiry.ofKeyspace(call, key) : given;
      byte[] value = Arguments.value(call, call.arg(FIRST_KEY + 2 * i + 1));
      lastOfEachKey.put(key, new SetUpdate(options.flags, expiry, value));
    }

    SetEachUpdate update = new SetEachUpdate(List.copyOf(lastOfEachKey.values()));
    return new Plan.Write(List.copyOf(lastOfEachKey.keySet()), update, null, 0);
  }
}
