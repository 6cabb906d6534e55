package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.list.Lists;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.set.Sets;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the first key of its step, and stores the result as a list if there is a second.
 *
 * @param offset and {@code count} as after LIMIT; not negative
 * @param by gives each element the value by which it is sorted
 * @param gets give what is shown for each element; at least one
 */
record Sort(
    Order order, boolean descends, long offset, long count, KeyPattern by, List<KeyPattern> gets)
    implements Action {
  private static final Reply NO_NUMBER =
      Reply.err("One or more scores can't be converted into double");

  /** What is compared. */
  enum Order {
    NUMBERS,
    BYTES,
    NONE,
    /** As NONE, but a set is ordered by bytes, so that a script is deterministic. */
    ONLY_SETS
  }

  private record Weighted(byte[] element, byte @Nullable [] weight, double score) {}

  @Override
  public boolean usesUndeclaredKeys() {
    return by.namesKeys() || gets.stream().anyMatch(KeyPattern::namesKeys);
  }

  @Override
  public Action reportingKeysTo(Consumer<List<Key>> listener) {
    return new Sort(
        order,
        descends,
        offset,
        count,
        by.reportingKeysTo(listener),
        gets.stream().map(get -> get.reportingKeysTo(listener)).toList());
  }

  @Override
  public Action inScript() {
    return order == Order.NONE
        ? new Sort(Order.ONLY_SETS, descends, offset, count, by, gets)
        : this;
  }

  @Override
  public Reply run(Step step) throws ReplyException {
    List<byte[]> chosen = chosen(step);
    if ((long) chosen.size() * gets.size() > step.execution().maxRead()) {
      throw new StepTooLarge();
    }
    List<byte @Nullable []> shown = shown(step, chosen);
    if (step.keyCount() == 1) {
      return new Reply.Array(shown.stream().map(Reply::bulk).toList());
    }
    if (step.key(1).type() != Draft.NONE) {
      step.key(1).delete();
    }
    if (!shown.isEmpty()) {
      Lists.append(
          step.key(1),
          shown.stream().map(value -> value == null ? Element.NO_VALUE : value).toList());
      step.tell(1, KeyEvent.SORTSTORE);
    }
    return Reply.integer(shown.size());
  }

  private List<byte @Nullable []> shown(Step step, List<byte[]> chosen) throws ReplyException {
    List<List<byte @Nullable []>> columns = new ArrayList<>();
    Together.forEach(step.execution(), gets, get -> columns.add(get.values(step, chosen)));
    List<byte @Nullable []> shown = new ArrayList<>();
    for (int i = 0; i < chosen.size(); i++) {
      for (List<byte @Nullable []> column : columns) {
        byte[] value = column.get(i);
        step.execution().onShown(value == null ? 0 : value.length);
        shown.add(value);
      }
    }
    return shown;
  }

  /** The elements within the LIMIT, in order. */
  private List<byte[]> chosen(Step step) throws ReplyException {
    byte type = step.key(0).type();
    ElementKind kind =
        type == Sibling.SET || type == Sibling.SORTED_SET
            ? ElementKind.ofType(type).get(0)
            : ElementKind.ITEM;
    Elements elements = step.elements(0, kind);
    Ranking all = kind == ElementKind.SCORE ? elements.byValue() : elements.byName();
    long from = Math.min(offset, all.size());
    long to = from + Math.min(count, all.size() - from);
    if ((order == Order.NONE || order == Order.ONLY_SETS) && kind != ElementKind.MEMBER) {
      return directed(
          values(
              descends ? all.range(all.size() - to, all.size() - from) : all.range(from, to),
              kind));
    } else if (order == Order.NONE && step.keyCount() == 1) {
      List<Element> compact = Sets.compact(step.key(0));
      return values(
          compact == null ? all.range(from, to) : compact.subList((int) from, (int) to), kind);
    }
    // A set that is stored is sorted in any case.
    List<byte[]> values = values(all.range(0, all.size()), kind);
    return sorted(values, by.values(step, values)).subList((int) from, (int) to);
  }

  private static List<byte[]> values(List<Element> elements, ElementKind kind) {
    return elements.stream()
        .map(kind == ElementKind.ITEM ? Element::value : Element::name)
        .toList();
  }

  /** A missing weight counts as 0, and with ALPHA comes first. */
  private List<byte[]> sorted(List<byte[]> elements, List<byte @Nullable []> weights)
      throws ReplyException {
    List<Weighted> all = new ArrayList<>(elements.size());
    for (int i = 0; i < elements.size(); i++) {
      byte[] weight = weights.get(i);
      double score = order == Order.NUMBERS && weight != null ? score(weight) : 0;
      all.add(new Weighted(elements.get(i), weight, score));
    }
    Comparator<Weighted> ascending =
        order == Order.NUMBERS
            ? Comparator.comparingDouble(Weighted::score)
                .thenComparing(Weighted::element, Arrays::compareUnsigned)
            : (one, other) -> Arrays.compareUnsigned(one.weight, other.weight);
    all.sort(descends ? ascending.reversed() : ascending);
    return all.stream().map(Weighted::element).toList();
  }

  /** As {@code strtod} reads it: after any spaces, up to a zero byte; nothing at all is 0. */
  private static double score(byte[] value) throws ReplyException {
    int to = 0;
    while (to < value.length && value[to] != 0) {
      to++;
    }
    int from = 0;
    while (from < to && (value[from] == ' ' || (value[from] >= '\t' && value[from] <= '\r'))) {
      from++;
    }
    // Adding zero makes one of both zeros.
    return to == 0
        ? 0
        : RedisNumbers.parseDouble(Arrays.copyOfRange(value, from, to))
                .orElseThrow(() -> new ReplyException(NO_NUMBER))
            + 0.0;
  }

  private List<byte[]> directed(List<byte[]> ascending) {
    List<byte[]> values = new ArrayList<>(ascending);
    if (descends) {
      Collections.reverse(values);
    }
    return values;
  }
}
