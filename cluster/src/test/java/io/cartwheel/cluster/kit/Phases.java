package io.cartwheel.cluster.kit;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.BinaryOperator;

/** Explores a state machine through the method that checks its transitions. */
public final class Phases {
  private Phases() {}

  /**
   * The phases that any number of allowed steps lead to, without passing through {@code barred}.
   */
  public static <P extends Enum<P>> Set<P> reachable(
      P start, BinaryOperator<P> step, Set<P> barred) {
    Set<P> reached = EnumSet.of(start);
    for (int before = 0; before < reached.size(); ) {
      before = reached.size();
      for (P from : EnumSet.copyOf(reached)) {
        for (P to : start.getDeclaringClass().getEnumConstants()) {
          if (!barred.contains(to) && isAllowed(step, from, to)) {
            reached.add(to);
          }
        }
      }
    }
    return reached;
  }

  private static <P> boolean isAllowed(BinaryOperator<P> step, P from, P to) {
    try {
      return step.apply(from, to) == to;
    } catch (IllegalStateException refused) {
      return false;
    }
  }
}
