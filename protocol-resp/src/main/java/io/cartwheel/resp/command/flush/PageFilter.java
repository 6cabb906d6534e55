package io.cartwheel.resp.command.flush;

import io.cartwheel.cluster.inspect.FlushesView.Cutoff;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.DeleteUpdate;
import io.cartwheel.resp.command.update.FlushUpdate;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Chooses the keys of one page that a flush deletes: all that no client has written since its
 * cutoff. A time beyond the present is not of such a write, but is left from a wrong clock. For one
 * thread at a time.
 */
@NullMarked
final class PageFilter implements Predicate<Reading> {
  private final Cutoff cutoff;
  private long futureTime = Long.MAX_VALUE;

  PageFilter(Cutoff cutoff) {
    this.cutoff = cutoff;
  }

  @Override
  public boolean test(Reading key) {
    long time = FlushUpdate.writeTimeOf(key);
    if (time <= cutoff.time()) {
      return true;
    }
    boolean isFuture = time > cutoff.present().getAsLong();
    futureTime = isFuture ? Math.min(futureTime, time) : futureTime;
    return isFuture;
  }

  /** Deletes a chosen key, unless it has been written since the page was read. */
  CommandUpdate deletion() {
    return cutoff.isKnownToOwners() ? new FlushUpdate(cutoff.time(), futureTime) : DeleteUpdate.ALL;
  }
}
