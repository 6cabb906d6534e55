package io.cartwheel.resp.command.list;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.collection.Demand;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.stream.Stream;

/** The commands on lists. */
public final class ListCommands {
  private ListCommands() {}

  public static List<CommandSpec> specs() {
    return Stream.of(pushes(), pops(), blockingPops(), byIndex(), byValue())
        .flatMap(List::stream)
        .toList();
  }

  private static List<CommandSpec> pushes() {
    return List.of(
        CollectionCommand.of(
            command("lpush", -3, "list", "1.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .complexity("O(M log N) for M items")
                .arguments("key element [element ...]"),
            "Adds items at the head of a list.",
            argv -> EndActions.push(argv, End.LEFT)),
        CollectionCommand.of(
            command("lpushx", -3, "list", "2.2.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .complexity("O(M log N) for M items")
                .arguments("key element [element ...]"),
            "Adds items at the head of a list that exists.",
            argv -> EndActions.pushIfExists(argv, End.LEFT)),
        CollectionCommand.of(
            command("rpush", -3, "list", "1.0.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .complexity("O(M log N) for M items")
                .arguments("key element [element ...]"),
            "Adds items at the tail of a list.",
            argv -> EndActions.push(argv, End.RIGHT)),
        CollectionCommand.of(
            command("rpushx", -3, "list", "2.2.0")
                .flags("write", "denyoom", "fast")
                .key("RW", "insert")
                .complexity("O(M log N) for M items")
                .arguments("key element [element ...]"),
            "Adds items at the tail of a list that exists.",
            argv -> EndActions.pushIfExists(argv, End.RIGHT)));
  }

  private static List<CommandSpec> pops() {
    return List.of(
        CollectionCommand.of(
            command("lpop", -2, "list", "1.0.0")
                .flags("write", "fast")
                .key("RW", "access", "delete")
                .complexity("O(M log N) for M items")
                .arguments("key [count]"),
            "Takes items from the head of a list.",
            argv -> EndActions.pop(argv, End.LEFT)),
        CollectionCommand.of(
            command("rpop", -2, "list", "1.0.0")
                .flags("write", "fast")
                .key("RW", "access", "delete")
                .complexity("O(M log N) for M items")
                .arguments("key [count]"),
            "Takes items from the tail of a list.",
            argv -> EndActions.pop(argv, End.RIGHT)),
        CollectionCommand.of(
            command("lmpop", -4, "list", "7.0.0")
                .flags("write", "movablekeys")
                .countedKeys(1, "RW", "access", "delete")
                .complexity("O(M log N) for M items")
                .arguments("numkeys key [key ...] <LEFT|RIGHT> [COUNT count]"),
            "Takes items from the first list that has any.",
            argv -> EndActions.popSeveral(argv, 1)),
        CollectionCommand.of(
            command("lmove", 5, "list", "6.2.0")
                .flags("write", "denyoom")
                .key("RW", "access", "delete")
                .thenKeys(2, "RW", "insert")
                .complexity("O(log N)")
                .arguments("source destination <LEFT|RIGHT> <LEFT|RIGHT>"),
            "Moves an item from an end of one list to an end of another.",
            argv -> EndActions.move(End.parse(argv[3]), End.parse(argv[4]))),
        CollectionCommand.of(
            command("rpoplpush", 3, "list", "1.2.0")
                .flags("write", "denyoom")
                .key("RW", "access", "delete")
                .thenKeys(2, "RW", "insert")
                .complexity("O(log N)")
                .arguments("source destination"),
            "Moves the tail of one list to the head of another.",
            argv -> EndActions.move(End.RIGHT, End.LEFT)));
  }

  private static List<CommandSpec> blockingPops() {
    return List.of(
        CollectionCommand.of(
            command("blpop", -3, "list", "2.0.0")
                .flags("write", "blocking")
                .keys(1, -2, 1, "RW", "access", "delete")
                .complexity("O(log N)")
                .arguments("key [key ...] timeout"),
            "Takes the head of the first list that has one, or waits for it.",
            argv ->
                EndActions.blocking(
                    Demand.Mode.POP, EndActions.popFirst(End.LEFT), argv, argv.length - 1)),
        CollectionCommand.of(
            command("brpop", -3, "list", "2.0.0")
                .flags("write", "blocking")
                .keys(1, -2, 1, "RW", "access", "delete")
                .complexity("O(log N)")
                .arguments("key [key ...] timeout"),
            "Takes the tail of the first list that has one, or waits for it.",
            argv ->
                EndActions.blocking(
                    Demand.Mode.POP, EndActions.popFirst(End.RIGHT), argv, argv.length - 1)),
        CollectionCommand.of(
            command("blmpop", -5, "list", "7.0.0")
                .flags("write", "blocking", "movablekeys")
                .countedKeys(2, "RW", "access", "delete")
                .complexity("O(M log N) for M items")
                .arguments("timeout numkeys key [key ...] <LEFT|RIGHT> [COUNT count]"),
            "As LMPOP, but waits for an item.",
            EndActions::popSeveralBlocking),
        CollectionCommand.of(
            command("blmove", 6, "list", "6.2.0")
                .flags("write", "denyoom", "blocking")
                .key("RW", "access", "delete")
                .thenKeys(2, "RW", "insert")
                .complexity("O(log N)")
                .arguments("source destination <LEFT|RIGHT> <LEFT|RIGHT> timeout"),
            "As LMOVE, but waits for an item.",
            argv ->
                EndActions.blocking(
                    Demand.Mode.MOVE,
                    EndActions.move(End.parse(argv[3]), End.parse(argv[4])),
                    argv,
                    5)),
        CollectionCommand.of(
            command("brpoplpush", 4, "list", "2.2.0")
                .flags("write", "denyoom", "blocking")
                .key("RW", "access", "delete")
                .thenKeys(2, "RW", "insert")
                .complexity("O(log N)")
                .arguments("source destination timeout"),
            "As RPOPLPUSH, but waits for an item.",
            argv ->
                EndActions.blocking(
                    Demand.Mode.MOVE, EndActions.move(End.RIGHT, End.LEFT), argv, 3)));
  }

  private static List<CommandSpec> byIndex() {
    return List.of(
        CollectionCommand.of(
            command("llen", 2, "list", "1.0.0")
                .flags("readonly", "fast")
                .key("RO")
                .arguments("key"),
            "Counts the items of a list.",
            argv -> step -> Reply.integer(step.elements(0, ElementKind.ITEM).size())),
        CollectionCommand.of(
            command("lindex", 3, "list", "1.0.0")
                .flags("readonly")
                .key("RO", "access")
                .complexity("O(log N)")
                .arguments("key index"),
            "Returns the item at an index.",
            IndexActions::get),
        CollectionCommand.of(
            command("lset", 4, "list", "1.0.0")
                .flags("write", "denyoom")
                .key("RW", "update")
                .complexity("O(log N)")
                .arguments("key index element"),
            "Overwrites the item at an index.",
            IndexActions::set),
        CollectionCommand.of(
            command("lrange", 4, "list", "1.0.0")
                .flags("readonly")
                .key("RO", "access")
                .complexity("O(log N + M) for M items")
                .arguments("key start stop"),
            "Returns the items from one index to another.",
            IndexActions::range),
        CollectionCommand.of(
            command("ltrim", 4, "list", "1.0.0")
                .flags("write")
                .key("RW", "delete")
                .complexity("O(M log N) for M items that go")
                .arguments("key start stop"),
            "Keeps only the items from one index to another.",
            IndexActions::trim));
  }

  private static List<CommandSpec> byValue() {
    return List.of(
        CollectionCommand.of(
            command("linsert", 5, "list", "2.2.0")
                .flags("write", "denyoom")
                .key("RW", "insert")
                .complexity("O(N)")
                .arguments("key BEFORE|AFTER pivot element"),
            "Adds an item beside the first one of a value.",
            ValueActions::insert),
        CollectionCommand.of(
            command("lrem", 4, "list", "1.0.0")
                .flags("write")
                .key("RW", "delete")
                .complexity("O(N)")
                .arguments("key count element"),
            "Removes items of a value.",
            ValueActions::remove),
        CollectionCommand.of(
            command("lpos", -3, "list", "6.0.6")
                .flags("readonly")
                .key("RO", "access")
                .complexity("O(N)")
                .arguments("key element [RANK rank] [COUNT num-matches] [MAXLEN len]"),
            "Returns the indexes of items of a value.",
            ValueActions::positions));
  }
}
