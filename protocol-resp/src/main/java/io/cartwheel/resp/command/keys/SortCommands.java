package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.KeySpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/** SORT and SORT_RO. */
final class SortCommands {
  private static final KeySpec BY_PATTERNS = new KeySpec.Unknown(Set.of("RO", "access"));

  private static final String ARGUMENTS =
      "key [BY pattern] [LIMIT offset count] [GET pattern [GET pattern ...]] [ASC | DESC] [ALPHA]";

  private enum Option {
    ASC(0),
    DESC(0),
    ALPHA(0),
    BY(1),
    GET(1),
    STORE(1),
    LIMIT(2);

    private final int operands;

    Option(int operands) {
      this.operands = operands;
    }
  }

  private SortCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        sorting("sort", "1.0.0")
            .flags("write", "denyoom", "movablekeys")
            .key("RO", "access")
            .movableKeys(
                argv -> IntStream.of(destination(argv)).filter(at -> at > 0),
                BY_PATTERNS,
                new KeySpec.Unknown(Set.of("OW", "update")))
            .arguments(ARGUMENTS + " [STORE destkey]")
            .build(
                "Sorts a list, set or sorted set.",
                new CollectionCommand(argv -> parse(argv, true), false)),
        sorting("sort_ro", "7.0.0")
            .flags("readonly", "movablekeys")
            .key("RO", "access")
            .movableKeys(argv -> IntStream.empty(), BY_PATTERNS)
            .arguments(ARGUMENTS)
            .build(
                "The same as SORT, without STORE.",
                new CollectionCommand(argv -> parse(argv, false), true)));
  }

  private static CommandSpec.Builder sorting(String name, String since) {
    return command(name, -2, "generic", since)
        .complexity("O(N log N), N the number of elements")
        .acl("set", "sortedset", "list", "dangerous");
  }

  /** The index of the word after the last STORE; 0 if there is none. */
  private static int destination(byte[][] argv) {
    int found = 0;
    int at = 2;
    while (at + 1 < argv.length) {
      Option option = Args.constant(Option.values(), argv[at++]);
      found = option == Option.STORE ? at : found;
      at += option == null ? 0 : option.operands;
    }
    return found;
  }

  private static Action parse(byte[][] argv, boolean mayStore) throws ReplyException {
    Sort.Order order = Sort.Order.NUMBERS;
    boolean descends = false;
    long offset = 0;
    long count = -1;
    KeyPattern by = KeyPattern.ELEMENT;
    List<KeyPattern> gets = new ArrayList<>();
    int at = 2;
    while (at < argv.length) {
      Option option = Args.constant(Option.values(), argv[at++]);
      if (option == null
          || at + option.operands > argv.length
          || (option == Option.STORE && !mayStore)) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      switch (option) {
        case ASC, DESC -> descends = option == Option.DESC;
        case ALPHA -> order = order == Sort.Order.NONE ? order : Sort.Order.BYTES;
        case BY -> {
          by = new KeyPattern(argv[at]);
          order = by.namesKeys() ? order : Sort.Order.NONE;
        }
        case GET -> gets.add(new KeyPattern(argv[at]));
        case LIMIT -> {
          offset = Arguments.integer(argv[at]);
          count = Arguments.integer(argv[at + 1]);
        }
        case STORE -> {
          // The step has a second key.
        }
      }
      at += option.operands;
    }
    return new Sort(
        order,
        descends,
        Math.max(0, offset),
        count < 0 ? Long.MAX_VALUE : count,
        order == Sort.Order.NONE ? KeyPattern.ELEMENT : by,
        gets.isEmpty() ? List.of(KeyPattern.ELEMENT) : gets);
  }
}
