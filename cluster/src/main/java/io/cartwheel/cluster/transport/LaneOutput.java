package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.transport.frame.PeerChannel;
import io.cartwheel.cluster.transport.frame.TransportMetrics;
import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.netty.channel.Channel;
import java.util.Arrays;

/**
 * What leaves on a {@link Lane}. Messages that are sent in one turn leave with one flush, or with a
 * few if there are many. On the lane's loop, except for {@link #send}.
 */
final class LaneOutput {
  /** A sender may encode its next message into an array of up to this size. */
  static final int MAX_REUSED_BYTES = 1 << 20;

  /**
   * So many bytes do not wait for the end of the turn, unless they are one long message: the peer
   * can begin with them while this node goes on.
   */
  private static final int EARLY_BYTES = 6 * 1024;

  private final PeerChannel channel;
  private final NettyEventLoop loop;
  private final TransportMetrics metrics;
  private final Outbox outbox;

  private boolean open;
  private boolean dirty;

  /** How many messages have been queued since the last flush. */
  private int unflushed;

  private long unflushedBytes;
  private boolean pumping;

  LaneOutput(PeerChannel channel, TransportMetrics metrics, Outbox outbox) {
    this.channel = channel;
    this.loop = channel.loop();
    this.metrics = metrics;
    this.outbox = outbox;
  }

  /** Messages may leave from now on. */
  void open() {
    open = true;
    pump();
  }

  /** Drops what waits; nothing leaves any more. */
  void close() {
    open = false;
    outbox.close();
  }

  /** As {@link Outbox#onTaken}. */
  void onTaken(int stream) {
    outbox.onTaken(stream);
    pump();
  }

  /** As {@link Outbox#onAgain}. */
  void onAgain(int stream) {
    outbox.onAgain(stream);
    pump();
  }

  /**
   * Queues an encoded message. An array of more than {@link #MAX_REUSED_BYTES} must not be changed
   * afterwards.
   *
   * @param from the loop that the caller runs on
   * @param isKept whether the message, if long, is kept until the peer has room for it
   * @param isReply a reply leaves at the end of the turn, with those that its commit releases
   * @return false if the queue is full
   */
  boolean send(NettyEventLoop from, byte[] bytes, int size, boolean isKept, boolean isReply) {
    if (!(from == loop ? outbox.reserveHere(size) : outbox.reserve(size))) {
      metrics.queueRefused();
      return false;
    }
    if (from == loop) {
      add(size > Frames.CHUNK_BYTES ? toKeep(bytes, size) : bytes, size, isKept, isReply);
    } else {
      byte[] kept = toKeep(bytes, size);
      loop.execute(() -> add(kept, size, isKept, isReply));
    }
    return true;
  }

  /** Takes a large array over, unless it is much longer than the size that the budget counts. */
  private static byte[] toKeep(byte[] bytes, int size) {
    return bytes.length > MAX_REUSED_BYTES && bytes.length - size <= size / 16
        ? bytes
        : Arrays.copyOf(bytes, size);
  }

  private void add(byte[] bytes, int size, boolean isKept, boolean isReply) {
    outbox.add(bytes, size, isKept);
    unflushedBytes += size <= Frames.CHUNK_BYTES ? size : 0;
    unflushed++;
    if (unflushedBytes >= EARLY_BYTES) {
      leave();
    }
    if (!dirty) {
      dirty = true;
      loop.atTurnEnd(isReply ? Phase.FLUSH : phaseOfFlush(), this::flush);
    }
  }

  /** The earliest suitable phase that is still to come in this turn. */
  private Phase phaseOfFlush() {
    Phase running = loop.running();
    boolean isSendToCome =
        running == null || running.compareTo(Phase.SEND) < 0 || running == Phase.FLUSH;
    return isSendToCome ? Phase.SEND : Phase.FLUSH;
  }

  private void flush() {
    dirty = false;
    leave();
    outbox.settle();
  }

  private void leave() {

    metrics.messagesSent(unflushed);
    unflushed = 0;
    unflushedBytes = 0;
    pump();
  }

  /**
   * Writes as much as the socket takes now; the rest waits here, where short messages can overtake
   * long ones.
   */
  void pump() {
    if (!open || pumping) {
      return;
    }
    pumping = true;
    Channel netty = channel.channel();
    boolean more = true;
    while (more && netty.isWritable()) {
      more = false;
      while (netty.isWritable()) {
        Outbox.Piece piece = outbox.poll();
        if (piece == null) {
          break;
        }
        metrics.sent(piece.buffer().readableBytes());
        netty.write(piece.buffer()).addListener(done -> outbox.onLeft(piece.budget()));
        more = true;
      }
      if (more) {
        netty.flush();
      }
    }
    pumping = false;
  }
}
