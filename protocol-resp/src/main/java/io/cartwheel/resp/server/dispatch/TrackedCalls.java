package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.push.Tracker;
import java.util.List;

/**
 * What CLIENT TRACKING adds to the commands of a connection that has turned it on. On the session's
 * loop.
 */
final class TrackedCalls {
  private TrackedCalls() {}

  /**
   * A command has been read, and is no queued part of a transaction.
   *
   * @return whether what it reads is tracked
   */
  static boolean onArrived(Call call) {
    Tracker tracker = call.client().tracker();
    boolean isTracked = tracker.tracksNext();
    // CLIENT CACHING holds for a whole transaction.
    if (!call.name().startsWith("client|") && !call.name().equals("multi")) {
      tracker.opted(false);
    }
    return isTracked;
  }

  /** A command has been refused; it uses up CLIENT CACHING all the same. */
  static void onRefused(Client client) {
    client.tracker().opted(false);
  }

  /**
   * Has the keys tracked that a command is about to read.
   *
   * @param done run on the session's loop when it may
   */
  static void track(Client client, List<Key> keys, Runnable done) {
    Fanout.run(
        keys.size(),
        Plan.Each.AT_ONCE,
        (i, end) -> client.tracker().track(keys.get(i), end),
        () -> client.run(done));
  }

  /** The same plan, whose writes are known as this connection's. From any thread. */
  static Plan signed(Plan plan, Tracker tracker) {
    return plan.mapWrites(write -> write.with(new NoLoopUpdate(write.update(), tracker)));
  }
}
