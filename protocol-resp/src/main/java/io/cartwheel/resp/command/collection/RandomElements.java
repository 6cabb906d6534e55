package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * HRANDFIELD, SRANDMEMBER and ZRANDMEMBER. They draw ranks, so all elements are equally likely, at
 * O(log n) each.
 */
public final class RandomElements {
  private final ElementKind kind;
  private final ElementScan.Compact compact;
  private final long count;
  private final @Nullable Function<Element, Reply> value;

  private RandomElements(
      ElementScan.Type type, long count, @Nullable Function<Element, Reply> value) {
    this.kind = type.kind();
    this.compact = type.compact();
    this.count = count;
    this.value = value;
  }

  /** Of {@code key [count]}. */
  public static Action.Parser parser(ElementScan.Type type) {
    return argv ->
        switch (argv.length) {
          case 2 -> step -> one(step, type.kind());
          case 3 -> new RandomElements(type, Arguments.negatable(argv[2]), null)::several;
          default -> throw new ReplyException(Arguments.SYNTAX_ERROR);
        };
  }

  /**
   * Of {@code key [count [option]]}.
   *
   * @param value what the option adds to each name
   */
  public static Action.Parser parser(
      ElementScan.Type type, String option, Function<Element, Reply> value) {
    return argv -> {
      if (argv.length < 4) {
        return parser(type).parse(argv);
      }
      long count = Arguments.negatable(argv[2]);
      if (argv.length > 4 || !Args.is(argv[3], option)) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      if (Math.abs(count) > Long.MAX_VALUE / 2) {
        throw new ReplyException(Reply.err("value is out of range"));
      }
      return new RandomElements(type, count, value)::several;
    };
  }

  /**
   * Different elements in random order: the first steps of Fisher and Yates's shuffle, on an array
   * of which only the changed places are kept.
   *
   * @param count no more than there are
   */
  public static List<Element> distinct(Step step, Ranking ranking, long count) {
    long[] ranks = new long[bounded(step, count)];
    Map<Long, Long> moved = new HashMap<>();
    for (long i = 0; i < count; i++) {
      long drawn = step.random().nextLong(i, ranking.size());
      ranks[(int) i] = moved.getOrDefault(drawn, drawn);
      moved.put(drawn, moved.getOrDefault(i, i));
    }
    return ranking.atEach(ranks);
  }

  private static List<Element> repeating(Step step, Ranking ranking, long count) {
    long[] ranks = step.random().longs(bounded(step, count), 0, ranking.size()).toArray();
    long[] different = Arrays.stream(ranks).sorted().distinct().toArray();
    List<Element> elements = ranking.atEach(different);
    return Arrays.stream(ranks)
        .mapToObj(rank -> elements.get(Arrays.binarySearch(different, rank)))
        .toList();
  }

  private static int bounded(Step step, long count) {
    if (count > Math.min(step.execution().maxRead(), Integer.MAX_VALUE)) {
      throw new StepTooLarge();
    }
    return (int) count;
  }

  private static Reply one(Step step, ElementKind kind) throws ReplyException {
    Ranking ranking = step.elements(0, kind).byName();
    if (ranking.size() == 0) {
      return Reply.NULL;
    }
    long rank = step.random().nextLong(ranking.size());
    return Reply.bulk(ranking.names(rank, rank + 1).get(0));
  }

  private Reply several(Step step) throws ReplyException {
    Ranking ranking = step.elements(0, kind).byName();
    if (ranking.size() == 0) {
      return Reply.EMPTY_ARRAY;
    }
    boolean isResp3 = step.isResp3();
    List<Element> drawn =
        count < 0
            ? repeating(step, ranking, -count)
            : count < ranking.size()
                ? distinct(step, ranking, count)
                : compact.elementsOf(step.key(0));
    if (drawn == null) {
      int repliesEach = value == null || isResp3 ? 1 : 2;
      return step.list(
          new Listing(
              ranking,
              0,
              ranking.size(),
              false,
              Listing.Shape.ARRAY,
              repliesEach,
              (element, items) -> show(element, isResp3, items)));
    }
    List<Reply> items = new ArrayList<>();
    for (Element element : drawn) {
      step.execution()
          .onShown((long) element.name().length + (value == null ? 0 : element.value().length));
      show(element, isResp3, items);
    }
    return new Reply.Array(items);
  }

  private void show(Element element, boolean isResp3, List<Reply> items) {
    Reply name = Reply.bulk(element.name());
    if (value == null) {
      items.add(name);
    } else if (isResp3) {
      items.add(new Reply.Array(List.of(name, value.apply(element))));
    } else {
      items.add(name);
      items.add(value.apply(element));
    }
  }
}
