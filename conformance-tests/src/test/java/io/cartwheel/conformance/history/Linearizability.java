package io.cartwheel.conformance.history;

import io.cartwheel.conformance.history.Operation.Kind;
import io.cartwheel.conformance.history.Operation.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Whether one Redis could have given the replies of a history: there is an order of each key's
 * operations that respects real time and explains them all. The search is that of {@link Locks},
 * but it knows of no faults, and has no limit past which a history would pass.
 */
public final class Linearizability {
  /** No client writes the empty string. */
  private static final String ABSENT = "";

  private record Configuration(BitSet done, String value) {}

  private Linearizability() {}

  /** The keys whose operations have no such order. */
  public static List<String> violations(List<Operation> history) {
    Map<String, List<Operation>> byKey = new TreeMap<>();
    for (Operation one : history) {
      if (one.isOk() || (one.outcome() == Outcome.UNKNOWN && one.kind() != Kind.GET)) {
        byKey.computeIfAbsent(one.key(), key -> new ArrayList<>()).add(one);
      }
    }
    byKey.values().removeIf(Linearizability::hasOrder);
    return List.copyOf(byKey.keySet());
  }

  private static boolean hasOrder(List<Operation> operations) {
    Set<Configuration> seen = new HashSet<>();
    ArrayDeque<Configuration> open =
        new ArrayDeque<>(List.of(new Configuration(new BitSet(), ABSENT)));
    while (!open.isEmpty()) {
      Configuration from = open.pop();
      int[] left = IntStream.range(0, operations.size()).filter(i -> !from.done.get(i)).toArray();
      OptionalLong firstEnd =
          IntStream.of(left)
              .mapToObj(operations::get)
              .filter(Operation::isOk)
              .mapToLong(Operation::endMicros)
              .min();
      if (firstEnd.isEmpty()) {
        return true;
      }
      for (int i : left) {
        Operation next = operations.get(i);
        String value = next.beginMicros() <= firstEnd.getAsLong() ? apply(next, from.value) : null;
        // An operation of unknown outcome may be left out, so it is tried last, and only if it has
        // an effect.
        if (value != null && (next.isOk() || !value.equals(from.value))) {
          Configuration to = new Configuration((BitSet) from.done.clone(), value);
          to.done.set(i);
          if (!seen.add(to)) {
            continue;
          }
          if (next.isOk()) {
            open.addFirst(to);
          } else {
            open.addLast(to);
          }
        }
      }
    }
    return false;
  }

  /** The value afterwards; null if Redis would have given another reply. */
  private static @Nullable String apply(Operation operation, String value) {
    boolean exists = !value.equals(ABSENT);
    String after =
        switch (operation.kind()) {
          case GET -> value;
          case SET -> operation.argument();
          case DEL -> ABSENT;
          case SETNX -> exists ? value : operation.argument();
          case INCR -> Long.toString(exists ? Long.parseLong(value) + 1 : 1);
          case ADD -> throw new IllegalArgumentException("Redis has no writes with tokens");
        };
    List<String> reply =
        switch (operation.kind()) {
          case GET, INCR -> after.equals(ABSENT) ? List.of() : List.of(after);
          case DEL -> List.of(exists ? "1" : "0");
          case SETNX -> List.of(exists ? "0" : "1");
          case SET, ADD -> List.of();
        };
    return !operation.isOk() || operation.result().equals(reply) ? after : null;
  }
}
