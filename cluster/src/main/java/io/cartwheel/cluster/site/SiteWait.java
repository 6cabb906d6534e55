package io.cartwheel.cluster.site;

import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;

/** A client's wait for other sites, at a member or at a gateway. Safe for use by all threads. */
@NullMarked
public interface SiteWait {
  /** Reports how many sites have all writes acknowledged here so far, once they are enough. */
  void await(int sites, long timeoutMillis, IntConsumer done);
}
