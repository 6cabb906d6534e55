package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Demand;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Timeouts;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The commands that take members from one end of a sorted set. */
enum Pop {
  /** Takes the lowest scores. */
  MIN(KeyEvent.ZPOPMIN),
  /** Takes the highest scores. */
  MAX(KeyEvent.ZPOPMAX);

  private final KeyEvent event;

  Pop(KeyEvent event) {
    this.event = event;
  }

  /** ZPOPMIN and ZPOPMAX. */
  Action ofOneKey(byte[][] argv) throws ReplyException {
    if (argv.length > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    } else if (argv.length == 2) {
      return step -> MemberFormat.FLAT.array(take(step, 0, 1));
    }
    long count = Arguments.atLeast(0, argv[2], "value is out of range, must be positive");
    return step -> {
      Ranking byScore = SortedSets.members(step, 0).byValue();
      RankRange span = end(byScore, count);
      long now = Removals.slice(step, byScore, span, this == MAX).size();
      Reply taken = MemberFormat.of(step, true).array(take(step, 0, now));
      return now == span.size()
          ? taken
          : step.goOn(taken, new byte[][] {argv[0], argv[1], Removals.word(span.size() - now)});
    };
  }

  /** BZPOPMIN and BZPOPMAX. */
  Action blocking(byte[][] argv) throws ReplyException {
    return orWait(
        step -> {
          int key = firstWithMembers(step);
          if (key < 0) {
            return Reply.NULL_ARRAY;
          }
          Element member = take(step, key, 1).get(0);
          return new Reply.Array(
              List.of(
                  Reply.bulk(argv[1 + key]),
                  Reply.bulk(member.name()),
                  MemberFormat.score(member)));
        },
        argv,
        argv.length - 1);
  }

  /** ZMPOP. */
  static Action multiple(byte[][] argv) throws ReplyException {
    return ofCountedKeys(argv, 1);
  }

  /** BZMPOP. */
  static Action multipleBlocking(byte[][] argv) throws ReplyException {
    Action pop = ofCountedKeys(argv, 2);
    return Action.blocking(Demand.ofCountedKeys(ElementKind.SCORE, argv), pop, argv);
  }

  private static Action ofCountedKeys(byte[][] argv, int keyCountAt) throws ReplyException {
    long keyCount = Arguments.atLeast(1, argv[keyCountAt], "numkeys should be greater than 0");
    int keysAt = keyCountAt + 1;
    Pop pop =
        keyCount < argv.length - keysAt
            ? Args.constant(values(), argv[keysAt + (int) keyCount])
            : null;
    if (pop == null) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    int at = keysAt + (int) keyCount + 1;
    boolean hasCount = at + 1 < argv.length && Args.is(argv[at], "count");
    long count =
        hasCount ? Arguments.atLeast(1, argv[at + 1], "count should be greater than 0") : 1;
    if (argv.length > at + (hasCount ? 2 : 0)) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return step -> {
      int key = firstWithMembers(step);
      return key < 0
          ? Reply.NULL_ARRAY
          : new Reply.Array(
              List.of(
                  Reply.bulk(argv[keysAt + key]),
                  MemberFormat.PAIR.array(pop.take(step, key, count))));
    };
  }

  private static Action orWait(Action attempt, byte[][] argv, int timeoutAt) throws ReplyException {
    return Action.blocking(
        new Demand(Demand.Mode.POP, ElementKind.SCORE, Timeouts.ofSeconds(argv[timeoutAt])),
        attempt,
        argv);
  }

  /** The number of that key; -1 if there is none. */
  private static int firstWithMembers(Step step) throws ReplyException {
    for (int key = 0; key < step.keyCount(); key++) {
      if (SortedSets.members(step, key).size() > 0) {
        return key;
      }
    }
    return -1;
  }

  /** Removes up to so many members; returns them, the outermost first. */
  private List<Element> take(Step step, int key, long count) throws ReplyException {
    Ranking byScore = SortedSets.members(step, key).byValue();
    RankRange span = end(byScore, count);
    List<Element> taken = new ArrayList<>(byScore.range(span.from(), span.to()));
    Removals.remove(step, key, taken.stream().map(Element::name).toList(), event);
    if (this == MAX) {
      Collections.reverse(taken);
    }
    return taken;
  }

  private RankRange end(Ranking byScore, long count) {
    return new RankRange(0, byScore.size()).limited(0, count, this == MAX);
  }
}
