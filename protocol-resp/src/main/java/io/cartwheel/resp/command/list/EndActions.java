package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Demand;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Timeouts;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;

/** The commands that push, pop and move at the ends of lists. */
final class EndActions {
  private EndActions() {}

  static Action push(byte[][] argv, End end) {
    return step -> Reply.integer(end.push(step, 0, Arrays.asList(argv).subList(2, argv.length)));
  }

  static Action pushIfExists(byte[][] argv, End end) {
    return step ->
        step.elements(0, ElementKind.ITEM).size() == 0 ? Reply.ZERO : push(argv, end).run(step);
  }

  static Action pop(byte[][] argv, End end) throws ReplyException {
    if (argv.length > 3) {
      throw new ReplyException(Arguments.wrongArity(end == End.LEFT ? "lpop" : "rpop"));
    }
    if (argv.length == 2) {
      return step -> firstWithItems(step) < 0 ? Reply.NULL : take(step, 0, end, 1).get(0);
    }
    long count = Arguments.atLeast(0, argv[2], "value is out of range, must be positive");
    return step -> {
      long size = step.elements(0, ElementKind.ITEM).size();
      if (size == 0 || count == 0) {
        return size == 0 ? Reply.NULL_ARRAY : Reply.EMPTY_ARRAY;
      }
      List<Reply> values = take(step, 0, end, count);
      long rest = Math.min(count, size) - values.size();
      Reply reply = new Reply.Array(values);
      return rest == 0 ? reply : step.goOn(reply, new byte[][] {argv[0], argv[1], Args.of(rest)});
    };
  }

  /** BLPOP and BRPOP, but for the waiting. */
  static Action popFirst(End end) {
    return step -> {
      int key = firstWithItems(step);
      return key < 0 ? Reply.NULL_ARRAY : withKey(step, key, take(step, key, end, 1).get(0));
    };
  }

  /**
   * LMPOP. Its count is an upper bound, and it takes no more than one {@link ListPortion}.
   *
   * @param at the index of the number of keys
   */
  static Action popSeveral(byte[][] argv, int at) throws ReplyException {
    long keys = Arguments.atLeast(1, argv[at], "numkeys should be greater than 0");
    if (keys >= argv.length - at - 1) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    int endAt = at + 1 + (int) keys;
    End end = End.parse(argv[endAt]);
    boolean hasCount = endAt + 2 < argv.length && Args.is(argv[endAt + 1], "COUNT");
    long count =
        hasCount ? Arguments.atLeast(1, argv[endAt + 2], "count should be greater than 0") : 1;
    if (argv.length != endAt + (hasCount ? 3 : 1)) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return step -> {
      int key = firstWithItems(step);
      return key < 0
          ? Reply.NULL_ARRAY
          : withKey(step, key, new Reply.Array(take(step, key, end, count)));
    };
  }

  static Action move(End from, End to) {
    return step -> {
      Elements source = step.elements(0, ElementKind.ITEM);
      if (source.size() == 0) {
        return Reply.NULL;
      }
      List<Element> item = from.read(source, 0, 1, Long.MAX_VALUE);
      // First the push, which a key of another type refuses.
      to.push(step, 1, List.of(item.get(0).value()));
      return from.pop(step, 0, item).get(0);
    };
  }

  /** Waits where the action would answer a null. */
  static Action blocking(Demand.Mode mode, Action action, byte[][] argv, int timeoutAt)
      throws ReplyException {
    return Action.blocking(
        new Demand(mode, ElementKind.ITEM, Timeouts.ofSeconds(argv[timeoutAt])), action, argv);
  }

  /** BLMPOP. */
  static Action popSeveralBlocking(byte[][] argv) throws ReplyException {
    Action pop = popSeveral(argv, 2);
    return Action.blocking(Demand.ofCountedKeys(ElementKind.ITEM, argv), pop, argv);
  }

  /** The number of the first key that has any; else -1. */
  private static int firstWithItems(Step step) throws ReplyException {
    for (int key = 0; key < step.keyCount(); key++) {
      if (step.elements(key, ElementKind.ITEM).size() > 0) {
        return key;
      }
    }
    return -1;
  }

  private static List<Reply> take(Step step, int key, End end, long most) throws ReplyException {
    return end.pop(
        step, key, ListPortion.of(step, key).at(end, step.elements(key, ElementKind.ITEM), most));
  }

  private static Reply withKey(Step step, int key, Reply popped) {
    return new Reply.Array(List.of(Reply.bulk(step.key(key).key().bytes()), popped));
  }
}
