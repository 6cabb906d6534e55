package io.cartwheel.resp.command.durability;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** WAIT and WAITAOF. One owner of a key stands for Redis's master, the others for its replicas. */
public final class WaitCommands {
  private WaitCommands() {}

  public static List<CommandSpec> specs() {
    return List.of(
        waiting("wait", 3, "3.0.0")
            .arguments("numreplicas timeout")
            .build(
                "Waits until so many more owners than one have stored this connection's writes.",
                WaitCommands::stored),
        waiting("waitaof", 4, "7.2.0")
            .arguments("numlocal numreplicas timeout")
            .build(
                "Waits until owners have this connection's writes on their disks.",
                WaitCommands::synced));
  }

  private static CommandSpec.Builder waiting(String name, int arity, String since) {
    return CommandSpec.command(name, arity, "generic", since)
        .flags("blocking")
        .order(Order.WAITING)
        .acl("connection")
        .tips("request_policy:all_shards", "response_policy:agg_min");
  }

  private static Plan stored(Call call) throws ReplyException {
    long replicas = Arguments.integer(call.arg(1));
    long timeoutMillis = timeoutMillis(call);
    // No owner has a script's writes before it has ended.
    return call.isInScript()
        ? new Plan.Local(() -> others(0))
        : new OwnerCount(call, withFirst(replicas), false)
            .plan(timeoutMillis, WaitCommands::others);
  }

  private static Plan synced(Call call) throws ReplyException {
    long local = Arguments.integer(call.arg(1));
    if (local < 0 || local > 1) {
      throw refusal("value is out of range, value must between 0 and 1");
    }
    long replicas = RedisNumbers.parseLong(call.arg(2)).orElse(-1);
    if (replicas < 0) {
      throw refusal("value is out of range, must be positive");
    }
    long timeoutMillis = timeoutMillis(call);
    if (call.isInScript()) {
      return new Plan.Local(() -> firstAndOthers(0));
    }
    if (hasDisks(call.services())) {
      return new OwnerCount(call, Math.max(local, withFirst(replicas)), true)
          .plan(timeoutMillis, WaitCommands::firstAndOthers);
    }
    if (local > 0) {
      throw refusal("WAITAOF cannot be used when numlocal is set but appendonly is disabled.");
    }
    return new Plan.Local(() -> firstAndOthers(0));
  }

  /** A gateway has no disk of its own. */
  public static boolean hasDisks(Services node) {
    return node.ring().isGateway()
        ? node.ring().memberProfiles().stream().allMatch(member -> member.shared().isDurable())
        : !node.facts().storageEngine().equals("memory");
  }

  private static long withFirst(long replicas) {
    return replicas <= 0 ? 0 : Math.min(replicas, Integer.MAX_VALUE) + 1;
  }

  private static Reply others(int owners) {
    return Reply.integer(Math.max(0, owners - 1));
  }

  private static Reply firstAndOthers(int owners) {
    return new Reply.Array(List.of(Reply.integer(Math.min(1, owners)), others(owners)));
  }

  private static long timeoutMillis(Call call) throws ReplyException {
    return Arguments.timeoutMillis(call, call.arg(call.argc() - 1));
  }

  private static ReplyException refusal(String text) {
    return new ReplyException(Reply.err(text));
  }
}
