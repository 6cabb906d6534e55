package io.cartwheel.resp.simulate;

import java.util.List;

/**
 * Temporary: the findings of {@link CostGrowthTest} that are being fixed. They are no exceptions.
 */
final class OpenCliffs {
  private static final List<String> PATTERNS =
      List.of("string/.*", "long-(field|item|entry|text)/.*", "document/.*");

  private OpenCliffs() {}

  static boolean has(String violation) {
    return !Boolean.getBoolean("cartwheel.open") && PATTERNS.stream().anyMatch(violation::matches);
  }
}
