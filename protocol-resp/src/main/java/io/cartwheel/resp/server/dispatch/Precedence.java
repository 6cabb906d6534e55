package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.resp.command.CommandSpec.Order;
import java.util.List;
import java.util.Set;

/** What a command on keys waits for, besides its connection's earlier commands on those keys. */
enum Precedence {
  /** Nothing. */
  NONE,
  /**
   * It may tell another client that work is ready, or that a lock is free. So it waits for all
   * earlier writes, except for a run of the same command.
   */
  HANDOVER,
  /** It reads a transactional key. It waits for all earlier writes, and later ones wait for it. */
  ORDERED_READ,
  /**
   * It writes a transactional key. It waits for all earlier commands, and all later ones for it.
   */
  ORDERED_WRITE;

  private static final Set<String> HANDOVERS =
      Set.of(
          "lpush",
          "lpushx",
          "rpush",
          "rpushx",
          "lmove",
          "rpoplpush",
          "smove",
          "xadd",
          "zadd",
          "sadd",
          "del",
          "delex",
          "unlink",
          "txn");

  static Precedence of(PendingCall call, Coordinator cluster) {
    if (call.order() != Order.KEYS) {
      return NONE;
    } else if (cluster.consistencyOf(call.keys()).isTransactional()) {
      return call.isRead() ? ORDERED_READ : ORDERED_WRITE;
    }
    return !call.isRead() && handsOver(call) ? HANDOVER : NONE;
  }

  private static boolean handsOver(PendingCall call) {
    List<PendingCall> queued = call.queued();
    for (int i = 0; i < queued.size(); i++) {
      if (handsOver(queued.get(i))) {
        return true;
      }
    }
    return HANDOVERS.contains(call.name());
  }

  boolean isOrdered() {
    return this == ORDERED_READ || this == ORDERED_WRITE;
  }
}
