package io.cartwheel.server.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.state.Condition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HealthTest {
  private final List<Runnable> heldTasks = new ArrayList<>();
  private boolean lacksUsers;
  private long seconds;
  private final Health health =
      new Health(
          List.of(Runnable::run, heldTasks::add),
          () -> lacksUsers,
          () -> TimeUnit.SECONDS.toNanos(seconds));

  @Test
  void nodeWithoutTheUsers_isLiveButNotReady() {
    health.onStarted();
    lacksUsers = true;

    assertNull(health.reason(Condition.STUCK));
    assertEquals("the node has not loaded the users from another node yet", health.unreadyReason());
  }

  @Test
  void stuckLoop_failsBothProbes_untilItRunsAgain() {
    health.onStarted();
    assertNull(health.reason(Condition.STUCK));
    seconds = Health.STUCK_SECONDS - 1;
    assertNull(health.reason(Condition.STUCK));
    seconds++;
    assertEquals("an event loop has not responded for 30 s", health.reason(Condition.STUCK));
    assertEquals(health.reason(Condition.STUCK), health.unreadyReason());
    assertEquals(1, heldTasks.size(), "probes do not pile tasks up");

    heldTasks.get(0).run();
    assertNull(health.reason(Condition.STUCK));
  }

  @Test
  void startingOrStoppingNode_isLiveButNotReady() {
    assertEquals("the node is starting", health.unreadyReason());
    health.onStarted();
    assertNull(health.unreadyReason());
    health.onStopping();

    assertNull(health.reason(Condition.STUCK));
    assertEquals("the node is stopping", health.unreadyReason());
  }
}
