package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Listing;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.sortedset.Selection.By;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;

/** ZRANGE, its older forms and ZRANGESTORE. It does not change once it is parsed. */
final class RangeQuery {
  private static final long NO_LIMIT = -1;

  private By by;
  private boolean isReversed;
  private boolean withScores;
  private long offset;
  private long count = NO_LIMIT;

  /** Which options a command takes beside LIMIT. */
  private enum Form {
    /** Takes all. */
    GENERAL,
    /** Takes all but WITHSCORES. */
    STORING,
    /** Takes only WITHSCORES: its name says the rest. */
    OLD
  }

  private RangeQuery(By by, boolean isReversed) {
    this.by = by;
    this.isReversed = isReversed;
  }

  static Action general(byte[][] argv) throws ReplyException {
    return new RangeQuery(By.RANK, false).parse(argv, Form.GENERAL);
  }

  static Action storing(byte[][] argv) throws ReplyException {
    return new RangeQuery(By.RANK, false).parse(argv, Form.STORING);
  }

  static Action.Parser ascending(By by) {
    return argv -> new RangeQuery(by, false).parse(argv, Form.OLD);
  }

  static Action.Parser descending(By by) {
    return argv -> new RangeQuery(by, true).parse(argv, Form.OLD);
  }

  private Action parse(byte[][] argv, Form form) throws ReplyException {
    int boundsAt = form == Form.STORING ? 3 : 2;
    readOptions(argv, boundsAt + 2, form);
    if (by == By.RANK && count != NO_LIMIT) {
      throw new ReplyException(
          Reply.err(
              "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX"));
    } else if (by == By.LEX && withScores) {
      throw new ReplyException(
          Reply.err("syntax error, WITHSCORES not supported in combination with BYLEX"));
    }
    Selection bounds = Selection.parse(by, argv[boundsAt], argv[boundsAt + 1], isReversed);
    Selection limited =
        by == By.RANK ? bounds : byScore -> bounds.in(byScore).limited(offset, count, isReversed);
    return form == Form.STORING ? step -> store(step, limited) : step -> list(step, limited);
  }

  private void readOptions(byte[][] argv, int from, Form form) throws ReplyException {
    int at = from;
    while (at < argv.length) {
      byte[] word = argv[at++];
      if (Args.is(word, "limit") && at + 2 <= argv.length) {
        offset = Arguments.integer(argv[at++]);
        count = Arguments.integer(argv[at++]);
      } else if (Args.is(word, "withscores") && form != Form.STORING) {
        withScores = true;
      } else if (Args.is(word, "rev") && form != Form.OLD && !isReversed) {
        isReversed = true;
      } else if (Args.is(word, "byscore") && form != Form.OLD && by == By.RANK) {
        by = By.SCORE;
      } else if (Args.is(word, "bylex") && form != Form.OLD && by == By.RANK) {
        by = By.LEX;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
  }

  private Reply list(Step step, Selection selection) throws ReplyException {
    Ranking byScore = SortedSets.members(step, 0).byValue();
    RankRange span = selection.in(byScore);
    MemberFormat format = MemberFormat.of(step, withScores);
    return step.list(
        new Listing(
            byScore,
            span.from(),
            span.to(),
            isReversed,
            Listing.Shape.ARRAY,
            format.repliesEach(),
            format::show));
  }

  private static Reply store(Step step, Selection selection) throws ReplyException {
    Ranking byScore = SortedSets.members(step, 1).byValue();
    RankRange span = selection.in(byScore);
    return SortedSets.store(step, 0, byScore.range(span.from(), span.to()), KeyEvent.ZRANGESTORE);
  }
}
