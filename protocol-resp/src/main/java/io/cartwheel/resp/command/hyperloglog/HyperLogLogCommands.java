package io.cartwheel.resp.command.hyperloglog;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateCode;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** PFADD, PFCOUNT, PFMERGE. */
public final class HyperLogLogCommands {
  private HyperLogLogCommands() {}

  public static List<CommandSpec> specs() {
    return List.of(
        command("pfadd", -2, "hyperloglog", "2.8.9")
            .flags("write", "denyoom", "fast")
            .key("RW", "insert")
            .complexity("O(N), N the number of elements")
            .arguments("key [element [element ...]]")
            .build("Adds elements to a HyperLogLog.", HyperLogLogCommands::add),
        command("pfcount", -2, "hyperloglog", "2.8.9")
            .flags("readonly")
            .keys(1, -1, 1, "RO", "access")
            .complexity("O(N), N the number of keys")
            .arguments("key [key ...]")
            .build(
                "Returns about how many different elements HyperLogLogs have seen together.",
                HyperLogLogCommands::count),
        command("pfmerge", -2, "hyperloglog", "2.8.9")
            .flags("write", "denyoom")
            .key("RW", "access", "insert")
            .thenKeys(-1, "RO", "access")
            .complexity("O(N), N the number of keys")
            .arguments("destkey [sourcekey [sourcekey ...]]")
            .build(
                "Adds what HyperLogLogs have seen to the first of them.",
                HyperLogLogCommands::merge));
  }

  /** The opcodes of the updates that they make. */
  public static List<UpdateCode> opcodes() {
    return List.of(ObserveUpdate.OPCODE, MergeUpdate.OPCODE);
  }

  private static Plan add(Call call) {
    List<Observation> observations =
        Arrays.stream(call.argv(), 2, call.argc()).map(Observation::of).toList();
    long expiry = Expiry.ofKeyspace(call, call.key());
    return new Plan.Write(call.key(), new ObserveUpdate(observations, expiry));
  }

  /** Unlike in Redis, the result is not kept in the value: a read changes nothing. */
  private static Plan count(Call call) {
    return call.keys().size() == 1
        ? new Plan.Read(call.key(), (key, reading) -> countOne(reading))
        : new Plan.Combine(call.keys(), CountTogether::new);
  }

  private static Reply countOne(Reading reading) {
    try {
      HyperLogLog log = HyperLogLog.of(reading);
      return log == null ? Reply.ZERO : Reply.integer(log.cardinality());
    } catch (ReplyException e) {
      return e.reply();
    }
  }

  private static final class CountTogether implements Plan.Combination {
    private final Union union = new Union();
    private int firstWrong = Integer.MAX_VALUE;
    private @Nullable Reply error;

    @Override
    public void take(int index, Reading reading) {
      try {
        union.add(reading);
      } catch (ReplyException e) {
        if (index < firstWrong) {
          firstWrong = index;
          error = e.reply();
        }
      }
    }

    @Override
    public Reply reply() {
      return error == null ? Reply.integer(union.cardinality()) : error;
    }
  }

  private static Plan merge(Call call) throws ReplyException {

    List<Key> distinct = call.keys().stream().distinct().toList();
    MergeUpdate merge = new MergeUpdate(Expiry.ofKeyspace(call, call.key()));
    return new Plan.Write(distinct, merge, null, 0);
  }
}
