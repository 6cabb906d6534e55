package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.ElementScan;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that ask for single members, or for numbers of them. */
final class Lookups {
  /** For ZSCAN, whose scores are bulks in RESP3 too, and for ZRANDMEMBER. */
  static final ElementScan.Type SCAN =
      new ElementScan.Type(
          ElementKind.SCORE,
          Lookups::allIfCompact,
          (member, items) -> {
            items.add(Reply.bulk(member.name()));
            items.add(Reply.bulk(RedisNumbers.format(SortedSets.score(member))));
          });

  private Lookups() {}

  static Reply size(Step step) throws ReplyException {
    return Reply.integer(SortedSets.members(step, 0).size());
  }

  static Action.Parser count(Selection.By by) {
    return argv -> {
      Selection selection = Selection.parse(by, argv[2], argv[3], false);
      return step -> Reply.integer(selection.in(SortedSets.members(step, 0).byValue()).size());
    };
  }

  static Action score(byte[][] argv) {
    return step -> {
      Element member = SortedSets.members(step, 0).get(argv[2]);
      return member == null ? Reply.NULL : MemberFormat.score(member);
    };
  }

  static Action scores(byte[][] argv) {
    return step ->
        SortedSets.lookUp(
            step, Arrays.asList(argv).subList(2, argv.length), Reply.NULL, Reply.Double::new);
  }

  static Action rank(byte[][] argv, boolean isReversed) throws ReplyException {
    boolean withScore = argv.length == 4;
    if (argv.length > 4) {
      throw new ReplyException(Arguments.wrongArity(isReversed ? "zrevrank" : "zrank"));
    } else if (withScore && !Args.is(argv[3], "withscore")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return step -> {
      Elements members = SortedSets.members(step, 0);
      Element member = members.get(argv[2]);
      if (member == null) {
        return withScore ? Reply.NULL_ARRAY : Reply.NULL;
      }
      long below = Selection.rankOf(members.byValue(), member);
      Reply rank = Reply.integer(isReversed ? members.size() - 1 - below : below);
      return withScore ? new Reply.Array(List.of(rank, MemberFormat.score(member))) : rank;
    };
  }

  private static @Nullable List<Element> allIfCompact(Draft key) {
    Elements members = key.elements(ElementKind.SCORE);
    return SortedSets.isCompact(key) && ElementScan.isOnePage(members)
        ? members.byValue().range(0, members.size())
        : null;
  }
}
