package io.cartwheel.resp.command.connection;

import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** CLIENT PAUSE, UNPAUSE and UNBLOCK: whose commands wait. */
final class PauseCommands {
  private PauseCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        ClientSubcommand.admin("pause", -3, "3.0.0", "timeout [WRITE | ALL]")
            .build(
                "Lets commands of clients, or only those that write, wait for some milliseconds.",
                local(PauseCommands::pause)),
        ClientSubcommand.admin("unpause", 2, "6.2.0", "")
            .complexity("O(N) Where N is the number of paused clients")
            .build("Ends CLIENT PAUSE.", local(PauseCommands::unpause)),
        ClientSubcommand.admin("unblock", -3, "5.0.0", "client-id [TIMEOUT | ERROR]")
            .build(
                "Wakes a client that waits in a blocking command.", local(PauseCommands::unblock)));
  }

  private static Reply pause(Call call) throws ReplyException {
    if (call.argc() > 4) {
      return Arguments.wrongSubcommand("CLIENT", call.arg(1));
    }
    boolean onlyWrites = call.argc() == 4 && Args.is(call.arg(3), "write");
    if (call.argc() == 4 && !onlyWrites && !Args.is(call.arg(3), "all")) {
      return Reply.err("CLIENT PAUSE mode must be WRITE or ALL");
    }
    call.services().clients().pause(Arguments.timeoutMillis(call, call.arg(2)), !onlyWrites);
    return Reply.OK;
  }

  private static Reply unpause(Call call) {
    call.services().clients().unpause();
    return Reply.OK;
  }

  /** Commands that a pause holds are not woken, as in Redis. */
  private static Reply unblock(Call call) throws ReplyException {
    if (call.argc() > 4) {
      return Arguments.wrongSubcommand("CLIENT", call.arg(1));
    }
    if (call.argc() == 4 && !Args.is(call.arg(3), "timeout") && !Args.is(call.arg(3), "error")) {
      return Reply.err("CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }
    long id = Arguments.integer(call.arg(2));
    boolean withError = call.argc() == 4 && Args.is(call.arg(3), "error");
    return call.services().clients().unblock(id, withError) ? Reply.ONE : Reply.ZERO;
  }
}
