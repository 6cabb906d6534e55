package io.cartwheel.resp.simulate;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Which transactions must precede which (Adya, "Weak Consistency", 1999). With the edges of real
 * time, a history is strictly serializable if the graph has no cycle.
 */
final class DependencyGraph<T> {
  /** For each node, its successors and why they are. */
  private final Map<T, Map<T, String>> edges = new LinkedHashMap<>();

  void add(T earlier, String reason, T later) {
    if (earlier != later) {
      edges.computeIfAbsent(earlier, node -> new LinkedHashMap<>()).putIfAbsent(later, reason);
    }
  }

  /** The edges of a shortest cycle, in words; empty if there is none. */
  List<String> shortestCycle() {
    List<String> shortest = List.of();
    Set<T> suspects = withoutAcyclicPart();
    for (T start : suspects) {
      List<String> cycle = cycleThrough(start);
      if (!cycle.isEmpty() && (shortest.isEmpty() || cycle.size() < shortest.size())) {
        shortest = cycle;
      }
    }
    return shortest;
  }

  /** The nodes that a topological sort leaves over. */
  private Set<T> withoutAcyclicPart() {
    Map<T, Integer> predecessors = new LinkedHashMap<>();
    edges.values().forEach(to -> to.keySet().forEach(n -> predecessors.merge(n, 1, Integer::sum)));
    Queue<T> free = new ArrayDeque<>();
    edges.keySet().stream().filter(node -> !predecessors.containsKey(node)).forEach(free::add);
    while (!free.isEmpty()) {
      for (T next : successors(free.remove()).keySet()) {
        if (predecessors.compute(next, (node, left) -> left == 1 ? null : left - 1) == null) {
          free.add(next);
        }
      }
    }
    return predecessors.keySet();
  }

  /** By breadth-first search. */
  private List<String> cycleThrough(T start) {
    Map<T, T> reachedFrom = new HashMap<>();
    Queue<T> frontier = new ArrayDeque<>(List.of(start));
    while (!frontier.isEmpty() && !reachedFrom.containsKey(start)) {
      T node = frontier.remove();
      for (T next : successors(node).keySet()) {
        if (reachedFrom.putIfAbsent(next, node) == null) {
          frontier.add(next);
        }
      }
    }
    List<String> cycle = new ArrayList<>();
    for (T node = start; reachedFrom.containsKey(node); ) {
      T earlier = reachedFrom.remove(node);
      cycle.add(0, earlier + " " + successors(earlier).get(node));
      node = earlier;
    }
    return cycle;
  }

  private Map<T, String> successors(T node) {
    return edges.getOrDefault(node, Map.of());
  }
}
