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
    ScanRequest first =
        new ScanRequest(
            part.database(),
            part.from(),
            part.to(),
            PAGE_KEYS,
            CURSOR_BITS,
            true,
            part.partitions());
    List<byte[]> keys = new ArrayList<>();
    walk(
        scan,
        first,
        page -> {
          page.stream()
              .map(Key::bytes)
              .filter(wanted)
              .limit(atMost - keys.size())
              .forEach(keys::add);
          return keys.size() < atMost;
        },
        end -> done.accept(new Result<>(end.failure() == null ? keys : null, end.failure())));
  }

  /**
   * Reads one page after the other.
   *
   * @param onPage takes a page's keys, and returns whether it wants more
   * @param done gets the position of the next page, or 0 at the end of the range
   */
  public static void walk(
      BiConsumer<ScanRequest, Consumer<Result<ScanPage>>> scan,
      ScanRequest first,
      Predicate<List<Key>> onPage,
      Consumer<Result<Long>> done) {
    long[] next = {first.from()};
    AsyncLoop.run(
        again ->
            scan.accept(
                first.startingAt(next[0]),
                page -> {
                  if (page.failure() != null) {
                    done.accept(new Result<>(null, page.failure()));
                    return;
                  }
                  next[0] = isLast(page.value().next(), first.to()) ? 0 : page.value().next();
                  if (onPage.test(page.value().keys()) && next[0] != 0) {
                    again.run();
                  } else {
                    done.accept(new Result<>(next[0], null));
                  }
                }));
  }

  /** Whether the walk to {@code to} ends with the page that gave {@code next}. */
  public static boolean isLast(long next, long to) {
    return next == 0 || (to != 0 && Long.compareUnsigned(next, to) >= 0);
  }
}
