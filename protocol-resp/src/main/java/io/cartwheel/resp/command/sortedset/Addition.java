package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * ZADD, and the commands that are forms of it: ZINCRBY and GEOADD.
 *
 * @param given the members with their scores; with INCR one, with its increment
 */
public record Addition(Set<Option> options, List<Element> given) implements Action {
  /** The words before the members. */
  public enum Option {
    /** Only adds. */
    NX,
    /** Only updates. */
    XX,
    /** Updates only to a greater score. */
    GT,
    /** Updates only to a lesser score. */
    LT,
    /** Counts the updated members too. */
    CH,
    /** Adds to the score, and answers the sum. */
    INCR
  }

  private static final Option[] OPTIONS = Option.values();

  /**
   * @param implied by the command's name
   */
  static Addition parse(byte[][] argv, Option... implied) throws ReplyException {
    Set<Option> options = EnumSet.noneOf(Option.class);
    Collections.addAll(options, implied);
    int at = readOptions(argv, OPTIONS, options);
    int words = argv.length - at;
    if (words == 0 || words % 2 != 0) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    check(options, words / 2);
    List<Element> given = new ArrayList<>(words / 2);
    for (; at < argv.length; at += 2) {
      given.add(SortedSets.member(argv[at + 1], Arguments.real(argv[at])));
    }
    return new Addition(options, given);
  }

  /** Collects the options that follow the key; returns the index of the first other word. */
  public static int readOptions(byte[][] argv, Option[] allowed, Set<Option> found) {
    for (int at = 2; at < argv.length; at++) {
      Option option = Args.constant(allowed, argv[at]);
      if (option == null) {
        return at;
      }
      found.add(option);
    }
    return argv.length;
  }

  private static void check(Set<Option> options, int memberCount) throws ReplyException {
    boolean onlyNew = options.contains(Option.NX);
    boolean onlyUp = options.contains(Option.GT);
    boolean onlyDown = options.contains(Option.LT);
    if (onlyNew && options.contains(Option.XX)) {
      throw new ReplyException(Reply.err("XX and NX options at the same time are not compatible"));
    } else if (onlyNew ? onlyUp || onlyDown : onlyUp && onlyDown) {
      throw new ReplyException(
          Reply.err("GT, LT, and/or NX options at the same time are not compatible"));
    } else if (options.contains(Option.INCR) && memberCount > 1) {
      throw new ReplyException(Reply.err("INCR option supports a single increment-element pair"));
    }
  }

  @Override
  public Reply run(Step step) throws ReplyException {
    Elements members = SortedSets.members(step, 0);
    return options.contains(Option.INCR) ? increment(step, members) : put(step, members);
  }

  @Override
  public boolean isOverwrite() {
    return options.stream().allMatch(Option.CH::equals);
  }

  private Reply put(Step step, Elements members) {
    if (given.size() > 1) {
      members.expect(given.stream().map(Element::name).toList());
    }
    long added = 0;
    long updated = 0;
    for (Element member : given) {
      Element before = members.get(member.name());
      if (!allows(before, SortedSets.score(member))) {
        continue;
      }
      // Also with the score that it has: the member must outlive a concurrent remove.
      members.put(member);
      if (before == null) {
        SortedSets.onAdded(step.key(0), member.name(), step.limits());
        added++;
      } else if (!Arrays.equals(before.value(), member.value())) {
        updated++;
      }
    }
    if (added + updated > 0) {
      step.tell(0, KeyEvent.ZADD);
    }
    return Reply.integer(options.contains(Option.CH) ? added + updated : added);
  }

  private Reply increment(Step step, Elements members) {
    byte[] name = given.get(0).name();
    Element before = members.get(name);
    double sum = SortedSets.score(given.get(0)) + (before == null ? 0 : SortedSets.score(before));
    if (!allows(before, sum)) {
      return Reply.NULL;
    } else if (Double.isNaN(sum)) {
      return Reply.err("resulting score is not a number (NaN)");
    }
    if (before == null || sum != SortedSets.score(before)) {
      members.increment(SortedSets.member(name, sum));
      step.tell(0, KeyEvent.ZINCR);
    }
    if (before == null) {
      SortedSets.onAdded(step.key(0), name, step.limits());
    }
    return new Reply.Double(sum);
  }

  /** GT and LT let NaN pass: it is an error with them too. */
  private boolean allows(@Nullable Element before, double score) {
    if (before == null) {
      return !options.contains(Option.XX);
    }
    return !options.contains(Option.NX)
        && !(options.contains(Option.GT) && score <= SortedSets.score(before))
        && !(options.contains(Option.LT) && score >= SortedSets.score(before));
  }
}
