package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class DependencyGraphTest {
  @Test
  void shortestCycle_isFound_andADiamondIsNone() {
    DependencyGraph<String> graph = new DependencyGraph<>();
    graph.add("a", "to b", "b");
    graph.add("a", "to c", "c");
    graph.add("b", "to d", "d");
    graph.add("c", "to d", "d");
    graph.add("d", "to e", "e");
    assertEquals(List.of(), graph.shortestCycle());

    graph.add("d", "to a", "a");
    graph.add("d", "to c", "c");
    assertEquals(List.of("c to d", "d to c"), graph.shortestCycle());
  }
}
