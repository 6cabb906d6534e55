package io.cartwheel.resp.command.sortedset;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.Rewrite;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.sortedset.Selection.By;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.List;

/** ZREM and ZREMRANGEBY*. */
final class Removals {
  private Removals() {}

  static Action ofNames(byte[][] argv) {
    List<byte[]> names = Arrays.asList(argv).subList(2, argv.length);
    return step -> Reply.integer(remove(step, 0, names, KeyEvent.ZREM));
  }

  static Action.Parser ofRange(By by, KeyEvent event) {
    return argv -> {
      Selection selection = Selection.parse(by, argv[2], argv[3], false);
      return step -> removeRange(step, argv, by, selection, event);
    };
  }

  private static Reply removeRange(
      Step step, byte[][] argv, By by, Selection selection, KeyEvent event) throws ReplyException {
    Ranking byScore = SortedSets.members(step, 0).byValue();
    RankRange span = selection.in(byScore);
    if (step.isWhole()) {
      List<Rewrite.Range> kept =
          List.of(new Rewrite.Range(0, span.from()), new Rewrite.Range(span.to(), byScore.size()));
      if (step.key(0).tryKeepOnly(byScore, kept).isPresent()) {
        step.tell(0, event);
        return Reply.integer(span.size());
      }
      step.execution().expectRows(span.size());
    }
    RankRange slice = slice(step, byScore, span, false);
    Reply removed = Reply.integer(remove(step, 0, byScore.names(slice.from(), slice.to()), event));
    if (slice.size() == span.size()) {
      return removed;
    }
    RankRange rest = new RankRange(span.from(), span.to() - slice.size());
    return step.goOn(removed, by == By.RANK ? withRanks(argv, rest, byScore.size()) : argv);
  }

  /**
   * Each rank counts from the same end as before, so that {@code 0 -101} leaves the best hundred
   * whatever others write between two steps.
   */
  private static byte[][] withRanks(byte[][] argv, RankRange rest, long size)
      throws ReplyException {
    long start = rest.from() - (Arguments.integer(argv[2]) < 0 ? size : 0);
    long stop = rest.to() - 1 - (Arguments.integer(argv[3]) < 0 ? size : 0);
    return new byte[][] {argv[0], argv[1], word(start), word(stop)};
  }

  static byte[] word(long number) {
    return Long.toString(number).getBytes(ISO_8859_1);
  }

  /** As much of one end of a span as this step is to remove. */
  static RankRange slice(Step step, Ranking byScore, RankRange span, boolean fromTheEnd) {
    RankRange counted = span.limited(0, step.slice(), fromTheEnd);
    return counted.limited(
        0,
        byScore.fitting(counted.from(), counted.to(), fromTheEnd, step.sliceBytes()),
        fromTheEnd);
  }

  /** Returns how many of the names were members. */
  static long remove(Step step, int key, List<byte[]> names, KeyEvent event) throws ReplyException {
    Elements members = SortedSets.members(step, key);
    long before = members.size();
    if (before > 0) {
      members.expect(names);
      names.forEach(members::remove);
    }
    if (members.size() < before) {
      step.tell(key, event);
    }
    return before - members.size();
  }
}
