package io.cartwheel.resp.command.ring;

import io.cartwheel.cluster.antientropy.PeerSync;
import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/** RING SYNC and RING REPAIR: whether this node holds the same rows as its peers. */
final class SyncCommands {
  private SyncCommands() {}

  static Reply sync(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    call.services().ownership();
    RepairView repair = ring.repair();
    long nowMillis = repair.nowMillis();
    StringBuilder text = new StringBuilder();
    for (RepairView.OfPeer peer : repair.peers()) {
      PeerSync sync = peer.sync();
      new Line(text)
          .pair("peer", peer.name())
          .pair("state", state(sync))
          .pair(
              "ended-ms",
              sync.completedMillis() == 0
                  ? "never"
                  : Math.max(0, nowMillis - sync.completedMillis()))
          .pair("rows-taken", sync.rowsTaken())
          .pair("rows-given", sync.rowsGiven())
          .pair("failed", sync.failed())
          .end();
    }
    new Line(text).pair("partitions-not-current", repair.notCurrent()).end();
    return new Reply.Verbatim(text.toString());
  }

  static Plan repair(Call call) throws ReplyException {
    RingView ring = call.services().ring();
    if (call.argc() > 3) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    NodeName peer = call.argc() == 3 ? Members.named(ring, call.arg(2)) : null;
    if (ring.self().equals(peer)) {
      throw new ReplyException(
          Reply.err("this node has this name; RING REPAIR repairs it with all others"));
    }
    call.services().ownership();
    return new Plan.Task(done -> {
      if (!ring.repair().repair(peer, () -> done.accept(Reply.OK))) {
        done.accept(Members.UNKNOWN);
      }
    });
  }

  private static String state(PeerSync sync) {
    if (sync.running()) {
      return "running";
    }
    return sync.due() ? "waiting" : "idle";
  }
}
