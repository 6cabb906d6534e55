package io.cartwheel.resp.command.migration;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.Handler.local;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * SYNC and REPLCONF, for clients that want only a snapshot. A Redis that tries to be a replica is
 * refused: it would load the snapshot and then wait for commands that never come.
 */
public final class SnapshotCommands {
  private static final Reply NO_REPLICAS =
      Reply.err("Cartwheel has no replicas; use redis-cli --rdb or cartwheel export --follow");

  private SnapshotCommands() {}

  public static List<CommandSpec> specs() {
    return List.of(
        command("replconf", -1, "server", "3.0.0")
            .flags("admin", "noscript", "loading", "stale", "allow_busy")
            .arguments("[RDB-ONLY 0-or-1] [CAPA capability]")
            .build(
                "Says that the connection wants only a snapshot.",
                local(SnapshotCommands::configure)),
        command("sync", 1, "server", "1.0.0")
            .flags("admin", "noscript", "no_async_loading", "no_multi")
            .complexity("O(N), N the size of the cluster's data")
            .build("Returns all keys of the cluster as an RDB file.", SnapshotCommands::sync));
  }

  private static Reply configure(Call call) throws ReplyException {
    if (call.argc() % 2 == 0) {
      return Arguments.SYNTAX_ERROR;
    }
    for (int i = 1; i < call.argc(); i += 2) {
      if (Args.is(call.arg(i), "RDB-ONLY")) {
        call.client().wantsSnapshotOnly(Arguments.integer(call.arg(i + 1)) != 0);
      } else if (!Args.is(call.arg(i), "CAPA")) {
        return NO_REPLICAS;
      }
    }
    return Reply.OK;
  }

  private static Plan sync(Call call) throws ReplyException {
    if (!call.client().wantsSnapshotOnly()) {
      throw new ReplyException(NO_REPLICAS);
    }
    Migrations migrations = call.services().process().migrations();
    return new Plan.Deferred(next ->
        migrations.takeSnapshot(
            snapshot -> next.accept(pagesOf(snapshot)),
            error -> next.accept(Plan.answering(error))));
  }

  private static Plan pagesOf(Migrations.Snapshot snapshot) {
    return new Plan.Pages(
        Reply.bulk(""),
        snapshot.sizeBytes(),
        offset -> new Plan.Task(done -> snapshot.read(offset, done)),
        new Plan.Local(() -> {
          snapshot.release();
          return Reply.OK;
        }));
  }
}
