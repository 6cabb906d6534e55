package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.NodeProcess;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.session.Client.ReplyMode;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * SAVE and SHUTDOWN, which concern the node that the client speaks to; BGSAVE and LASTSAVE, which
 * concern all.
 */
final class SaveCommands {
  private static final Reply IN_PROGRESS = Reply.err("Background save already in progress");
  private static final long MILLIS_PER_SECOND = 1000;

  private SaveCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        command("save", 1, "server", "1.0.0")
            .flags("admin", "noscript", "no_async_loading", "no_multi")
            .complexity("O(N), N the number of keys that this node stores")
            .build("Copies what this node stores, and waits for it.", SaveCommands::save),
        command("bgsave", -1, "server", "1.0.0")
            .flags("admin", "noscript", "no_async_loading")
            .arguments("[SCHEDULE]")
            .build(
                "Has all nodes that can be reached begin to copy what they store.",
                local(SaveCommands::beginSave)),
        command("lastsave", 1, "server", "1.0.0")
            .flags("loading", "stale", "fast")
            .acl("admin", "dangerous")
            .tips("nondeterministic_output")
            .build(
                "Tells when the latest copy was asked for, of the node that has the oldest.",
                SaveCommands::lastSave),
        command("shutdown", -1, "server", "1.0.0")
            .flags("admin", "noscript", "loading", "stale", "no_multi", "allow_busy")
            .arguments("[NOSAVE | SAVE] [NOW] [FORCE] [ABORT]")
            .build("Stops this node cleanly.", local(SaveCommands::shutdown)));
  }

  private static Plan save(Call call) throws ReplyException {
    call.services().requireCompleteData();
    NodeProcess process = call.services().process();
    return new Plan.Task(reply -> {
      boolean begun =
          process.save(failure -> reply.accept(failure == null ? Reply.OK : Reply.err(failure)));
      if (!begun) {
        reply.accept(IN_PROGRESS);
      }
    });
  }

  private static Reply beginSave(Call call) throws ReplyException {
    if (call.argc() > 2 || (call.argc() == 2 && !Args.is(call.arg(1), "schedule"))) {
      return Arguments.SYNTAX_ERROR;
    }
    call.services().requireCompleteData();
    boolean begun = call.services().process().saveEverywhere();
    return begun ? new Reply.Simple("Background saving started") : IN_PROGRESS;
  }

  private static Plan lastSave(Call call) {
    NodeProcess process = call.services().process();
    return new Plan.Task(reply ->
        process.oldestSave(millis -> reply.accept(new Reply.Int(millis / MILLIS_PER_SECOND))));
  }

  /**
   * What is stored is on the disk once the node has stopped, so SAVE and NOSAVE are the same. There
   * are no replicas to wait for, which NOW and FORCE are about.
   */
  private static Reply shutdown(Call call) {
    List<String> options = new ArrayList<>();
    for (int i = 1; i < call.argc(); i++) {
      options.add(Args.text(call.arg(i)).toLowerCase(Locale.ROOT));
    }
    boolean known = List.of("nosave", "save", "now", "force", "abort").containsAll(options);
    boolean abort = options.contains("abort");
    if (!known
        || (abort && !options.stream().allMatch("abort"::equals))
        || (options.contains("save") && options.contains("nosave"))) {
      return Arguments.SYNTAX_ERROR;
    }
    if (abort) {
      return Reply.err("No shutdown in progress.");
    }
    call.client().replyMode(ReplyMode.OFF);
    call.client().closeAfterReplies();
    call.services().process().stop();
    return Reply.OK;
  }
}
