package io.cartwheel.cluster.request;

import io.cartwheel.cluster.ring.Key;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Holds other clients' transactions off some keys for a moment, so that one client can read the
 * keys and then write them. It is only a hint: it may end at any time, or never begin, and the
 * client's transaction has to check what it has read. Safe for use by all threads.
 */
@NullMarked
public interface Reservation {
  /** A reservation that holds nobody off. */
  Reservation NONE =
      new Reservation() {
        @Override
        public void add(List<Key> keys, Runnable then) {
          then.run();
        }

        @Override
        public void release() {}
      };

  /**
   * Tries to reserve these keys too.
   *
   * @param then run on any thread, perhaps at once, whether or not they are reserved
   */
  void add(List<Key> keys, Runnable then);

  /** Ends it before its time. Idempotent. */
  void release();
}
