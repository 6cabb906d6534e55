package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.BiFunction;

/** IMPORTER and its subcommands. */
public final class ImporterCommands {
  private static final Reply ONLY_IN_MULTI =
      Reply.err("IMPORTER ADVANCE must be the first command after MULTI");

  private ImporterCommands() {}

  public static CommandSpec spec() {
    return CommandSpec.command("importer", -2)
        .group("ring")
        .arguments(
            "OPEN job | POSITION job stream | ADVANCE job stream version position"
                + " | PRUNE job stream version cursor | MARKED key | CLOSE job"
                + " | RELEASE cursor | HELP")
        .subcommands(
            List.of(
                alone("open", 3, "job").build("Begins an import.", ImporterCommands::open),
                alone("position", 4, "job stream")
                    .build("Shows how far a stream has been applied.", ImporterCommands::position),
                CommandSpec.subcommand("importer", "advance", -6)
                    .flags("admin", "noscript")
                    .group("ring")
                    .arguments("job stream version position [RESYNC] [KEEP | REPLACE | UPDATE]")
                    .build(
                        "Makes the commands of its MULTI the next batch of a stream.",
                        call -> Plan.answering(ONLY_IN_MULTI)),
                sweep("prune", -6, "job stream version cursor [FLUSH <index | ALL> | COUNT]")
                    .build("Deletes imported keys that the source no longer has.", Prune::plan),
                CommandSpec.subcommand("importer", "marked", 3)
                    .flags("admin", "noscript")
                    .keys(2, 2, 1, "RO")
                    .group("ring")
                    .arguments("key")
                    .build(
                        "Tells whether only imports have written a key.", ImporterCommands::marked),
                alone("close", 3, "job").build("Ends an import.", ImporterCommands::close),
                sweep("release", 3, "cursor")
                    .build("Lets imported keys and fields expire.", Release::plan),
                CommandSpec.subcommand("importer", "help", 2)
                    .flags("loading", "stale")
                    .acl("admin")
                    .group("ring")
                    .build("Describes the subcommands.", help())))
        .build("Writes for an import; RING IMPORT uses it.", null);
  }

  private static CommandSpec.Builder alone(String name, int arity, String arguments) {
    return CommandSpec.subcommand("importer", name, arity)
        .flags("admin", "noscript", "no_multi")
        .order(CommandSpec.Order.ALL)
        .group("ring")
        .arguments(arguments);
  }

  private static CommandSpec.Builder sweep(String name, int arity, String arguments) {
    return alone(name, arity, arguments)
        .flags("admin", "noscript", "no_multi", "write")
        .complexity("O(1) for each call, O(N) for all keys");
  }

  private static Handler help() {
    return Help.of(
        "IMPORTER",
        "OPEN <job>",
        "Begin an import. These subcommands are for importers; to start one, use RING IMPORT.",
        "POSITION <job> <stream>",
        "Return the version and the position of a stream.",
        "ADVANCE <job> <stream> <version> <position> [RESYNC] [KEEP|REPLACE|UPDATE]",
        "After MULTI: apply the other commands only if the stream has this version.",
        "PRUNE <job> <stream> <version> <cursor> [FLUSH <index>|ALL|COUNT]",
        "Delete a page of the stream's keys from before its last RESYNC; with FLUSH, of all. COUNT only counts all.",
        "MARKED <key>",
        "Return 1 if the key exists, and holds nothing that a client has written.",
        "CLOSE <job>",
        "Refuse all further batches of an import.",
        "RELEASE <cursor>",
        "Let a page of imported keys and fields expire.");
  }

  private static Plan open(Call call) throws ReplyException {
    String job = Names.of(call.arg(2));
    return onState((state, keys) -> {
      if (state.isOpen() && !state.isOpen(job)) {
        return Reply.err("the import '" + state.job() + "' is open");
      } else if (!state.job().equals(job)) {
        state.opened(job).store(keys);
      } else if (!state.isOpen()) {
        return Reply.err("the import has been closed");
      }
      return Reply.OK;
    });
  }

  private static Plan position(Call call) throws ReplyException {
    String job = Names.of(call.arg(2));
    String stream = Names.of(call.arg(3));
    return onState((state, keys) -> {
      StreamPosition position = state.positionOf(stream);
      Reply offset = position.offset().length == 0 ? Reply.NULL : Reply.bulk(position.offset());
      return state.isOpen(job)
          ? new Reply.Array(List.of(Reply.integer(position.version()), offset))
          : state.stale(job);
    });
  }

  private static Plan marked(Call call) {
    return new Plan.Read(
        call.key(),
        (Plan.MetadataView)
            (key, reading) ->
                reading.importMark() == Sibling.NOT_IMPORTED ? Reply.ZERO : Reply.ONE);
  }

  private static Plan close(Call call) throws ReplyException {
    String job = Names.of(call.arg(2));
    return onState((state, keys) -> {
      if (state.isOpen(job)) {
        state.closed().store(keys);
      }
      return Reply.OK;
    });
  }

  private static Plan onState(BiFunction<ImportState, WorkingSet, Reply> action) {
    TransactionStep step =
        keys -> new UpdateResult.Done(action.apply(ImportState.of(keys.reading(0)), keys));
    return new Plan.Write(ImportState.KEY, step);
  }
}
