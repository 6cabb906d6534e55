package io.cartwheel.cluster.site;

import io.cartwheel.cluster.message.SiteMessages.AwaitSites;
import io.cartwheel.cluster.message.SiteMessages.SitesReached;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.Question;
import io.cartwheel.cluster.shard.Shard;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A gateway gets no watermarks, so a member runs the barrier for it ({@link RelayedWaits}). The
 * gateway polls that member, and turns to the next if a poll fails. The next one begins a later
 * barrier, which covers the same writes.
 */
@NullMarked
public record GatewaySiteWait(Shard shard, SiteView view) implements SiteWait {
  static final int POLL_MILLIS = 1_000;

  /** A member that answers so much later than it should is given up. */
  private static final int GRACE_MILLIS = 500;

  private static final int RETRY_MILLIS = 50;

  @Override
  public void await(int sites, long timeoutMillis, IntConsumer done) {
    shard.loop().execute(() -> new Wait(this, sites, timeoutMillis, done).poll());
  }

  private static final class Wait {
    private final Shard shard;
    private final SiteView view;
    private final CallGroup calls;
    private final int sites;
    private final long deadlineNanos;
    private final IntConsumer done;

    /** A hybrid time, so that a later process of this gateway cannot meet an earlier barrier. */
    private final long id;

    private @Nullable NodeName member;
    private int failures;
    private int reached;

    Wait(GatewaySiteWait at, int sites, long timeoutMillis, IntConsumer done) {
      this.shard = at.shard;
      this.view = at.view;
      this.calls = new CallGroup(shard);
      this.sites = sites;
      this.deadlineNanos = shard.nanos() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
      this.done = done;
      this.id = shard.hybrid().tick();
    }

    void poll() {
      long leftNanos = deadlineNanos - shard.nanos();
      if (reached >= sites || leftNanos <= 0 || view.directory().others().isEmpty()) {
        done.accept(reached);
        return;
      }
      NodeName to = member != null ? member : choose();
      if (to == null) {
        onFailed();
        return;
      }
      member = to;
      int millis = (int) Math.min(POLL_MILLIS, TimeUnit.NANOSECONDS.toMillis(leftNanos - 1) + 1);
      calls.ask(
          new Question<>(to, SitesReached.class, call -> new AwaitSites(call, id, sites, millis)),
          millis + GRACE_MILLIS,
          this::onReached,
          failure -> onFailed());
    }

    /** Waits are spread over the members. */
    private @Nullable NodeName choose() {
      List<NodeName> members = List.copyOf(shard.health().reachable());
      return members.isEmpty()
          ? null
          : members.get(Math.floorMod((long) Long.hashCode(id) + failures, members.size()));
    }

    private void onReached(SitesReached reply) {
      reached = Math.max(reached, reply.sites());
      poll();
    }

    private void onFailed() {
      member = null;
      failures++;
      calls.schedule(RETRY_MILLIS, this::poll);
    }
  }
}
