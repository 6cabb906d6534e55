package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.bench.RedisBenchmark.Run;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommitComparisonTest {
  @Test
  void ratios_areOfTheCheckoutOverTheCommit_roundByRound() {
    List<Run> commit = List.of(new Run(100, 10, 1), new Run(200, 10, 1), new Run(400, 10, 1));
    List<Run> checkout = List.of(new Run(50, 15, 1), new Run(180, 20, 1), new Run(240, 18, 1));

    assertEquals(
        List.of("200", "10.0", "180", "18.0", "0.60 (0.50-0.90)", "1.80 (1.50-2.00)"),
        CommitComparison.figures(commit, checkout));
  }
}
