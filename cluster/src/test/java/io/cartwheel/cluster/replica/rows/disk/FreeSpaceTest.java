package io.cartwheel.cluster.replica.rows.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.MetricRegistry;
import io.cartwheel.cluster.environment.DiskSpace.Reading;
import io.cartwheel.cluster.kit.FakeEventLoop;
import io.cartwheel.cluster.kit.SimulatedTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreeSpaceTest {
  @ParameterizedTest
  @CsvSource({
    "100, 0, 50, false",
    "100, 49, 50, false",
    "100, 60, 50, true",
    "40, 0, 50, true",
    "40, 60, 0, false"
  })
  void whatHasYetToBeWritten_isNotFree(
      long freeBytes, long waitingBytes, long leastFreeBytes, boolean low) {
    SimulatedTime time = new SimulatedTime(1);
    FakeEventLoop loop = time.newLoop();
    FreeSpace space =
        new FreeSpace(
            () -> new Reading(freeBytes, leastFreeBytes),
            () -> waitingBytes,
            Runnable::run,
            loop,
            new MetricRegistry());
    space.start();
    time.advanceMillis(10);
    assertEquals(low, space.isLow());
  }
}
