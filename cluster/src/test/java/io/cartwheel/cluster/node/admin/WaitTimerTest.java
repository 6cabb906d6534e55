package io.cartwheel.cluster.node.admin;

import static io.cartwheel.cluster.node.admin.WaitTimer.BLOCKED_NANOS;
import static io.cartwheel.cluster.node.admin.WaitTimer.IDLE_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class WaitTimerTest {
  private final WaitTimer timer = new WaitTimer();

  private Map<String, String> blocked(String name, String reason, long nanos) {
    Backlog backlog = new Backlog(0);
    backlog.blockers().put(name, reason);
    return timer.onSample(backlog, nanos);
  }

  private Map<String, String> working(long progress, long nanos) {
    Backlog backlog = new Backlog(progress);
    backlog.partners().put("a", "no progress");
    return timer.onSample(backlog, nanos);
  }

  @Test
  void blocker_isNamedWithItsLatestFault() {
    blocked("a", "unreachable", 0);

    assertEquals(Map.of(), blocked("a", "stalled", BLOCKED_NANOS - 1));
    assertEquals(Map.of("a", "stalled"), blocked("a", "stalled", BLOCKED_NANOS));
  }

  @Test
  void rollingRestart_namesNobody() {
    blocked("a", "unreachable", 0);

    assertEquals(Map.of(), blocked("b", "unreachable", BLOCKED_NANOS));
    assertEquals(Map.of(), blocked("a", "unreachable", 2 * BLOCKED_NANOS));
  }

  @Test
  void partner_isNamedOnlyWhileNothingAdvances() {
    working(1, 0);

    assertEquals(Map.of(), working(2, IDLE_NANOS));
    assertEquals(Map.of("a", "no progress"), working(2, 2 * IDLE_NANOS));
    assertEquals(Map.of(), working(3, 3 * IDLE_NANOS));
  }
}
