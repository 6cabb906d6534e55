package io.cartwheel.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthTest {
  private final List<Runnable> heldTasks = new ArrayList<>();
  private String unavailable;
  private long seconds;
  private final Health health =
      new Health(
          List.of(Runnable::run, heldTasks::add),
          () -> unavailable,
          () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void nodeWithoutAQuorum_isLiveButNotReady() {
    health.onStarted();
    unavailable = "no quorum";

    assertNull(health.notLive());
    assertEquals("no quorum", health.notReady());
  }

  @Test
  void stuckLoop_failsBothProbes_untilItRunsAgain() {
    health.onStarted();
    assertNull(health.notLive());
    seconds = Health.STUCK_SECONDS - 1;
    assertNull(health.notLive());
    seconds++;
    assertEquals("an event loop has not responded for 30 s", health.notLive());
    assertEquals(health.notLive(), health.notReady());
    assertEquals(1, heldTasks.size(), "probes do not pile tasks up");

    heldTasks.get(0).run();
    assertNull(health.notLive());
  }

  @Test
  void startingOrStoppingNode_isLiveButNotReady() {
    assertEquals("the node is starting", health.notReady());
    health.onStarted();
    assertNull(health.notReady());
    health.onStopping();

    assertNull(health.notLive());
    assertEquals("the node is stopping", health.notReady());
  }
}
