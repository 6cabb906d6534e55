package io.cartwheel.cluster.site;

import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.HybridClock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Records how far this node's reapers want to purge, and at one node of the site, raises its {@link
 * PurgeHorizon} to what any site wants. The horizon rises only on demand, so that a recent snapshot
 * of the site stays usable. On the first shard's loop.
 */
@NullMarked
final class HorizonWriter {
  private static final String WANTED = "sites/horizon/wanted";

  /** A snapshot looks older than it is by at most this. Each step is a write at all nodes. */
  private static final long RECEIVED_STEP_MILLIS = 30_000;

  /** A request and its answer take up to three writes, which have to fit into a reaper's wait. */
  private static final int WRITES_PER_ROW_AGE = 2;

  private final Shard shard;
  private final SiteView view;
  private final SystemDatabase system;
  private final long pauseMillis;
  private boolean isBusy;

  /** The latest received time that a majority of the members is known to have stored. */
  private long durableTime;

  HorizonWriter(ShardPorts first, SiteView view, SystemDatabase system) {
    this.shard = first.shard();
    this.view = view;
    this.system = system;
    this.pauseMillis = first.maxRowAgeMillis() / WRITES_PER_ROW_AGE;
  }

  /**
   * @param speaksForSite whether this node is the one that keeps the site's entries
   */
  void advance(boolean speaksForSite) {
    if (isBusy || dueChanges(speaksForSite).isEmpty()) {
      return;
    }
    isBusy = true;
    long[] writtenTime = {0};
    system.write(
        contents -> {
          writtenTime[0] = (speaksForSite && isDue() ? next() : own()).receivedTime();
          return dueChanges(speaksForSite);
        },
        result -> {
          durableTime = result.failure() == null ? writtenTime[0] : durableTime;
          shard.loop().schedule(pauseMillis, () -> isBusy = false);
        });
  }

  private List<Change> dueChanges(boolean speaksForSite) {
    List<Change> changes = new ArrayList<>();
    if (view.hasPurgeHorizons()) {
      long wanted = view.wantedPurgeTime();
      if (wanted > storedWantedTime()) {
        changes.add(new Change.Put(WANTED, new ByteWriter().writeLong(wanted).toByteArray()));
      }
      if (speaksForSite && isDue()) {
        changes.add(next().toChange(view.directory().ownId()));
      }
    }
    return changes;
  }

  private boolean isDue() {
    PurgeHorizon own = own();
    long received = next().receivedTime();
    return Math.min(wantedTime(), received) > own.purgeableTime()
        || HybridClock.millisOf(received) - HybridClock.millisOf(own.receivedTime())
            >= RECEIVED_STEP_MILLIS;
  }

  private PurgeHorizon own() {
    return view.horizonOf(view.directory().ownId());
  }

  private PurgeHorizon next() {
    long received = view.isLinked() ? view.stableTime() : 0;
    return own().max(new PurgeHorizon(received, Math.min(wantedTime(), durableTime)));
  }

  private long wantedTime() {
    return Math.max(view.wantedPurgeTime(), storedWantedTime());
  }

  private long storedWantedTime() {
    SystemDatabase.Entry entry = system.contents().get(WANTED);
    return entry == null
        ? 0
        : entry.values().stream()
            .mapToLong(value -> new ByteReader(value).readLong())
            .max()
            .orElse(0);
  }
}
