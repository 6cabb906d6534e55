package io.cartwheel.cluster.replica;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Runs a shard's walks over ranges one at a time, because clients' uncached reads and syncs need
 * the same few I/O threads. The callers limit how many wait. On the shard's loop only.
 *
 * <p>Peers' walks go first, since a peer gives up on a request that takes too long.
 */
final class WalkQueue {
  /** After so many walks for peers, one of the shard's own runs, so those cannot starve. */
  private static final int PEER_WALKS_IN_A_ROW = 4;

  private final Consumer<Runnable> starter;
  private final Queue<Runnable> own = new ArrayDeque<>();
  private final Queue<Runnable> forPeers = new ArrayDeque<>();
  private boolean isWalking;
  private int overtaken;

  /**
   * @param starter begins a walk whose turn has come, at once or later
   */
  WalkQueue(Consumer<Runnable> starter) {
    this.starter = starter;
  }

  void addOwn(Runnable walk) {
    own.add(walk);
    startIfIdle();
  }

  void addForPeer(Runnable walk) {
    forPeers.add(walk);
    startIfIdle();
  }

  /** Each walk must call this once it has left its I/O thread. */
  void onWalked() {
    isWalking = false;
    startIfIdle();
  }

  private void startIfIdle() {
    if (isWalking || (own.isEmpty() && forPeers.isEmpty())) {
      return;
    }
    boolean isOwnTurn = forPeers.isEmpty() || overtaken == PEER_WALKS_IN_A_ROW;
    overtaken = isOwnTurn || own.isEmpty() ? 0 : overtaken + 1;
    isWalking = true;
    starter.accept((isOwnTurn ? own : forPeers).remove());
  }
}
