package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.collection.tree.Item;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Read-ahead for a sorted set that serves as a queue. Its members are removed from one end, but
 * their rows are scattered, and each would take a round trip. {@link Ranking} does the same for
 * kinds that are stored in order.
 */
final class MemberReadAhead {
  private static final int END_MEMBERS = 32;
  private static final int END_BYTES = 8 << 10;

  /** Each row comes with its own page, so a single pop reads no others, and a run of pops more. */
  private static final int GROWTH = 4;

  private MemberReadAhead() {}

  /**
   * The members at the end where this element is; none if it is not near an end.
   *
   * @param knownRows how many rows of the key the transaction has fetched or written
   */
  static List<byte[]> near(byte[] missed, ElementIndex index, int knownRows) {
    long most = Math.min(END_MEMBERS, (long) GROWTH * knownRows);
    for (boolean isTop : new boolean[] {false, true}) {
      List<byte[]> members = atEnd(index, isTop, most);
      if (members.stream().anyMatch(member -> Arrays.equals(member, missed))) {
        return members;
      }
    }
    return List.of();
  }

  private static List<byte[]> atEnd(ElementIndex index, boolean isTop, long most) {
    long first = index.rankOf(Items.BY_VALUE + ElementKind.SCORE.code());
    long count = index.count(ElementKind.SCORE);
    List<byte[]> members = new ArrayList<>();
    try {
      for (long i = 0, bytes = 0; i < Math.min(most, count) && bytes < END_BYTES; i++) {
        long rank = first + (isTop ? count - 1 - i : i);
        Item item = index.tree().items(rank, rank + 1).get(0);
        members.add(ElementKind.SCORE.stored(Items.ranked(item).name()));
        bytes += Items.sizeBytes(item);
      }
    } catch (CacheMiss page) {
      // That page comes with this fetch, and its rows with the next.
    }
    return members;
  }
}
