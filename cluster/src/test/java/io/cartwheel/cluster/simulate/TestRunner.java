package io.cartwheel.cluster.simulate;

import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs one test in a process of its own, for a {@link Mutant} that only a rare situation shows.
 * Exit codes: 0 passed, 1 failed, 2 no such test.
 */
public final class TestRunner {
  private TestRunner() {}

  static String fullName(String test) {
    return test.startsWith("io.") ? test : "io.cartwheel.cluster." + test;
  }

  /**
   * @param arguments one: {@code package.Class#method}, in full or relative to {@code
   *     io.cartwheel.cluster}
   */
  public static void main(String[] arguments) {
    Seeds.silence();
    String test = fullName(arguments[0]);
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectMethod(test))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    summary
        .getFailures()
        .forEach(failure -> System.out.println(Report.FAIL + failure.getException()));
    System.exit(summary.getTestsStartedCount() == 0 ? 2 : summary.getFailures().isEmpty() ? 0 : 1);
  }
}
