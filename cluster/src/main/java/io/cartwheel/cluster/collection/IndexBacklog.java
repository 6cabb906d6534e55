package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.version.ElementSieve;
import io.cartwheel.cluster.version.Row;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The changes of a {@link RemoteKey} that its index lacks. Indexing them can need pages, so that
 * waits until a command uses the index. For one thread at a time.
 */
@NullMarked
final class IndexBacklog {
  private final ArrayDeque<Draft.Made> waiting = new ArrayDeque<>(0);

  void add(Draft.Made change) {
    waiting.add(change);
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * @throws CacheMiss having asked for the pages of all changes that are left
   */
  void applyTo(ElementIndex index) {
    while (!waiting.isEmpty()) {
      List<RowChange> some = first(RowChange.TOGETHER, index);
      if (!index.tryFollow(some)) {
        index.canFollow(first(waiting.size(), index));
        throw new CacheMiss();
      }
      some.forEach(followed -> waiting.remove());
    }
  }

  private List<RowChange> first(int most, ElementIndex index) {
    List<RowChange> changes = new ArrayList<>(Math.min(most, waiting.size()));
    for (Draft.Made one : waiting) {
      if (changes.size() == most) {
        break;
      }
      Row after = ElementSieve.sift(one.after().row(), index.context());
      changes.add(new RowChange(one.id().element(), one.before().row(), after));
    }
    return changes;
  }
}
