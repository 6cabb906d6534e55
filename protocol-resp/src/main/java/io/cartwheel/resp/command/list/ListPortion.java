package io.cartwheel.resp.command.list;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.collection.Step;
import java.util.List;

/**
 * How much of a list a command takes on in one step.
 *
 * @param items that it removes
 * @param bytes that it reads, and one item more
 */
record ListPortion(long items, long bytes) {
  /** About what the row of an item takes besides its key and value. */
  static final int ROW_BYTES = 128;

  static ListPortion of(Step step, int key) {
    if (step.slice() == Long.MAX_VALUE) {
      return new ListPortion(Long.MAX_VALUE, Long.MAX_VALUE);
    }
    long bytes = step.sliceBytes();
    long tombstones = 1 + 2 * bytes / (ROW_BYTES + step.key(key).key().bytes().length);
    return new ListPortion(Math.min(step.slice(), tombstones), bytes);
  }

  /** As many of the outermost items as are wanted and belong to it. */
  List<Element> at(End end, Elements list, long wanted) {
    return end.read(list, 0, Math.min(wanted, items), bytes);
  }
}
