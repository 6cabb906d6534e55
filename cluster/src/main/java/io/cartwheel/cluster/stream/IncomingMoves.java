package io.cartwheel.cluster.stream;

import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.StreamMessages.TakePartition;
import io.cartwheel.cluster.message.StreamMessages.Taken;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.Shard;
import java.util.Map;
import java.util.TreeMap;

/**
 * Fetches the partitions that givers tell this shard to take. On the shard's loop only.
 *
 * <p>A cursor counts for one {@linkplain TakePartition#move move}, and so lives in memory. Between
 * two moves the giver takes writes without keeping hints for the taker. So the next move has to
 * look at the partition's first rows again, and their fingerprints keep them from being sent.
 */
final class IncomingMoves {
  /** A giver that has not asked again for this long has given up. */
  private static final long ABANDONED_NANOS = 10_000_000_000L;

  private final StreamPorts ports;
  private final Shard shard;
  private final StreamQueue queue;
  private final Refills refills;
  private final Map<Integer, Move> moves = new TreeMap<>();

  IncomingMoves(StreamPorts ports, StreamQueue queue, Refills refills) {
    this.ports = ports;
    this.shard = ports.shard();
    this.queue = queue;
    this.refills = refills;
  }

  void onTake(NodeName giver, TakePartition asked) {
    Message refusal = shard.ring().refusal(giver, asked);
    if (refusal == null
        && !(shard.ring().owners(asked.partition()).isSelfKeeper()
            && ports.hints().table().isLoaded())) {
      refusal = new Message.NotServing(asked.id(), asked.partition());
    }
    if (refusal != null) {
      shard.send(giver, refusal);
      return;
    }
    StreamSource source = new StreamSource(giver, asked.partition(), asked.epoch(), true);
    Move move = moves.get(asked.partition());
    if (move == null || move.number != asked.move() || !move.source.equals(source)) {
      move = new Move(source, asked.move());
      moves.put(asked.partition(), move);
    }
    move.onAsked(asked.id());
  }

  /** A fetched partition may wait for the rest of its group, and is not left to fetch meanwhile. */
  void forgetAbandoned() {
    moves
        .values()
        .removeIf(move ->
            move.cursor.isAtEnd()
                ? shard.ring().epochOf(move.source.partition()) != move.source.epoch()
                : shard.nanos() - move.askedNanos > ABANDONED_NANOS);
  }

  /** How much of a partition that this node is to get has yet to be fetched, from 0 to 1. */
  double shareToFetch(int partition) {
    Move move = moves.get(partition);
    return move == null ? 1 : move.cursor.shareLeft();
  }

  private final class Move implements PageStream.Caller {
    final StreamSource source;
    final long number;
    final Cursor cursor;
    long askedNanos;
    private long lastCall;
    private boolean isBusy;
    private boolean wasGiverEmpty;

    Move(StreamSource source, long number) {
      this.source = source;
      this.number = number;
      this.cursor = new Cursor(source.partition(), shard.ring().requireTable().partitions());
    }

    void onAsked(long call) {
      lastCall = call;
      askedNanos = shard.nanos();
      if (!isBusy) {
        isBusy = true;
        queue.add(source, cursor, this);
      }
    }

    @Override
    public boolean isWaiting() {
      return equals(moves.get(source.partition()));
    }

    @Override
    public void onEmptySource() {
      wasGiverEmpty = true;
    }

    /** After a failure, the giver's next question starts another stream. */
    @Override
    public void onEnded(PageStream.End end) {
      isBusy = end == PageStream.End.COMPLETE;
      if (isBusy) {
        ports.rows().whenOnDisk(this::onDisk);
      }
    }

    private void onDisk() {
      isBusy = false;
      if (isWaiting() && shard.ring().epochOf(source.partition()) == source.epoch()) {
        if (shard.ring().owners(source.partition()).ownPlace() < 0) {
          refills.onGiven(source.partition(), wasGiverEmpty);
        }
        shard.send(source.node(), new Taken(lastCall));
      }
    }
  }
}
