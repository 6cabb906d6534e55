package io.cartwheel.resp.command.walk;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Goes over the ring page by page, and collects keys. */
public final class KeyspaceScan {
  /**
   * A cursor holds this many bits of a position, and no page ends inside them: JavaScript clients
   * keep a cursor as a double.
   */
  public static final int CURSOR_BITS = 53;

  private static final int PAGE_KEYS = 500;

  private KeyspaceScan() {}

  /**
   * A part of the ring.
   *
   * @param database whose keys are wanted
   * @param from first position, unsigned
   * @param to end, exclusive; 0 for the end of the ring
   * @param partitions the others are skipped
   */
  public record Part(int database, long from, long to, PartitionSet partitions) {}

  /**
   * Collects the live keys of a part of the ring that {@code wanted} accepts.
   *
   * @param scan as {@link Coordinator#scan}
   * @param atMost ends with this many keys
   */
  public static void gather(
      BiConsumer<ScanRequest, Consumer<Result<ScanPage>>> scan,
      Part part,
      long atMost,
      Predicate<byte[]> wanted,
      Consumer<Result<List<byte[]>>> done) {
    List<byte[]> keys = new ArrayList<>();
    long[] next = {part.from()};
    AsyncLoop.run(
        again ->
            scan.accept(
                new ScanRequest(
                    part.database(),
                    next[0],
                    part.to(),
                    PAGE_KEYS,
                    CURSOR_BITS,
                    true,
                    part.partitions()),
                page -> {
                  if (page.failure() != null) {
                    done.accept(new Result<>(null, page.failure()));
                    return;
                  }
                  for (Key key : page.value().keys()) {
                    if (keys.size() < atMost && wanted.test(key.bytes())) {
                      keys.add(key.bytes());
                    }
                  }
                  next[0] = page.value().next();
                  if (isLast(next[0], part.to()) || keys.size() >= atMost) {
                    done.accept(new Result<>(keys, null));
                  } else {
                    again.run();
                  }
                }));
  }

  /** Whether the walk to {@code to} ends with the page that gave {@code next}. */
  static boolean isLast(long next, long to) {
    return next == 0 || (to != 0 && Long.compareUnsigned(next, to) >= 0);
  }
}
