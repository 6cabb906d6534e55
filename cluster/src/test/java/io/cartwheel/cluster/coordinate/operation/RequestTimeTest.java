package io.cartwheel.cluster.coordinate.operation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.kit.OneShard;
import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.Shard;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class RequestTimeTest {
  private static final long SECOND = 1_000_000_000;

  private static final NodeName SELF = new NodeName("n1");

  private final OneShard one = new OneShard(1);
  private final FakeRing ring =
      new FakeRing(SELF, FakeRing.table(1, List.of(SELF)), OneShard.KEYSPACES);
  private final Shard shard = one.in(ring, (from, to, message) -> true);
  private final RequestTime time = new RequestTime(shard, wellRows(), TestSettings.COORDINATOR);

  /** They are never stalled, and wait for nothing. */
  private static LocalRows wellRows() {
    return (LocalRows)
        Proxy.newProxyInstance(
            LocalRows.class.getClassLoader(),
            new Class<?>[] {LocalRows.class},
            (proxy, method, arguments) -> false);
  }

  /** Else one that had to wait longer than a timeout for its turn would be given up at once. */
  @Test
  void deadline_isPutOffToATimeThatIsStillToCome() {
    ring.isWhole = true;
    Deadline deadline = onLoop(time::deadline);
    one.time.advanceMillis(1_000);
    assertFalse(hasPassed(deadline));
    assertEquals(SECOND, (long) onLoop(deadline::leftNanos));

    for (int i = 0; i < 350; i++) {
      one.time.advanceMillis(10);
      onLoop(time::nanos);
    }
    assertFalse(hasPassed(deadline));
    long leftNanos = onLoop(deadline::leftNanos);
    assertTrue(leftNanos > 0 && leftNanos <= SECOND, "left: " + leftNanos);

    one.time.advanceMillis(5_000);
    assertTrue(hasPassed(deadline), "for ever is too long");
  }

  private boolean hasPassed(Deadline deadline) {
    return onLoop(deadline::hasPassed);
  }

  private <T> T onLoop(Supplier<T> what) {
    List<T> result = new ArrayList<>();
    one.loop.execute(() -> result.add(what.get()));
    one.time.settle();
    return result.get(0);
  }
}
