package io.cartwheel.resp.command.walk;

import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.PartitionSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Goes over the ring page by page. */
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
  public record Part(int database, long from, long to, PartitionSet partitions) {
    public ScanRequest firstPage() {
      return new ScanRequest(database, from, to, PAGE_KEYS, CURSOR_BITS, true, partitions);
    }
  }

  /**
   * Reads one page after the other.
   *
   * @param onPage gets each page, and the action that continues the walk. The walk ends without a
   *     call of {@code done} if that action is not run
   * @param done gets null at the end of the range, or the failure of a page
   */
  public static void walk(
      BiConsumer<ScanRequest, Consumer<Result<ScanPage>>> scan,
      ScanRequest first,
      BiConsumer<ScanPage, Runnable> onPage,
      Consumer<@Nullable Failure> done) {
    long[] next = {first.from()};
    AsyncLoop.run(again ->
        scan.accept(
            first.startingAt(next[0]),
            page -> {
              if (page.failure() != null) {
                done.accept(page.failure());
                return;
              }
              next[0] = page.value().next();
              onPage.accept(
                  page.value(), isLast(next[0], first.to()) ? () -> done.accept(null) : again);
            }));
  }

  /** Whether the walk to {@code to} ends with the page that gave {@code next}. */
  public static boolean isLast(long next, long to) {
    return next == 0 || (to != 0 && Long.compareUnsigned(next, to) >= 0);
  }
}
