package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.Score;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Two bounds, by rank, score or name, that select neighbouring members. */
@FunctionalInterface
interface Selection {
  /** Where those members are; their number does not matter to the cost. */
  RankRange in(Ranking byScore);

  /** What the bounds speak of. */
  enum By {
    RANK,
    SCORE,
    LEX
  }

  /** One bound, as the number of members below it. */
  @FunctionalInterface
  interface Cut {
    long in(Ranking byScore);
  }

  /**
   * @param isReversed whether the first bound is the upper one, and ranks count from the top
   * @throws ReplyException if a word is no such bound
   */
  static Selection parse(By by, byte[] first, byte[] second, boolean isReversed)
      throws ReplyException {
    byte[] min = isReversed ? second : first;
    byte[] max = isReversed ? first : second;
    return switch (by) {
      case RANK -> ranks(Arguments.integer(first), Arguments.integer(second), isReversed);
      case SCORE -> between(atScore(min, false), atScore(max, true));
      case LEX -> between(atName(min, false), atName(max, true));
    };
  }

  private static Selection ranks(long start, long stop, boolean isReversed) {
    return byScore -> {
      long size = byScore.size();
      long from = start < 0 ? Math.max(0, size + start) : Math.min(start, size);
      long to = stop < 0 ? Math.max(0, size + stop + 1) : Math.min(stop, size - 1) + 1;
      return isReversed ? new RankRange(size - to, size - from) : new RankRange(from, to);
    };
  }

  private static Selection between(Cut lower, Cut upper) {
    return byScore -> new RankRange(lower.in(byScore), upper.in(byScore));
  }

  private static Cut atScore(byte[] word, boolean isUpper) throws ReplyException {
    boolean isOpen = word.length > 0 && word[0] == '(';
    double score =
        RedisNumbers.parseDoubleLoosely(word, isOpen ? 1 : 0)
            .orElseThrow(() -> new ReplyException(Reply.err("min or max is not a float")));
    boolean areEqualsBelow = isOpen != isUpper;
    if (areEqualsBelow && score == Double.POSITIVE_INFINITY) {
      return Ranking::size;
    }
    byte[] bound = Score.encode(areEqualsBelow ? Math.nextUp(score) : score);
    return byScore -> byScore.rank(bound);
  }

  private static Cut atName(byte[] word, boolean isUpper) throws ReplyException {
    if (Args.is(word, "-")) {
      return byScore -> 0;
    } else if (Args.is(word, "+")) {
      return Ranking::size;
    } else if (word.length == 0 || (word[0] != '(' && word[0] != '[')) {
      throw new ReplyException(Reply.err("min or max not valid string range item"));
    }
    boolean areEqualsBelow = (word[0] == '(') != isUpper;
    // The next name after any is the same with a zero byte at its end.
    byte[] name = Arrays.copyOfRange(word, 1, word.length + (areEqualsBelow ? 1 : 0));
    return byScore -> namesBelow(byScore, name);
  }

  /**
   * Redis promises an answer only if all scores are equal. It also gives the right one wherever the
   * names ascend with the scores, and so does the bisection here.
   */
  private static long namesBelow(Ranking byScore, byte[] name) {
    long low = 0;
    long high = byScore.size();
    if (high == 0) {
      return 0;
    }
    byte[] score = byScore.at(0).value();
    if (Arrays.equals(score, byScore.at(high - 1).value())) {
      return rankOf(byScore, new Element(name, score));
    }
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(byScore.at(middle).name(), name) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** The rank that a member has, or would have. */
  static long rankOf(Ranking byScore, Element member) {
    ByteBuffer bound = ByteBuffer.allocate(member.value().length + member.name().length);
    return byScore.rank(bound.put(member.value()).put(member.name()).array());
  }
}
