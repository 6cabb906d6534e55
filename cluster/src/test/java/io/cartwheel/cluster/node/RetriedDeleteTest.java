package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.version.HybridClock;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The retry of a collection's delete, while another site's elements may be in transit. */
class RetriedDeleteTest {
  private static final String KEY = "hash";

  private SimulatedSites sites;
  private SimulatedCluster here;
  private SimulatedCluster there;

  @BeforeEach
  void start(@TempDir Path directory) {
    sites = new SimulatedSites(directory, 1);
    here = sites.add(3, 1);
    there = sites.add(1, 1);
  }

  @AfterEach
  void stop() {
    sites.close();
  }

  @Test
  void retry_deletesOnlyTheElementsBeforeItsFirstAttempt() {
    long firstAttempt = timeAfterAddingField(1);
    here.time.advanceMillis(5_000);
    timeAfterAddingField(2);

    assertNull(retryDelete(firstAttempt));
    assertEquals(1, size());
  }

  @Test
  void retryThatCannotSpareLaterElements_staysInDoubt() {
    SimulatedSites.cut(here, there);
    long firstAttempt = timeAfterAddingField(1);
    long afterAll = timeAfterAddingField(2);

    assertTrue(assertInstanceOf(Failure.NoQuorum.class, retryDelete(firstAttempt)).mayTakeEffect());
    assertEquals(2, size());
    assertNull(retryDelete(afterAll));
    assertEquals(0, size());
  }

  private long timeAfterAddingField(int field) {
    here.time.advanceMillis(5);
    sites.write(here, KEY, SimulatedSites.put(field));
    return HybridClock.ofMillis(here.time.wallMillis() + 1);
  }

  private @Nullable Failure retryDelete(long firstAttempt) {
    WriteRequest<byte[]> retry =
        WriteRequest.plain(List.of(TestUpdates.key(KEY)), TestUpdates.delete(), 0)
            .asRetryOf(firstAttempt);
    return here.<Result<byte[]>>call(
            done -> here.machine(0).node.coordinator().write(retry, done), "delete")
        .failure();
  }

  private long size() {
    return sites.show(here, KEY, key -> OneCollection.fields(key).size());
  }
}
