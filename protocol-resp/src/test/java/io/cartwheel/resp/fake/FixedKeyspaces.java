package io.cartwheel.resp.fake;

import io.cartwheel.cluster.node.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Takes note of changes of the keyspaces; they stay at their first step. */
final class FixedKeyspaces implements KeyspaceAdmin {
  private static final Keyspaces FILE =
      new Keyspaces(
          List.of(
              new Keyspace("", 3, 2, 2, Keyspace.Conflicts.SIBLINGS, 0, Keyspace.Fsync.EVERYSEC)));

  private KeyspaceChange change = KeyspaceChange.initial(FILE);

  @Override
  public Status status() {
    return new Status(change, change.to(), change.to().equals(FILE), List.of());
  }

  @Override
  public void change(UnaryOperator<Keyspaces> edit, Consumer<String> done) {
    try {
      change = change.replacedBy(edit.apply(change.to()), false, FILE);
    } catch (IllegalArgumentException refused) {
      done.accept(refused.getMessage());
      return;
    }
    done.accept(null);
  }

  @Override
  public void force(Consumer<String> done) {
    change = change.forced();
    done.accept(null);
  }
}
