package io.cartwheel.cluster.coordinate.walk;

import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a shard's latest page has found in each partition. A similar page can so ask for all the
 * partitions that it needs in its first round trip. On the shard's loop only.
 */
@NullMarked
public final class ScanDensity {
  /**
   * @param rows passed over, in one partition
   * @param keys counted towards the limit, in one partition
   */
  record Estimate(double rows, double keys) {}

  private @Nullable ScanRequest latest;
  private @Nullable Estimate estimate;

  void onPage(ScanRequest request, Estimate found) {
    latest = request;
    estimate = found;
  }

  /** Null unless the latest page has counted the same kind of keys. */
  @Nullable Estimate estimateFor(ScanRequest request) {
    boolean isSimilar =
        latest != null
            && latest.database() == request.database()
            && (latest.names() == null) == (request.names() == null);
    return isSimilar ? estimate : null;
  }
}
