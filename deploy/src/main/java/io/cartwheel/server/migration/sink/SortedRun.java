package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.rdb.Part;
import java.io.IOException;
import java.util.List;

/** Elements in ascending order of their positions, which are read once. */
interface SortedRun {
  /** In place of a position. */
  long END = -1;

  /** An element, with its position in the stored order. */
  record Placed(long position, Part part) {}

  /** The position of the next element, or {@link #END}. */
  long position();

  Part take() throws IOException;

  static SortedRun of(List<Placed> elements) {
    return new SortedRun() {
      private int next;

      @Override
      public long position() {
        return next < elements.size() ? elements.get(next).position : END;
      }

      @Override
      public Part take() {
        return elements.get(next++).part;
      }
    };
  }
}
