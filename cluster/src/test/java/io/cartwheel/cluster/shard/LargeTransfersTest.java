package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.cluster.kit.OneShard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LargeTransfersTest {
  private final OneShard shard = new OneShard(1);
  private final LargeTransfers transfers = new LargeTransfers(shard.loop, new Backoff(10, 100), 2);
  private final List<String> events = new ArrayList<>();

  @Test
  void refusedRows_letOthersPass_andAreDroppedAfterTheRetries() {
    add("a", LargeTransfers.Attempt::fail);
    add("b", LargeTransfers.Attempt::succeed);
    add("c", LargeTransfers.Attempt::fail);

    run();

    assertEquals(List.of("a", "b", "c", "a", "c", "a", "empty"), events);
    assertTrue(transfers.hasDropped());
  }

  @Test
  void silentCall_staysOpenUntilTheNextTimesOut() {
    add("a", attempt -> attempt.failAfter(50, () -> events.add("closed")));

    run();

    assertEquals(List.of("a", "a", "closed", "a", "closed", "empty"), events);
  }

  @Test
  void outcomeFromBeforeAClear_isIgnored() {
    List<LargeTransfers.Attempt> attempts = new ArrayList<>();
    add("a", attempts::add);
    run();
    transfers.clear();
    add("a", attempts::add);
    run();

    attempts.get(0).succeed();

    assertTrue(attempts.get(1).isCurrent());
    assertTrue(transfers.contains(OneShard.key("a")));
  }

  private void add(String name, Consumer<LargeTransfers.Attempt> transfer) {
    transfers.add(
        OneShard.key(name),
        attempt -> {
          events.add(name);
          transfer.accept(attempt);
        });
  }

  private void run() {
    shard.loop.execute(() -> transfers.run(() -> events.add("empty")));
    shard.time.advanceMillis(1_000);
  }
}
