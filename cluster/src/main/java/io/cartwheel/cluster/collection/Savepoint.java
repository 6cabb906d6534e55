package io.cartwheel.cluster.collection;

import io.cartwheel.cluster.version.Sibling;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The state of a draft's parts between two commands. */
@NullMarked
record Savepoint(List<Runnable> restores) {
  /** Hands the parts to the next command. */
  static Savepoint set(
      ExecutionContext next, KeyWriter writer, Edits edits, ValueDraft value, HeadDraft head) {
    List<Sibling> siblings = value.siblings();
    return new Savepoint(
        List.of(
            writer.resume(next),
            edits.resume(next),
            () -> value.restore(siblings),
            head.savepoint()));
  }

  void rollBack() {
    restores.forEach(Runnable::run);
  }
}
