package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ListPosition;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.EncodingLimits;
import java.util.List;

/**
 * What commands on keys of any type need of lists. Methods may throw as those of a {@link Draft}
 * do.
 */
public final class Lists {
  /** The size of a longer list is estimated from so many items. */
  private static final int SAMPLES = 128;

  /** What a listpack takes besides a short value. */
  private static final int ITEM_BYTES = 2;

  /** The sizes that the settings -1 to -5 of {@code list-max-listpack-size} stand for. */
  private static final List<Integer> LISTPACK_BYTES = List.of(4_096, 8_192, 16_384, 32_768, 65_536);

  private Lists() {}

  /** For OBJECT ENCODING: that of a list with these items which has only grown. */
  public static String encoding(Draft list, EncodingLimits limits) {
    Ranking items = list.elements(ElementKind.ITEM).byName();
    long setting = Math.max(-LISTPACK_BYTES.size(), limits.listSize());
    // A limit on the count comes with the default limit on the bytes.
    int maxBytes = LISTPACK_BYTES.get(setting < 0 ? (int) -setting - 1 : 1);
    boolean fits =
        items.size() <= (setting < 0 ? maxBytes / ITEM_BYTES : Math.max(1, setting))
            && estimatedBytes(items, maxBytes) <= maxBytes;
    return fits ? "listpack" : "quicklist";
  }

  private static double estimatedBytes(Ranking items, int maxBytes) {
    List<Element> sample = items.range(0, items.fitting(0, SAMPLES, false, 2L * maxBytes));
    return items.size()
        * sample.stream().mapToInt(item -> ITEM_BYTES + item.value().length).average().orElse(0);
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
    RewriteNote.onItemWritten(list);
  }
}
