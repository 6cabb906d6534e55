package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Consistency;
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

  /**
   * @param level the highest among the command's keys
   * @param handsOver as {@link #isHandover}, for a write or any command that it has queued
   */
  static Precedence of(Consistency level, boolean isRead, boolean handsOver) {
    if (level.isTransactional()) {
      return isRead ? ORDERED_READ : ORDERED_WRITE;
    }
    return handsOver ? HANDOVER : NONE;
  }

  static boolean isHandover(String command) {
    return HANDOVERS.contains(command);
  }

  boolean isOrdered() {
    return this == ORDERED_READ || this == ORDERED_WRITE;
  }
}
