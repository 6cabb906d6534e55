package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionGuardTest {
  private long written;

  private static boolean admits(DeletionGuard guard, long clusterKeys, long redisKeys) {
    try {
      return guard.lossOf(
              enough -> Math.min(enough, clusterKeys), enough -> Math.min(enough, redisKeys))
          == null;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 1, false", "0, 0, true", "1, 1000, true"})
  void firstScan_isRefusedOnlyForAnEmptyCluster(long cluster, long redis, boolean expected) {
    assertEquals(expected, admits(new DeletionGuard(false, () -> 0), cluster, redis));
  }

  @ParameterizedTest
  @CsvSource({
    "half is lost,                    0,  50,  100, true",
    "over half is lost,               0,  49,  100, false",
    "the deletions were followed,     0,  10,   12, true",
    "others have filled the Redis,    0, 100, 1000, true",
    "the same keys were rewritten,  900, 100,  100, true",
    "keys added since then are lost, 900, 100, 1000, false"
  })
  void afterAScanOf100Keys(String story, long writes, long cluster, long redis, boolean expected) {
    DeletionGuard guard = new DeletionGuard(false, () -> written);
    written = 100;
    guard.onScanned(100);
    written += writes;

    assertEquals(expected, admits(guard, cluster, redis), story);
  }

  @Test
  void force_endsWithTheFirstScan() {
    DeletionGuard guard = new DeletionGuard(true, () -> 0);
    assertTrue(admits(guard, 0, 100));

    guard.onScanned(0);

    assertFalse(admits(guard, 0, 100));
  }
}
