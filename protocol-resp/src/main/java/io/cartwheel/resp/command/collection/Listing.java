package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * A reply that shows a range of elements, and may be too long for one message.
 *
 * @param from the least rank
 * @param to after the greatest; both within the ranking
 * @param repliesEach how many replies {@code show} makes of each element
 */
public record Listing(
    Ranking ranking,
    long from,
    long to,
    boolean isReversed,
    Shape shape,
    int repliesEach,
    BiConsumer<Element, List<Reply>> show) {
  /** What kind of reply it is. */
  public enum Shape {
    ARRAY,
    SET,
    MAP;

    public Reply of(List<Reply> items) {
      return switch (this) {
        case ARRAY -> new Reply.Array(items);
        case SET -> new Reply.Set(items);
        case MAP -> new Reply.Map(items);
      };
    }
  }

  boolean isOnePage(Thresholds<ClusterThreshold> thresholds) {
    return to - from <= 1
        || (!thresholds.get(ClusterThreshold.PAGE_ELEMENTS).isExceededBy(to - from)
            && fitting(0, thresholds) == to - from);
  }

  /** An array of what fits into a page, after so many replies. */
  Reply page(long repliesBefore, Thresholds<ClusterThreshold> thresholds) {
    long skipped = repliesBefore / repliesEach;
    int count = fitting(skipped, thresholds);
    long least = isReversed ? to - skipped - count : from + skipped;
    return new Listing(ranking, least, least + count, isReversed, Shape.ARRAY, repliesEach, show)
        .whole();
  }

  private int fitting(long skipped, Thresholds<ClusterThreshold> thresholds) {
    long most =
        Math.min(thresholds.get(ClusterThreshold.PAGE_ELEMENTS).value(), to - from - skipped);
    long least = isReversed ? to - skipped - most : from + skipped;
    Threshold pageBytes = thresholds.get(ClusterThreshold.PAGE_BYTES);
    int count = ranking.fitting(least, least + most, isReversed, pageBytes.value());
    if (count < most) {
      pageBytes.onCrossed().run();
    }
    return count;
  }

  /** All of it at once. */
  public Reply whole() {
    List<Element> elements = ranking.view(from, to);
    List<Reply> items = new ArrayList<>(elements.size() * repliesEach);
    for (int i = 0; i < elements.size(); i++) {
      show.accept(elements.get(isReversed ? elements.size() - 1 - i : i), items);
    }
    return shape.of(items);
  }
}
