package io.cartwheel.cluster.bus.order;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * For each key of a shard, the publications that have not arrived yet, in the order of their
 * changes. A publication has one place, which stands in the lines of all its keys.
 *
 * <p>This shard's streams keep their order, so its own publication is first as soon as those before
 * it have been sent. One that an executor sends must wait until they have arrived.
 *
 * <p>Pure; for one thread.
 */
@NullMarked
final class KeyLines {
  private static final class Line {
    private final long key;
    private final ArrayDeque<Place> waiting = new ArrayDeque<>(1);

    /** How many publications this shard has sent that have not arrived everywhere. */
    private int inTransit;

    /** The head of the line, once this line no longer holds it back. */
    private @Nullable Place cleared;

    Line(long key) {
      this.key = key;
    }
  }

  /** Never iterated over. */
  private final Map<Long, Line> lines = new HashMap<>();

  /**
   * The places that are about to be told that they are first. Recursion would overflow the stack.
   */
  private final ArrayDeque<Place> due = new ArrayDeque<>();

  private boolean isCalling;

  /**
   * Puts a place at the end of some lines.
   *
   * @param isLocal whether this shard is going to send the publication
   */
  Place enter(List<Long> keys, boolean isLocal) {
    Place place = new Place(isLocal);
    for (Long key : keys) {
      Line line = lines.computeIfAbsent(key, Line::new);
      if (line.waiting.peekLast() != place) {
        line.waiting.add(place);
        place.own.add(line);
        place.unclearedLines++;
      }
    }
    place.advanceAll();
    return place;
  }

  boolean isEmpty() {
    return lines.isEmpty();
  }

  private void advance(Line line) {
    Place head = line.waiting.peek();
    if (head == null && line.inTransit == 0) {
      lines.remove(line.key);
    } else if (head != null && head != line.cleared && (head.isLocal || line.inTransit == 0)) {
      line.cleared = head;
      if (--head.unclearedLines == 0) {
        due.add(head);
      }
    }
  }

  private void callDue() {
    if (!isCalling) {
      isCalling = true;
      while (!due.isEmpty()) {
        due.remove().call();
      }
      isCalling = false;
    }
  }

  final class Place {
    private final List<Line> own = new ArrayList<>(2);
    private final boolean isLocal;
    private int unclearedLines;
    private boolean isSent;
    private @Nullable Runnable onFirst;

    private Place(boolean isLocal) {
      this.isLocal = isLocal;
    }

    /** Runs the task once nothing holds the publication back, perhaps at once. */
    void whenFirst(Runnable task) {
      onFirst = task;
      if (unclearedLines == 0) {
        call();
      }
    }

    private void call() {
      Runnable task = onFirst;
      onFirst = null;
      if (task != null) {
        task.run();
      }
    }

    /** The publication is in this shard's streams. */
    void onSent() {
      isSent = true;
      for (Line line : own) {
        line.waiting.remove(this);
        line.inTransit++;
      }
      advanceAll();
    }

    /** The publication has arrived, or has been given up; called once. */
    void leave() {
      onFirst = null;
      for (Line line : own) {
        if (isSent) {
          line.inTransit--;
        } else {
          line.waiting.remove(this);
        }
      }
      advanceAll();
    }

    private void advanceAll() {
      own.forEach(KeyLines.this::advance);
      callDue();
    }
  }
}
