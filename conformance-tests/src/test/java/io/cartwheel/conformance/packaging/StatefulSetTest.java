package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What can be told from the manifest alone. */
@Tag("slow")
class StatefulSetTest {
  @Test
  void failedProbes_doNotWaitForThePodsGracePeriod() throws IOException {
    Manifest container = new StatefulSet().container;

    for (String probe : List.of("startupProbe", "livenessProbe")) {
      assertTrue(
          Integer.parseInt(container.text(probe + ".terminationGracePeriodSeconds")) <= 90, probe);
    }
  }

  @Test
  void jvm_seesTheRequestedCores() throws IOException {
    StatefulSet set = new StatefulSet();

    assertEquals(
        "-XX:ActiveProcessorCount=" + set.container.text("resources.requests.cpu"),
        set.pod(0).environment().get("CARTWHEEL_JAVA_OPTS"));
  }
}
