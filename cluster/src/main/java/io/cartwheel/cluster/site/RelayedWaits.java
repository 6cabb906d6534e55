package io.cartwheel.cluster.site;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.SiteMessages.AwaitSites;
import io.cartwheel.cluster.message.SiteMessages.SitesReached;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The barriers that a member runs for {@link GatewaySiteWait}s. A barrier outlasts its polls,
 * because a site that lags by more than a poll would never pass a new one. It is dropped soon after
 * the last poll. On the first shard's loop.
 */
@NullMarked
final class RelayedWaits {
  private static final long IDLE_MILLIS = 3L * GatewaySiteWait.POLL_MILLIS;

  /** Longer than any client waits. */
  private static final long MAX_MILLIS = TimeUnit.DAYS.toMillis(1);

  private record Id(NodeName gateway, long waitId) {}

  private final Shard shard;
  private final SiteBarriers barriers;

  /** Never iterated over. */
  private final Map<Id, Wait> waits = new HashMap<>();

  RelayedWaits(Shard shard, SiteBarriers barriers) {
    this.shard = shard;
    this.barriers = barriers;
  }

  void onPoll(NodeName from, AwaitSites asked) {
    Id id = new Id(from, asked.waitId());
    Wait wait = waits.get(id);
    if (wait == null) {
      wait = new Wait(id, asked.sites());
      waits.put(id, wait);
      barriers.await(wait::onProgress, MAX_MILLIS, reached -> {});
    }
    wait.onPoll(asked);
  }

  private final class Wait {
    private final Id id;
    private final int sites;
    private int reached;
    private boolean isDropped;

    /** The call that awaits an answer; 0 between two polls. */
    private long call;

    /** Ends the poll, or between two polls the wait. */
    private EventLoop.Timer timer = () -> {};

    Wait(Id id, int sites) {
      this.id = id;
      this.sites = sites;
    }

    void onPoll(AwaitSites asked) {
      call = asked.id();
      if (reached >= sites) {
        answer();
      } else {
        setTimer(Math.min(asked.pollMillis(), GatewaySiteWait.POLL_MILLIS), this::answer);
      }
    }

    /** Returns whether the barrier may end. */
    boolean onProgress(List<Site> passed) {
      reached = passed.size();
      if (reached >= sites && call != 0) {
        answer();
      }
      return reached >= sites || isDropped;
    }

    private void answer() {
      shard.send(id.gateway, new SitesReached(call, reached));
      call = 0;
      setTimer(reached >= sites ? 1 : IDLE_MILLIS, this::drop);
    }

    private void drop() {
      isDropped = true;
      waits.remove(id);
    }

    private void setTimer(long millis, Runnable task) {
      timer.cancel();
      timer = shard.loop().schedule(millis, task);
    }
  }
}
