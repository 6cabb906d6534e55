package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages.TakePartition;
import io.cartwheel.cluster.message.StreamMessages.Taken;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.ArrayDeque;

/**
 * Tells the taker to fetch a partition in pages, until it answers that it has all of them. To be
 * begun once each change of the partition gets a hint, so that no row slips between page and hint.
 */
final class StreamTransfer implements Transfer {
  /** Covers a lost message, and restarts a stream that has failed. The pauses double. */
  private static final long FIRST_REPEAT_NANOS = 1_000_000_000;

  /** Well before the taker takes the move for abandoned. */
  private static final long MAX_REPEAT_NANOS = 4_000_000_000L;

  /** A taker refuses until it has heard of the step, which takes a moment. */
  private static final long REFUSED_NANOS = 20_000_000;

  /** An answer may still be on its way when the question is repeated. */
  private static final int MAX_CALLS = 16;

  private final Shard shard;
  private final int partition;
  private final NodeName taker;
  private final long move;

  private final ArrayDeque<Long> calls = new ArrayDeque<>();

  private long repeatNanos = FIRST_REPEAT_NANOS;
  private long dueNanos;
  private boolean isTaken;

  /**
   * @param move as {@link TakePartition#move}
   */
  StreamTransfer(Shard shard, int partition, NodeName taker, long move) {
    this.shard = shard;
    this.partition = partition;
    this.taker = taker;
    this.move = move;
    this.dueNanos = shard.nanos();
    // Owners that only change places have nothing to give each other in most keyspaces.
    this.isTaken =
        shard.ring().keyspaces().all().stream()
            .noneMatch(keyspace -> shard.ring().owners(partition, keyspace.n()).isToGet(taker));
  }

  @Override
  public boolean step() {
    if (!isTaken && shard.nanos() - dueNanos >= 0) {
      dueNanos = shard.nanos() + repeatNanos;
      repeatNanos = Math.min(MAX_REPEAT_NANOS, 2 * repeatNanos);
      if (calls.size() == MAX_CALLS) {
        shard.calls().close(calls.remove());
      }
      long epoch = shard.ring().epochOf(partition);
      calls.add(
          shard
              .calls()
              .ask(taker, id -> new TakePartition(id, partition, epoch, move), this::onReply));
    }
    return isTaken;
  }

  private void onReply(NodeName from, Message.Reply reply) {
    if (reply instanceof Taken) {
      isTaken = true;
      end();
    } else {
      dueNanos = shard.nanos() + REFUSED_NANOS;
      repeatNanos = FIRST_REPEAT_NANOS;
    }
  }

  @Override
  public void end() {
    calls.forEach(shard.calls()::close);
    calls.clear();
  }
}
