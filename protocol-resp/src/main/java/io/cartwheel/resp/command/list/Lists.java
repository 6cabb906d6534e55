package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ListPosition;
import java.util.List;

/**
 * What commands on keys of any type need of lists. Methods may throw as those of a {@link Draft}
 * do.
 */
public final class Lists {
  private Lists() {}

  /** For OBJECT ENCODING; Redis 7.0 has only one. */
  public static String encoding(Draft list) {
    return "quicklist";
  }

  /** Adds values at the tail of a list, or of a key that does not exist. */
  public static void append(Draft list, List<byte[]> values) {
    insert(list, list.elements(ElementKind.ITEM).size(), values);
  }

  /** Adds values, so that the first of them has this index: from 0 to the list's length. */
  static void insert(Draft list, long index, List<byte[]> values) {
    Elements items = list.elements(ElementKind.ITEM);
    List<byte[]> neighbours = items.byName().names(index - 1, index + 1);
    List<byte[]> names =
        ListPosition.between(
            index == 0 ? null : neighbours.get(0),
            index == items.size() ? null : neighbours.get(neighbours.size() - 1),
            list.execution().request(),
            list.execution().changed(),
            values.size());
    items.expect(names);
    for (int i = 0; i < names.size(); i++) {
      items.put(new Element(names.get(i), values.get(i)));
    }
  }
}
