package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.NullMarked;

/** RING DISMISS: ends the warning about a gateway that is gone for good. */
@NullMarked
final class DismissCommand {
  /** Longer than any name or address. A longer word is not sent to the members. */
  private static final int MAX_BYTES = 1024;

  private static final Reply UNKNOWN =
      Reply.err("no lost gateway has this name or address; INFO ring lists them");

  private DismissCommand() {}

  static CommandSpec spec() {
    return CommandSpec.subcommand("ring", "dismiss", 3)
        .group("ring")
        .flags("admin", "noscript", "stale")
        .complexity("O(N), N the number of members")
        .arguments("gateway")
        .build(
            "Ends the warning about a lost gateway; by its name or its address.",
            DismissCommand::plan);
  }

  private static Plan plan(Call call) throws ReplyException {
    if (call.arg(2).length > MAX_BYTES) {
      throw new ReplyException(UNKNOWN);
    }
    String gateway = new String(call.arg(2), UTF_8);
    return ReportPlans.<Boolean>of(
        done -> call.services().process().peers().dismissGateway(gateway, done),
        wasLost -> wasLost ? Reply.OK : UNKNOWN);
  }
}
