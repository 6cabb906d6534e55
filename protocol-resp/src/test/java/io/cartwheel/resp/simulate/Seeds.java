package io.cartwheel.resp.simulate;

import io.cartwheel.cluster.kit.Tier;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;

/** A range of seeds, both ends included. */
record Seeds(long first, long last) {
  interface Run {
    Simulation.Report run(long seed) throws IOException;
  }

  /** Those of {@code -Dcartwheel.seeds=A..B}, or else so many from the tier's first seed on. */
  static Seeds chosenOr(int count) {
    long first = Tier.firstSeed(0);
    String[] ends =
        System.getProperty("cartwheel.seeds", first + ".." + (first + count - 1))
            .split("\\.\\.", -1);
    return new Seeds(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
  }

  long count() {
    return last - first + 1;
  }

  boolean isSingle() {
    return first == last;
  }

  /**
   * Runs all seeds, prints each failure and the sum of the counts, and throws the first failure.
   *
   * @param test the pattern with which deploy/bin/test repeats it
   * @param describe what a seed has drawn
   */
  void run(String test, LongFunction<?> describe, Run run) throws IOException {
    Map<String, Long> counts = new TreeMap<>();
    List<AssertionError> failures = new ArrayList<>();
    String workloads = System.getProperty("cartwheel.workloads");
    for (long seed = first; seed <= last; seed++) {
      try {
        run.run(seed).counts().forEach((name, count) -> counts.merge(name, count, Long::sum));
      } catch (AssertionError | RuntimeException failure) {
        System.out.println(describe.apply(seed) + " fails: " + failure);
        String repeat =
            "deploy/bin/test '"
                + test
                + "' -Dcartwheel.seeds="
                + seed
                + (workloads == null ? "" : " -Dcartwheel.workloads=" + workloads);
        failures.add(
            new AssertionError("seed " + seed + " fails; repeat it with " + repeat, failure));
      }
    }
    System.out.println("seeds " + first + ".." + last + ": " + counts);
    if (!failures.isEmpty()) {
      throw failures.get(0);
    }
  }
}
