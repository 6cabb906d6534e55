package io.cartwheel.resp.command.server;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.cluster.site.SiteAdmin;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.flush.Flushes;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** All commands on the server as a whole; here DBSIZE, FLUSHALL, FLUSHDB, MONITOR, DEBUG. */
public final class ServerCommands {
  /** DBSIZE waits this many request timeouts for a start's scan, as any request does under load. */
  private static final int COUNT_ATTEMPTS = 8;

  private static final Reply NO_DEBUG =
      Reply.err(
          "DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can"
              + " run it from a local connection, otherwise you need to set this option in the"
              + " configuration file, and then restart the server.");

  private ServerCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>();
    all.addAll(ownSpecs());
    all.addAll(ConfigCommands.specs());
    all.addAll(InfoCommand.specs());
    all.addAll(SaveCommands.specs());
    all.addAll(RoleCommands.specs());
    all.addAll(SlowLogCommands.specs());
    all.addAll(LatencyCommands.specs());
    all.addAll(MemoryCommands.specs());
    all.add(ModuleCommand.spec());
    all.addAll(LolwutCommand.specs());
    return all;
  }

  private static List<CommandSpec> ownSpecs() {
    return List.of(
        command("dbsize", 1, "server", "1.0.0")
            .flags("readonly", "fast")
            .acl("keyspace")
            .order(Order.ALL)
            .tips("request_policy:all_shards", "response_policy:agg_sum")
            .complexity("O(N), N the number of partitions")
            .build(
                "Counts the keys of the database, in the whole cluster.", ServerCommands::dbsize),
        command("monitor", 1, "server", "1.0.0")
            .flags("admin", "noscript", "loading", "stale")
            .order(Order.READING)
            .build(
                "Shows the commands of this node's clients as they begin.",
                local(ServerCommands::monitor)),
        command("debug", -2, "server", "1.0.0")
            .flags("admin", "noscript", "loading", "stale")
            .arguments("subcommand [arg [arg ...]]")
            .build("Refused, as Redis does unless told otherwise.", local(call -> NO_DEBUG)),
        flush(
            "flushall",
            "Deletes the keys of all databases, in the whole cluster.",
            call -> flush(call, Database.ALL)),
        flush(
            "flushdb",
            "Deletes the keys of the database, in the whole cluster.",
            call -> flush(call, call.database())));
  }

  private static Reply monitor(Call call) {
    call.client().monitor(true);
    return Reply.OK;
  }

  private static CommandSpec flush(String name, String summary, Handler handler) {
    return command(name, -1, "server", "1.0.0")
        .flags("write")
        .acl("keyspace", "dangerous")
        .order(Order.ALL)
        .tips("request_policy:all_shards", "response_policy:all_succeeded")
        .complexity("O(N), N the number of keys")
        .arguments("[ASYNC | SYNC]")
        .build(summary, handler);
  }

  private static Plan dbsize(Call call) {
    Coordinator.ScanRequest all =
        new KeyspaceScan.Part(call.database(), 0, 0, call.services().scope()).firstPage();
    return new Plan.Task(done -> count(call, all, COUNT_ATTEMPTS, done));
  }

  private static void count(
      Call call, Coordinator.ScanRequest all, int attempts, Consumer<Reply> done) {
    call.count(
        all,
        count -> {
          if (attempts > 1 && Failure.NotReady.COUNTING.equals(count.failure())) {
            count(call, all, attempts - 1, done);
          } else {
            done.accept(Failures.orReply(count, Reply::integer));
          }
        });
  }

  private static Plan flush(Call call, int database) throws ReplyException {
    boolean valid =
        call.argc() == 1
            || (call.argc() == 2
                && (Args.is(call.arg(1), "ASYNC") || Args.is(call.arg(1), "SYNC")));
    if (!valid) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    int partitions = call.services().ownership().partitions();
    PartitionSet scope = call.services().scope();
    SiteAdmin sites = call.services().ring().admin().sites();
    ReadOnlyKeys readOnly = sites == null ? ReadOnlyKeys.NONE : sites.readOnlyKeys();
    return new Plan.Task(done -> {
      call.detach();
      call.services()
          .flushes()
          .start(new Flushes.Request(database, partitions, scope, readOnly, call.ledger()), done);
    });
  }
}
