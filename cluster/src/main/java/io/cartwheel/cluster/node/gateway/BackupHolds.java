package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.coordinate.WriteHold;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.node.admin.SnapshotAdmin;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Share;
import io.cartwheel.cluster.shard.Sender;
import java.util.HashMap;
import java.util.Map;

/**
 * Holds a gateway's writes while a member's backup asks for that. The timer starts after the
 * member's, so the hold lasts at least as long. On the control loop.
 */
final class BackupHolds {
  private static final int POLL_MILLIS = 1;

  private record Hold(NodeName member, long id) {}

  private final EventLoop loop;
  private final WriteHold writes;
  private final Sender sender;

  /** The timers that end the holds. Looked up only, never iterated over. */
  private final Map<Hold, EventLoop.Timer> holds = new HashMap<>();

  BackupHolds(EventLoop loop, WriteHold writes, Sender sender) {
    this.loop = loop;
    this.writes = writes;
    this.sender = sender;
  }

  void onMessage(NodeName from, Control.OfBackup message) {
    if (message instanceof Control.HoldWrites asked) {
      onAsked(new Hold(from, asked.hold()), asked.millis());
    }
  }

  private void onAsked(Hold hold, int millis) {
    if (millis == 0) {
      end(hold);
    } else if (!holds.containsKey(hold)) {
      writes.hold();
      holds.put(
          hold, loop.schedule(Math.min(millis, SnapshotAdmin.MAX_HOLD_MILLIS), () -> end(hold)));
      confirmWhenDrained(hold);
    } else if (writes.isDrained()) {
      confirmWhenDrained(hold);
    }
  }

  private void confirmWhenDrained(Hold hold) {
    if (holds.containsKey(hold) && writes.isDrained()) {
      // The member repeats a request whose answer is lost.
      var _ = sender.send(Share.CONTROL, hold.member, new Control.WritesHeld(hold.id));
    } else if (holds.containsKey(hold)) {
      loop.schedule(POLL_MILLIS, () -> confirmWhenDrained(hold));
    }
  }

  private void end(Hold hold) {
    EventLoop.Timer timer = holds.remove(hold);
    if (timer != null) {
      timer.cancel();
      writes.release();
    }
  }
}
