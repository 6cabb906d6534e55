package io.cartwheel.resp.command.list;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.List;

/** The commands that find items by their values. */
final class ValueActions {
  private static final long ALL = Long.MAX_VALUE;

  private ValueActions() {}

  static Action insert(byte[][] argv) throws ReplyException {
    boolean isAfter = Args.is(argv[2], "AFTER");
    if (!isAfter && !Args.is(argv[2], "BEFORE")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return step -> {
      Elements items = step.elements(0, ElementKind.ITEM);
      ListSearch search = new ListSearch(step, argv[0], End.LEFT, ALL);
      if (search.find(argv[3])) {
        Lists.insert(step.key(0), search.index() + (isAfter ? 1 : 0), List.of(argv[4]));
        step.tell(0, KeyEvent.LINSERT);
        return Reply.integer(items.size());
      }
      return search.unseen() == 0
          ? Reply.integer(items.size() == 0 ? 0 : -1)
          : step.goOn(
              Reply.NULL, new byte[][] {search.bookmark(), argv[1], argv[2], argv[3], argv[4]});
    };
  }

  static Action.Removal remove(byte[][] argv) throws ReplyException {
    long count = Arguments.negatable(argv[2]);
    long wanted = count == 0 ? ALL : Math.abs(count);
    return step -> {
      End end = count < 0 ? End.RIGHT : End.LEFT;
      if (step.hasLostCollection(ElementKind.ITEM)) {
        return Reply.ZERO;
      } else if (step.isPart()) {
        return ListSweep.remove(step, argv, end, wanted);
      } else if (step.isWhole() && wanted == ALL) {
        step.execution().expectRows(step.elements(0, ElementKind.ITEM).size());
      }
      ListSearch search = new ListSearch(step, argv[0], end, ALL);
      List<byte[]> names = new ArrayList<>();
      while (names.size() < wanted && search.find(argv[3])) {
        names.add(search.name());
      }
      if (!names.isEmpty()) {
        names.forEach(step.elements(0, ElementKind.ITEM)::remove);
        step.tell(0, KeyEvent.LREM);
      }
      Reply removed = Reply.integer(names.size());
      long rest = wanted - names.size();
      return rest == 0 || search.unseen() == 0
          ? removed
          : step.goOn(
              removed,
              new byte[][] {
                search.bookmark(), argv[1], Args.of(count < 0 ? -rest : rest), argv[3]
              });
    };
  }

  static Action positions(byte[][] argv) throws ReplyException {
    long rank = 1;
    long count = -1;
    long maxLength = 0;
    for (int i = 3; i < argv.length; i += 2) {
      boolean hasValue = i + 1 < argv.length;
      if (hasValue && Args.is(argv[i], "RANK")) {
        rank = rank(argv[i + 1]);
      } else if (hasValue && Args.is(argv[i], "COUNT")) {
        count = Arguments.atLeast(0, argv[i + 1], "COUNT can't be negative");
      } else if (hasValue && Args.is(argv[i], "MAXLEN")) {
        maxLength = Arguments.atLeast(0, argv[i + 1], "MAXLEN can't be negative");
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return new Positions(argv, rank, count == 0 ? ALL : count, maxLength == 0 ? ALL : maxLength);
  }

  private static long rank(byte[] word) throws ReplyException {
    long rank = Arguments.negatable(word);
    if (rank == 0) {
      throw new ReplyException(
          Reply.err(
              "RANK can't be zero: use 1 to start from the first match, 2 from the second ..."
                  + " or use negative to start from the end of the list"));
    }

    return rank;
  }

  /**
   * LPOS.
   *
   * @param count -1 for one index that is not in an array
   */
  private record Positions(byte[][] argv, long rank, long count, long maxLength) implements Action {
    @Override
    public Reply run(Step step) throws ReplyException {
      ListSearch search = new ListSearch(step, argv[0], rank < 0 ? End.RIGHT : End.LEFT, maxLength);
      List<Reply> indexes = new ArrayList<>();
      long wanted = Math.abs(count);
      long nextRank = rank;
      while (indexes.size() < wanted && search.find(argv[2])) {
        if (Math.abs(nextRank) == 1) {
          indexes.add(Reply.integer(search.index()));
        } else {
          nextRank -= Long.signum(rank);
        }
      }
      Reply found =
          count > 0 ? new Reply.Array(indexes) : indexes.isEmpty() ? Reply.NULL : indexes.get(0);
      if (indexes.size() == wanted || search.unseen() == 0) {
        return found;
      }
      List<byte[]> rest = new ArrayList<>(List.of(search.bookmark(), argv[1], argv[2]));
      rest.addAll(option("RANK", nextRank));
      rest.addAll(option("MAXLEN", search.unseen()));
      if (count > 0) {
        rest.addAll(option("COUNT", count - indexes.size()));
      }
      return step.goOn(found, rest.toArray(byte[][]::new));
    }

    private static List<byte[]> option(String name, long value) {
      return List.of(name.getBytes(ISO_8859_1), Args.of(value));
    }
  }
}
