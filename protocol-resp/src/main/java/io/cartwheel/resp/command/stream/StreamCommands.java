package io.cartwheel.resp.command.stream;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.KeySpec;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/** The commands on streams. */
public final class StreamCommands {
  private StreamCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>(writing());
    all.addAll(reading());
    all.addAll(consuming());
    all.add(container("xgroup", "Changes consumer groups.", ofGroups()));
    all.add(container("xinfo", "Describes streams, groups and consumers.", ofInfo()));
    return all;
  }

  private static List<CommandSpec> writing() {
    return List.of(
        CollectionCommand.of(
            command("xadd", -5, "stream", "5.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "update")
                .tips("nondeterministic_output")
                .complexity("O(log n)")
                .arguments(
                    "key [NOMKSTREAM] [KEEPREF | DELREF | ACKED] [<MAXLEN | MINID> [= | ~] threshold [LIMIT count]] id field value [field value ...]"),
            "Appends an entry to a stream.",
            EntryCommands::add),
        CollectionCommand.of(
            command("xtrim", -4, "stream", "5.0.0")
                .flags("write")
                .key("RW", "delete")
                .tips("nondeterministic_output")
                .complexity("O(m log n)")
                .arguments(
                    "key <MAXLEN | MINID> [= | ~] threshold [LIMIT count] [KEEPREF | DELREF | ACKED]"),
            "Removes the oldest entries.",
            EntryCommands::trim),
        CollectionCommand.of(
            command("xdel", -3, "stream", "5.0.0")
                .flags("write", "fast")
                .key("RW", "delete")
                .complexity("O(m log n)")
                .arguments("key id [id ...]"),
            "Removes entries by their IDs.",
            EntryCommands::delete),
        CollectionCommand.of(
            command("xdelex", -5, "stream", "8.2.0")
                .flags("write", "fast")
                .key("RW", "delete")
                .complexity("O(m log n)")
                .arguments("key [KEEPREF | DELREF | ACKED] IDS numids id [id ...]"),
            "Removes entries by their IDs, with regard to the consumer groups.",
            EntryDeletion::delete),
        CollectionCommand.of(
            command("xsetid", -3, "stream", "5.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "update")
                .complexity("O(log n)")
                .arguments(
                    "key last-id [ENTRIESADDED entries-added] [MAXDELETEDID max-deleted-id]"),
            "Sets the last ID of a stream.",
            EntryCommands::setId));
  }

  private static List<CommandSpec> reading() {
    return List.of(
        CollectionCommand.of(
            command("xlen", 2, "stream", "5.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key"),
            "Counts the entries of a stream.",
            argv -> step -> Reply.integer(StreamKey.of(step, 0).length())),
        CollectionCommand.of(
            command("xrange", -4, "stream", "5.0.0")
                .flags("readonly")
                .key("RO", "access")
                .complexity("O(log n + m)")
                .arguments("key start end [COUNT count]"),
            "Returns the entries between two IDs.",
            argv -> EntryCommands.range(argv, false)),
        CollectionCommand.of(
            command("xrevrange", -4, "stream", "5.0.0")
                .flags("readonly")
                .key("RO", "access")
                .complexity("O(log n + m)")
                .arguments("key end start [COUNT count]"),
            "Returns the entries between two IDs, the last first.",
            argv -> EntryCommands.range(argv, true)),
        CollectionCommand.of(
            command("xread", -4, "stream", "5.0.0")
                .flags("readonly", "blocking", "movablekeys")
                .movableKeys(argv -> StreamRead.keys(argv, false), keysAfterStreams(1))
                .complexity("O(log n + m)")
                .arguments("[COUNT count] [BLOCK milliseconds] STREAMS key [key ...] id [id ...]"),
            "Returns the entries after an ID, or waits for some.",
            argv -> new StreamRead(argv, false)));
  }

  private static List<CommandSpec> consuming() {
    return List.of(
        CollectionCommand.of(
            command("xreadgroup", -7, "stream", "5.0.0")
                .flags("write", "blocking", "movablekeys")
                .movableKeys(argv -> StreamRead.keys(argv, true), keysAfterStreams(4))
                .complexity("O(m log n)")
                .arguments(
                    "GROUP group consumer [COUNT count] [BLOCK milliseconds] [CLAIM min-idle-time] [NOACK] STREAMS key [key ...] id [id ...]"),
            "Gives a consumer new entries, or its pending ones again.",
            argv -> new StreamRead(argv, true)),
        CollectionCommand.of(
            command("xack", -4, "stream", "5.0.0")
                .flags("write", "fast")
                .key("RW", "update")
                .complexity("O(m log n)")
                .arguments("key group id [id ...]"),
            "Acknowledges pending entries.",
            PendingCommands::acknowledge),
        CollectionCommand.of(
            command("xackdel", -6, "stream", "8.2.0")
                .flags("write", "fast")
                .key("RW", "update", "delete")
                .complexity("O(m log n)")
                .arguments("key group [KEEPREF | DELREF | ACKED] IDS numids id [id ...]"),
            "Acknowledges pending entries, and removes them from the stream.",
            EntryDeletion::acknowledgeAndDelete),
        CollectionCommand.of(
            command("xpending", -3, "stream", "5.0.0")
                .flags("readonly")
                .key("RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(log n + m)")
                .arguments("key group [[IDLE min-idle-time] start end count [consumer]]"),
            "Shows what a group has not acknowledged.",
            PendingCommands::show),
        CollectionCommand.of(
            command("xclaim", -6, "stream", "5.0.0")
                .flags("write", "fast")
                .key("RW", "update")
                .tips("nondeterministic_output")
                .complexity("O(m log n)")
                .arguments(
                    "key group consumer min-idle-time id [id ...] [IDLE ms] [TIME unix-time-milliseconds] [RETRYCOUNT count] [FORCE] [JUSTID] [LASTID lastid]"),
            "Passes pending entries to another consumer.",
            Claim::named),
        CollectionCommand.of(
            command("xautoclaim", -6, "stream", "6.2.0")
                .flags("write", "fast")
                .key("RW", "delete")
                .tips("nondeterministic_output")
                .complexity("O(m log n)")
                .arguments("key group consumer min-idle-time start [COUNT count] [JUSTID]"),
            "Passes entries that have long been pending to another consumer.",
            Claim::automatic));
  }

  private static List<CommandSpec> ofGroups() {
    return List.of(
        CollectionCommand.of(
            part("xgroup", "create", -5)
                .flags("write", "denyoom")
                .keys(2, 2, 1, "RW", "insert")
                .complexity("O(log n)")
                .arguments("key group id [MKSTREAM] [ENTRIESREAD entries-read]"),
            "Makes a group that reads after an ID, or after the last with $.",
            GroupCommands::create),
        CollectionCommand.of(
            part("xgroup", "createconsumer", 5)
                .since("6.2.0")
                .flags("write", "denyoom")
                .keys(2, 2, 1, "RW", "insert")
                .complexity("O(log n)")
                .arguments("key group consumer"),
            "Adds a consumer to a group.",
            GroupCommands::createConsumer),
        CollectionCommand.of(
            part("xgroup", "delconsumer", 5)
                .flags("write")
                .keys(2, 2, 1, "RW", "delete")
                .complexity("O(m log n)")
                .arguments("key group consumer"),
            "Removes a consumer with its pending entries.",
            GroupCommands::deleteConsumer),
        CollectionCommand.of(
            part("xgroup", "destroy", 4)
                .flags("write")
                .keys(2, 2, 1, "RW", "delete")
                .complexity("O(m log n)")
                .arguments("key group"),
            "Removes a group with its consumers.",
            GroupCommands::destroy),
        CollectionCommand.of(
            part("xgroup", "setid", -5)
                .flags("write")
                .keys(2, 2, 1, "RW", "update")
                .complexity("O(log n)")
                .arguments("key group id [ENTRIESREAD entries-read]"),
            "Has a group go on after another ID.",
            GroupCommands::setId));
  }

  private static List<CommandSpec> ofInfo() {
    return List.of(
        CollectionCommand.of(
            part("xinfo", "consumers", 4)
                .flags("readonly")
                .keys(2, 2, 1, "RO", "access")
                .tips("nondeterministic_output")
                .complexity("O(m log n)")
                .arguments("key group"),
            "Describes the consumers of a group.",
            StreamInfo::consumers),
        CollectionCommand.of(
            part("xinfo", "groups", 3)
                .flags("readonly")
                .keys(2, 2, 1, "RO", "access")
                .complexity("O(m log n)")
                .arguments("key"),
            "Describes the groups of a stream.",
            argv -> StreamInfo::groups),
        CollectionCommand.of(
            part("xinfo", "stream", -3)
                .flags("readonly")
                .keys(2, 2, 1, "RO", "access")
                .complexity("O(log n + m)")
                .arguments("key [FULL [COUNT count]]"),
            "Describes a stream.",
            StreamInfo::stream));
  }

  private static KeySpec keysAfterStreams(int from) {
    return new KeySpec.HalfAfterKeyword("STREAMS", from, new TreeSet<>(List.of("RO", "access")));
  }

  private static CommandSpec.Builder part(String command, String name, int arity) {
    return CommandSpec.subcommand(command, name, arity).group("stream").since("5.0.0");
  }

  /** With one more subcommand, HELP, which describes these. */
  private static CommandSpec container(String name, String summary, List<CommandSpec> parts) {
    List<String> lines = new ArrayList<>();
    for (CommandSpec part : parts) {
      lines.add(
          part.name().substring(name.length() + 1).toUpperCase(Locale.ROOT)
              + " "
              + part.docs().arguments());
      lines.add(part.docs().summary());
    }
    List<CommandSpec> all = new ArrayList<>(parts);
    all.add(
        part(name, "help", 2)
            .flags("loading", "stale")
            .build(
                "Lists the subcommands.",
                Help.of(name.toUpperCase(Locale.ROOT), lines.toArray(String[]::new))));
    return command(name, -2, "stream", "5.0.0").subcommands(all).build(summary, null);
  }
}
