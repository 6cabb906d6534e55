package io.cartwheel.resp.server.io;

import io.cartwheel.cluster.environment.EventLoop.Phase;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.resp.metrics.FrontMetrics;
import io.cartwheel.resp.protocol.EncodedBulks;
import io.cartwheel.resp.protocol.PackedBulks;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.ReplySink;
import io.cartwheel.resp.protocol.RespEncoder;
import io.cartwheel.resp.push.Broadcast;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replies on their way to one client: gathered during a turn, and flushed once at its end. Of
 * what the socket does not take at once, a little is kept where the system reads it, and the rest
 * as it is: a large value is not copied before it leaves. On its loop, except for {@link
 * #waitingBytes}.
 */
public final class SessionOutput {
  /** A longer bulk string is sent as it is, and not copied in with the other replies. */
  private static final int OWN_PIECE_BYTES = 16 * 1024;

  /** How much is given to the socket's queue at a time. */
  private static final int CHUNK_BYTES = 64 * 1024;

  /**
   * The queue holds a copy of shared payloads for each subscriber: only this, if memory is short.
   */
  private static final int SHORT_QUEUE_BYTES = 8 * 1024;

  /** What it takes to refer to a shared payload. */
  private static final int REFERENCE_BYTES = 48;

  /** So much does not wait for more: it is worth a packet of its own. */
  private static final int ENOUGH_BYTES = 8 * 1024;

  /**
   * How long replies may wait for others that can leave with them: other loops and nodes usually
   * answer sooner.
   */
  private static final long HOLD_NANOS = 2_000_000;

  /** How much memory an idle connection keeps. */
  private static final int KEPT_BYTES = 1024;

  /** Several round trips, after which the client has seen the end of the output. */
  private static final long LINGER_MILLIS = 200;

  private final Channel channel;
  private final SessionScheduler scheduler;
  private final FrontMetrics metrics;
  private final Runnable onSent;
  private final ReplySink sink = new ReplySink();
  private final Runnable flush = this::flush;
  private final Runnable flushHeld = this::flushHeld;

  /** What comes before {@link #sink} and after what is in the socket's queue. */
  private final ArrayDeque<byte[]> pieces = new ArrayDeque<>();

  /** The messages whose payloads are among the pieces, in the same order. */
  private final ArrayDeque<Broadcast> shared = new ArrayDeque<>(0);

  private long sharedBytes;

  /** How much of the first piece has gone. */
  private int firstFrom;

  private long pieceBytes;
  private long queueBytes;
  private long sentBytes;
  private boolean flushComes;
  private boolean closeComes;
  private boolean lingers;
  private boolean hasEnded;

  /** Whether replies are under way that can soon leave together with what is here. */
  private boolean moreToCome;

  /** Whether what is here leaves in a moment, though no more may have come by then. */
  private boolean isHeld;

  private long heldSinceNanos;

  /** Whether {@link #flushHeld} will be called. */
  private boolean isWatched;

  /**
   * @param onSent called on the loop whenever bytes have left, or {@link #ownBytes} has changed in
   *     a flush
   */
  public SessionOutput(
      Channel channel, SessionScheduler scheduler, FrontMetrics metrics, Runnable onSent) {
    this.channel = channel;
    this.scheduler = scheduler;
    this.metrics = metrics;
    this.onSent = onSent;
  }

  /** What the client has not taken yet. */
  public long waitingBytes() {
    return queueBytes + pieceBytes + sink.size();
  }

  /** The part of that which is in shared payloads. */
  public long sharedBytes() {
    return sharedBytes;
  }

  /** The memory that it takes for this client alone. */
  public long ownBytes() {
    return waitingBytes() - sharedBytes + (long) REFERENCE_BYTES * shared.size();
  }

  /** Whether there are bytes that the socket does not take. */
  public boolean isStuck() {
    return queueBytes > 0;
  }

  /** As {@link SendProgress#probeIdleMillis}. */
  long probeIdleMillis() {
    return SendProgress.probeIdleMillis(channel);
  }

  /** How many bytes have ever left, exactly. */
  public long sentBytes() {
    ChannelOutboundBuffer queue = channel.unsafe().outboundBuffer();
    return sentBytes + (queue == null ? 0 : queue.currentProgress());
  }

  /** About how many bytes a reply takes. */
  public static long sizeOf(Reply reply) {
    if (reply instanceof Reply.Bulk bulk) {
      return bulk.bytes().length + 16L;
    }
    if (reply instanceof Reply.Array array) {
      return sizeOf(array.items());
    }
    if (reply instanceof Reply.Map map) {
      return sizeOf(map.keysAndValues());
    }
    if (reply instanceof Reply.Set set) {
      return sizeOf(set.items());
    }
    return reply instanceof Reply.Encoded encoded ? encoded.resp2().length : 64;
  }

  private static long sizeOf(List<Reply> items) {
    if (items instanceof PackedBulks packed) {
      return 16L + packed.sizeBytes();
    } else if (items instanceof EncodedBulks encoded) {
      return 16 + encoded.encodedBytes();
    }
    long size = 16;
    for (Reply item : items) {
      size += sizeOf(item);
    }
    return size;
  }

  public void write(Reply reply, int version) {
    write(reply, version, null);
  }

  /**
   * @param message whose payload is in the reply; null for none
   */
  public void write(Reply reply, int version, @Nullable Broadcast message) {
    encode(reply, version, message);
    flushLater();
  }

  /** Writes the head of an array, set or map like this one, whose items follow. */
  void beginLike(Reply kind, long count, int version) {
    RespEncoder.beginLike(kind, count, version, sink);
    flushLater();
  }

  /**
   * Says whether commands have begun whose replies come next. A client that has sent several at
   * once reads the replies together, and every packet costs both sides more than most commands.
   */
  public void onMoreToCome(boolean more) {
    moreToCome = more;
  }

  private void flushLater() {
    if (!flushComes) {
      flushComes = true;
      scheduler.loop.atTurnEnd(Phase.FLUSH, flush);
    }
  }

  private void addBulk(byte[] bytes) {
    RespEncoder.beginBulk(bytes.length, sink);
    cutSink();
    add(bytes);
    RespEncoder.endBulk(sink);
  }

  private void encode(Reply reply, int version, @Nullable Broadcast message) {
    if (message != null && reply instanceof Reply.Bulk bulk && message.shares(bulk.bytes())) {
      message.retain();
      shared.add(message);
      sharedBytes += bulk.bytes().length;
      addBulk(bulk.bytes());
    } else if (reply instanceof Reply.Bulk bulk && bulk.bytes().length > OWN_PIECE_BYTES) {
      addBulk(bulk.bytes());
    } else if (reply instanceof Reply.Array array && array.items() instanceof EncodedBulks bulks) {
      RespEncoder.beginArray(bulks.size(), sink);
      cutSink();
      bulks.forEachPage(this::add);
    } else if (reply instanceof Reply.Array array && !(array.items() instanceof PackedBulks)) {
      RespEncoder.beginArray(array.items().size(), sink);
      for (Reply item : array.items()) {
        encode(item, version, message);
      }
    } else if (reply instanceof Reply.Push push) {
      RespEncoder.beginPush(push.items().size(), version, sink);
      push.items().forEach(item -> encode(item, version, message));
    } else {
      RespEncoder.write(reply, version, sink);
    }
  }

  /** Closes the connection when all that was written has left. */
  public void closeWhenSent() {
    if (!closeComes) {
      closeComes = true;
      scheduler.loop.atTurnEnd(Phase.FLUSH, flush);
    }
  }

  /**
   * Has the close end only the output at first, and discard the input for a moment. Closing a
   * socket with unread bytes resets the connection, which can cost the client its last replies.
   */
  public void lingerAtClose() {
    lingers = true;
  }

  private void cutSink() {
    if (sink.size() > 0) {
      add(sink.toByteArray());
      sink.clear(KEPT_BYTES);
    }
  }

  private void add(byte[] piece) {
    pieces.add(piece);
    pieceBytes += piece.length;
  }

  private void flushHeld() {
    isWatched = false;
    if (isHeld) {
      flush();
    }
  }

  /** Whether what is here waits a little longer for more; if so, it is looked at again. */
  private boolean holds() {
    if (!moreToCome || closeComes || waitingBytes() >= ENOUGH_BYTES) {
      return false;
    }
    long nowNanos = scheduler.time.nanos();
    heldSinceNanos = isHeld ? heldSinceNanos : nowNanos;
    if (nowNanos - heldSinceNanos >= HOLD_NANOS) {
      return false;
    }
    if (!isWatched) {
      isWatched = true;
      scheduler.sendSoon(flushHeld);
    }
    return true;
  }

  private void flush() {
    flushComes = false;
    isHeld = holds();
    if (isHeld) {
      return;
    }
    if (pieces.isEmpty()
        && !maxQueueBytes().isReachedBy(queueBytes)
        && sink.size() <= CHUNK_BYTES) {
      if (sink.size() > 0) {
        ByteBuf chunk = channel.alloc().ioBuffer(sink.size());
        chunk.writeBytes(sink.array(), 0, sink.size());
        sink.clear(KEPT_BYTES);
        send(chunk);
      }
    } else {
      cutSink();
      sendPieces();
    }
    channel.flush();
    closeIfSent();
    if (!shared.isEmpty()) {
      // What the socket has not taken is now a copy, which counts.
      onSent.run();
    }
  }

  private Threshold maxQueueBytes() {
    return scheduler.thresholds.get(SessionThreshold.QUEUE_BYTES);
  }

  private void sendPieces() {
    boolean isShort =
        !shared.isEmpty() && scheduler.budget.takenBytes() > scheduler.budget.maxBytes() / 4;
    int maxBytes = isShort ? SHORT_QUEUE_BYTES : maxQueueBytes().value();
    while (queueBytes < maxBytes && !pieces.isEmpty()) {
      int size = (int) Math.min(Math.min(CHUNK_BYTES, maxBytes), pieceBytes);
      ByteBuf chunk = channel.alloc().ioBuffer(size);
      while (chunk.readableBytes() < size) {
        byte[] first = pieces.peek();
        int length = Math.min(first.length - firstFrom, size - chunk.readableBytes());
        chunk.writeBytes(first, firstFrom, length);
        firstFrom += length;
        boolean isShared = !shared.isEmpty() && shared.element().shares(first);
        sharedBytes -= isShared ? length : 0;
        if (firstFrom == first.length) {
          pieces.poll();
          firstFrom = 0;
          if (isShared) {
            shared.remove().release();
          }
        }
      }
      pieceBytes -= size;
      send(chunk);
    }
  }

  private void send(ByteBuf chunk) {
    int size = chunk.readableBytes();
    queueBytes += size;
    metrics.outputBytes.inc(size);
    metrics.writes.inc();
    channel.write(chunk).addListener((ChannelFuture done) -> onSent(done.isSuccess(), size));
  }

  private void onSent(boolean success, int size) {
    queueBytes -= size;
    sentBytes += success ? size : 0;
    if (!success) {
      // Otherwise the session would go on answering nobody.
      pieces.clear();
      shared.forEach(Broadcast::release);
      shared.clear();
      sharedBytes = 0;
      firstFrom = 0;
      pieceBytes = 0;
      var _ = channel.close();
    } else if (!pieces.isEmpty()) {
      sendPieces();
      channel.flush();
    } else {
      closeIfSent();
    }
    onSent.run();
  }

  private void closeIfSent() {
    if (closeComes && waitingBytes() == 0 && !hasEnded) {
      hasEnded = true;
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> close());
    }
  }

  private void close() {
    if (lingers && channel instanceof DuplexChannel socket && !socket.isInputShutdown()) {
      channel.config().setAutoRead(true);
      scheduler.loop.schedule(LINGER_MILLIS, channel::close);
      SslHandler tls = channel.pipeline().get(SslHandler.class);
      var _ = tls == null ? socket.shutdownOutput() : tls.closeOutbound();
    } else {
      var _ = channel.close();
    }
  }
}
