package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CompoundHandler;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Plans;
import io.cartwheel.resp.command.update.NoLoopUpdate;
import io.cartwheel.resp.push.Tracker;

/**
 * Which of a connection's writes go untold with NOLOOP. That is safe only if its later reads find
 * the write. Where their quorums need not overlap, the invalidation is the only thing that removes
 * an old value from the cache. On the session's loop.
 */
final class NoLoop {
  private NoLoop() {}

  /** For a command that is about to run. */
  static Plan applyTo(Plan plan, Call command, CommandSpec spec, Tracker tracker) {
    if (!spec.isWrite() || spec.handler() instanceof CompoundHandler) {
      int r = plan instanceof Plan.Read read ? read.r() : 0;
      if (command.keys().stream().anyMatch(key -> !overlap(command, key, r, 0))) {
        tracker.onOwnWritesInDoubt();
      }
    }
    return spec.has("readonly")
        ? plan
        : Plans.mapWrites(
            plan,
            write ->
                write.w() == 0 || overlap(command, write.keys().get(0), 0, write.w())
                    ? write.with(new NoLoopUpdate(write.update(), tracker))
                    : write);
  }

  /** A quorum of 0 stands for that of the key's keyspace. */
  private static boolean overlap(Call command, Key key, int r, int w) {
    Keyspace keyspace = command.keyspaceOf(key);
    return (r == 0 ? keyspace.r() : r) + (w == 0 ? keyspace.w() : w) > keyspace.n();
  }
}
