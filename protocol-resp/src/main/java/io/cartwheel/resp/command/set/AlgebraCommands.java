package io.cartwheel.resp.command.set;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.argument.Name;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Intersections, unions and differences of sets. They read indexes only. */
final class AlgebraCommands {
  /** With a LIMIT so many members are tried at least, and then twice as many each time. */
  private static final int FIRST_CHUNK = 128;

  private enum Operation {
    SINTER(
        KeyEvent.SINTERSTORE,
        "the members that all of the sets have",
        "O(N*M), N the size of the smallest of M sets"),
    SUNION(
        KeyEvent.SUNIONSTORE,
        "the members that any of the sets has",
        "O(N), N the size of all sets"),
    SDIFF(
        KeyEvent.SDIFFSTORE,
        "the members that only the first set has",
        "O(N*M), N the size of the first of M sets");

    private final KeyEvent stored;
    private final String result;
    private final String complexity;

    Operation(KeyEvent stored, String result, String complexity) {
      this.stored = stored;
      this.result = result;
      this.complexity = complexity;
    }
  }

  private AlgebraCommands() {}

  static List<CommandSpec> specs() {
    List<CommandSpec> specs = new ArrayList<>();
    for (Operation operation : Operation.values()) {
      specs.add(
          CollectionCommand.of(
              command(operation.name(), -2, "set", "1.0.0")
                  .flags("readonly")
                  .keys(1, -1, 1, "RO", "access")
                  .tips("nondeterministic_output_order")
                  .complexity(operation.complexity)
                  .arguments("key [key ...]"),
              "Returns " + operation.result + ".",
              argv -> step -> show(step, operation)));
      specs.add(
          CollectionCommand.of(
              command(operation.name() + "STORE", -3, "set", "1.0.0")
                  .flags("write", "denyoom")
                  .key("OW", "update")
                  .thenKeys(-1, "RO", "access")
                  .complexity(operation.complexity)
                  .arguments("destination key [key ...]"),
              "Overwrites a key with " + operation.result + ".",
              argv -> step -> store(step, operation)));
    }
    specs.add(
        CollectionCommand.of(
            command("sintercard", -3, "set", "7.0.0")
                .flags("readonly", "movablekeys")
                .countedKeys(1, "RO", "access")
                .complexity(Operation.SINTER.complexity)
                .arguments("numkeys key [key ...] [LIMIT limit]"),
            "Counts " + Operation.SINTER.result + ".",
            AlgebraCommands::count));
    return specs;
  }

  private static Reply show(Step step, Operation operation) throws ReplyException {
    List<byte[]> result = apply(step.execution(), operation, sets(step, 0));
    result.forEach(name -> step.execution().onShown(name.length));
    return Sets.reply(result, step.limits());
  }

  private static Reply store(Step step, Operation operation) throws ReplyException {
    List<byte[]> result = apply(step.execution(), operation, sets(step, 1));
    Draft destination = step.key(0);
    if (destination.type() != Draft.NONE) {
      destination.delete();
    }
    if (Sets.add(destination, result, step.limits()) > 0) {
      step.tell(0, operation.stored);
    }
    return Reply.integer(result.size());
  }

  private static Action count(byte[][] argv) throws ReplyException {
    long keys = RedisNumbers.parseLong(argv[1]).orElse(0);
    if (keys < 1) {
      throw new ReplyException(Reply.err("numkeys should be greater than 0"));
    }
    if (keys > argv.length - 2) {
      throw new ReplyException(Reply.err("Number of keys can't be greater than number of args"));
    }
    long limit = 0;
    for (int i = 2 + (int) keys; i < argv.length; i += 2) {
      if (!Args.is(argv[i], "LIMIT") || i + 1 == argv.length) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      limit = RedisNumbers.parseLong(argv[i + 1]).orElse(-1);
      if (limit < 0) {
        throw new ReplyException(Reply.err("LIMIT can't be negative"));
      }
    }
    long enough = limit == 0 ? Long.MAX_VALUE : limit;
    return step ->
        Reply.integer(
            Math.min(enough, intersection(step.execution(), sets(step, 0), enough).size()));
  }

  private static List<Elements> sets(Step step, int firstKey) throws ReplyException {
    List<Elements> sets = new ArrayList<>();
    for (int key = firstKey; key < step.keyCount(); key++) {
      sets.add(step.elements(key, ElementKind.MEMBER));
    }
    return sets;
  }

  private static List<byte[]> apply(
      ExecutionContext execution, Operation operation, List<Elements> sets) {
    return switch (operation) {
      case SINTER -> intersection(execution, sets, Long.MAX_VALUE);
      case SUNION -> union(execution, sets);
      case SDIFF -> difference(execution, sets);
    };
  }

  private static List<byte[]> union(ExecutionContext execution, List<Elements> sets) {
    Set<Name> all = new LinkedHashSet<>();
    Together.forEach(execution, sets, set -> members(set).forEach(all::add));
    return all.stream().map(Name::bytes).toList();
  }

  private static List<byte[]> intersection(
      ExecutionContext execution, List<Elements> sets, long enough) {
    List<Elements> bySize = sets.stream().sorted(Comparator.comparingLong(Elements::size)).toList();
    Ranking smallest = bySize.get(0).byName();
    List<byte[]> found = new ArrayList<>();
    long chunk = Math.max(FIRST_CHUNK, Math.min(enough, smallest.size()));
    for (long from = 0;
        from < smallest.size() && found.size() < enough;
        from += chunk, chunk *= 2) {
      List<byte[]> names = new ArrayList<>(smallest.names(from, from + chunk));
      Together.forEach(
          execution,
          bySize.subList(1, bySize.size()),
          other -> {
            List<byte[]> common = other.present(names).stream().mapToObj(names::get).toList();
            names.clear();
            names.addAll(common);
          });
      found.addAll(names);
    }
    return found;
  }

  /** Each further set costs its own size or that of what is left, whichever is less. */
  private static List<byte[]> difference(ExecutionContext execution, List<Elements> sets) {
    Set<Name> left = members(sets.get(0)).collect(Collectors.toCollection(LinkedHashSet::new));
    Together.forEach(
        execution,
        sets.subList(1, sets.size()),
        other -> {
          if (other.size() <= left.size()) {
            members(other).forEach(left::remove);
          } else {
            List<byte[]> names = left.stream().map(Name::bytes).toList();
            other.present(names).stream().forEach(i -> left.remove(new Name(names.get(i))));
          }
        });
    return left.stream().map(Name::bytes).toList();
  }

  /** Wrapped, so that they compare by their bytes. */
  private static Stream<Name> members(Elements set) {
    return set.byName().names(0, set.size()).stream().map(Name::new);
  }
}
