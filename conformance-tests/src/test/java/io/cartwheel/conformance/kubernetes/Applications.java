package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kubernetes.Application.Report;
import java.util.ArrayList;
import java.util.List;

/**
 * Applications on two machines. Each assertion covers the time since the last one, and also reads
 * every key that was ever acknowledged.
 */
record Applications(List<Application> all) {
  Applications(Kubernetes kubernetes) {
    this(List.of(new Application(kubernetes, "n1"), new Application(kubernetes, "n2")));
  }

  void start(boolean hasTls) throws Exception {
    for (Application application : all) {
      application.start(hasTls);
    }
  }

  void assertNoErrors() throws Exception {
    for (Report seen : assertNothingLost()) {
      assertEquals(0, seen.errorReplies() + seen.connectionErrors(), seen.text());
    }
  }

  /** A gateway that is replaced closes its connections. */
  void assertNoErrorReplies() throws Exception {
    for (Report seen : assertNothingLost()) {
      assertEquals(0, seen.errorReplies(), seen.text());
    }
  }

  List<Report> assertNothingLost() throws Exception {
    List<Report> reports = new ArrayList<>();
    for (Application application : all) {
      reports.add(application.report());
      application.assertKeys("cartwheel-gateway", application.keys());
    }
    return reports;
  }
}
