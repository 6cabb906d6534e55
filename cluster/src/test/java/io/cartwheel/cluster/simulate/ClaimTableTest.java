package io.cartwheel.cluster.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.simulate.ClaimTable.Line;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@Tag("simulation")
class ClaimTableTest {
  /** With as many parts, as in the line before. */
  @Test
  void claimIsAtLeastAsEvenAsDynamosThirdStrategy() {
    List<Line> lines = ClaimTable.lines();
    lines.forEach(System.out::println);
    int compared = 0;
    for (int i = 1; i < lines.size(); i++) {
      if (lines.get(i).strategy().startsWith("Cartwheel")) {
        compared++;
        assertTrue(lines.get(i).uniform() >= lines.get(i - 1).uniform(), lines.get(i).toString());
      }
    }
    assertEquals(3, compared);
  }
}
