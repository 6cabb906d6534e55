package io.cartwheel.server.console;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.cluster.state.NodeState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's state, as the lists of nodes show it.
 *
 * @param label of its first condition
 * @param reasons of all its conditions
 */
record NodeBadge(String label, List<String> reasons) {
  /** Null if nothing is wrong. */
  static @Nullable NodeBadge of(NodeState state) {
    List<Condition> conditions = state.conditions();
    return conditions.isEmpty()
        ? null
        : new NodeBadge(conditions.get(0).label(), List.copyOf(state.byCode().values()));
  }
}
