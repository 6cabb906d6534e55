package io.cartwheel.cluster.transport.frame;

import io.cartwheel.cluster.transport.loop.NettyEventLoop;
import io.cartwheel.cluster.transport.tls.TlsContext;
import io.cartwheel.cluster.transport.tls.TlsErrors;
import io.cartwheel.cluster.transport.tls.TlsHandler;
import io.cartwheel.cluster.version.ByteReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection as frames: cuts the bytes into frames and hands them to the current conversation,
 * first the handshake, then the lane. Lives on the loop of its channel; {@link #close} may be
 * called from any thread.
 */
public final class PeerChannel extends ByteToMessageDecoder {
  private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

  private static final int LEAST_MESSAGES_BYTES = 4 * 1024;

  /** The most that is read of a refusal's reason. */
  private static final int MAX_REASON_BYTES = 1024;

  /**
   * Takes the frames. Called on the channel's loop; an exception that it throws breaks the loop.
   */
  public interface Conversation {
    void onFrame(int type, long hybridTime, byte[] body);

    /**
     * A message has come in a frame of the type {@link Frames#MESSAGE}.
     *
     * @param in reads it; the bytes are overwritten afterwards
     */
    default void onMessage(long hybridTime, ByteReader in) {
      onFrame(Frames.MESSAGE, hybridTime, in.readRaw(in.remaining()));
    }

    /** What arrived was not a frame; the channel is being closed. */
    void onGarbage(String what);

    /** The connection has ended; called once. */
    void onClosed();

    /** Bytes have arrived, perhaps not a whole frame yet. */
    default void onBytes() {}

    /** There is room to write again. */
    default void onWritable() {}

    /** A TLS handshake has begun where a frame was due: start TLS, or close. */
    default void onTlsHello(PeerChannel channel) {
      onGarbage("a TLS handshake");
      channel.close();
    }

    /** The TLS handshake is done; the peer's name has not been checked. */
    default void onEncrypted() {}

    /** TLS has failed; the channel is being closed. */
    void onTlsFailed(String reason);
  }

  private final Function<EventLoop, NettyEventLoop> loopOf;
  private final TransportMetrics metrics;
  private final PeerTls tls;

  /** Set before anything arrives, like the next two fields. */
  @SuppressWarnings("NullAway.Init")
  private Conversation conversation;

  @SuppressWarnings("NullAway.Init")
  private ChannelHandlerContext context;

  @SuppressWarnings("NullAway.Init")
  private NettyEventLoop loop;

  private int maxFrameBytes = Frames.MAX_HANDSHAKE_FRAME_BYTES;

  /** Where messages lie while they are read. */
  private byte[] messages = new byte[LEAST_MESSAGES_BYTES];

  private boolean paused;
  private boolean ended;
  private boolean closeTold;
  private volatile boolean settled;

  /**
   * @param loopOf finds the node's loop for one of Netty's
   */
  public PeerChannel(
      Function<EventLoop, NettyEventLoop> loopOf, TransportMetrics metrics, PeerTls tls) {
    this.tls = tls;
    this.loopOf = loopOf;
    this.metrics = metrics;
  }

  /** Sets who takes the frames from now on. */
  public void converse(Conversation next) {
    conversation = next;
  }

  /** The handshake is done: longer frames may come, and at any time. */
  public void settle() {
    settled = true;
    maxFrameBytes = Frames.MAX_FRAME_BYTES;
  }

  boolean isSettled() {
    return settled;
  }

  public NettyEventLoop loop() {
    return loop;
  }

  public Channel channel() {
    return context.channel();
  }

  public PeerTls tls() {
    return tls;
  }

  /** Sends {@link Frames#START_TLS}, unless it has been sent; further frames wait for TLS. */
  public void askForTls(long hybridTime) {
    if (tls.isPlain()) {
      send(Frames.START_TLS, hybridTime, new byte[0]);
      tls.onAsked(channel());
    }
  }

  /** Begins the TLS handshake. Whatever has arrived after the last frame belongs to it. */
  public void beginTls(TlsContext with) {
    ByteBuf early = internalBuffer().readBytes(actualReadableBytes());
    tls.begin(channel(), with, () -> loop.run(conversation::onEncrypted), this::onTlsFailed);
    context.pipeline().fireChannelRead(early);
  }

  private void onTlsFailed(String reason) {
    stopReading();
    loop.run(() -> conversation.onTlsFailed(reason));
  }

  /** Writes one frame and flushes it. */
  public void send(int type, long hybridTime, byte[] body) {
    ByteBuf frame = frame(type, hybridTime, body);
    metrics.sent(frame.readableBytes());
    if (!tls.holds(frame)) {
      context.writeAndFlush(frame);
    }
  }

  /** Tells the peer why it is refused, and closes. */
  public void refuse(long hybridTime, String reason) {
    byte[] text = reason.getBytes(StandardCharsets.UTF_8);
    byte[] body = text.length <= MAX_REASON_BYTES ? text : new byte[0];
    stopReading();
    context
        .writeAndFlush(frame(Frames.REFUSED, hybridTime, body))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /** Tells the peer that it will be dialled, and closes. */
  public void introduced(long hybridTime) {
    stopReading();
    context
        .writeAndFlush(frame(Frames.INTRODUCED, hybridTime, new byte[0]))
        .addListener(ChannelFutureListener.CLOSE);
  }

  /** The reason in a refusal's body, fit for a log. */
  public static String reasonOf(byte[] body) {
    String text =
        new String(body, 0, Math.min(body.length, MAX_REASON_BYTES), StandardCharsets.UTF_8);
    return printable(text);
  }

  /** Names and addresses in a text may be a stranger's, who must not forge lines of the log. */
  public static String printable(String text) {
    return text.replaceAll("\\p{Cntrl}", "?");
  }

  private ByteBuf frame(int type, long hybridTime, byte[] body) {
    ByteBuf frame =
        context
            .alloc()
            .directBuffer(Frames.LENGTH_BYTES + Frames.HEADER_BYTES + body.length)
            .writeInt(Frames.HEADER_BYTES + body.length);
    return frame.writeByte(type).writeLong(hybridTime).writeBytes(body);
  }

  public void close() {
    context.close();
  }

  /** Holds frames back from the conversation, and bytes in the socket. */
  public void pause() {
    paused = true;
    context.channel().config().setAutoRead(false);
  }

  /** Continues where {@link #pause} stopped. */
  public void resume() {
    paused = false;
    context.channel().config().setAutoRead(true);
    // The decoder looks at what it holds only when something comes.
    tls.passOn(channel(), Unpooled.EMPTY_BUFFER);
  }

  /** Moves the connection to another loop, and runs {@code then} there. */
  public void moveTo(NettyEventLoop home, Runnable then) {
    if (loop == home) {
      then.run();
      return;
    }
    pause();
    // With io_uring, Netty reports the deregistration before it has cleaned up. The next loop must
    // not start reading meanwhile, so the move goes on in a task of its own.
    EventLoop old = context.channel().eventLoop();
    context.channel().deregister().addListener(gone -> old.execute(() -> registerAt(home, then)));
  }

  private void registerAt(NettyEventLoop home, Runnable then) {
    Channel channel = context.channel();
    if (!channel.isOpen()) {
      onClosedInMove();
      return;
    }
    loop = home;
    home.netty()
        .register(channel)
        .addListener(there -> {
          if (!there.isSuccess()) {
            channel.close();
            onClosedInMove();
            return;
          }
          home.run(() -> {
            then.run();
            resume();
          });
        });
  }

  /** Netty does not tell of a close that comes while a channel leaves its loop. */
  private void onClosedInMove() {
    // Frees what the decoder holds, unless Netty has taken it out of the pipeline already.
    context.pipeline().fireChannelInactive();
    tellClosed();
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    context = ctx;
    if (ctx.channel().isRegistered()) {
      loop = loopOf.apply(ctx.channel().eventLoop());
    }
  }

  @Override
  public void channelRegistered(ChannelHandlerContext ctx) {
    loop = loopOf.apply(ctx.channel().eventLoop());
    ctx.fireChannelRegistered();
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
    int bytes = ((ByteBuf) message).readableBytes();
    if (bytes > 0) {
      metrics.received(bytes);
      conversation.onBytes();
    }
    super.channelRead(ctx, message);
  }

  /**
   * A decoder that has passed nothing on asks for more bytes even if reading is switched off. That
   * would undo a pause. And with io_uring the request would be cancelled by a move, yet count as
   * open on the next loop, so that the channel would never read again.
   */
  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
    if (paused) {
      discardSomeReadBytes();
    } else {
      super.channelReadComplete(ctx);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    while (!paused && !ended && in.readableBytes() >= Frames.LENGTH_BYTES) {
      if (in.getByte(in.readerIndex()) == TlsHandler.HANDSHAKE_RECORD && tls.isPlain()) {
        loop.run(() -> conversation.onTlsHello(this));
        ended = !tls.hasBegun();
        break;
      }
      int length = in.getInt(in.readerIndex());
      if (length < Frames.HEADER_BYTES || length > maxFrameBytes) {
        ended = true;
        loop.run(() ->
            conversation.onGarbage("a frame of " + Integer.toUnsignedString(length) + " bytes"));
        ctx.close();
        break;
      }
      if (in.readableBytes() < Frames.LENGTH_BYTES + length) {
        return;
      }
      in.skipBytes(Frames.LENGTH_BYTES);
      int type = in.readUnsignedByte();
      long hybridTime = in.readLong();
      int size = length - Frames.HEADER_BYTES;
      if (type == Frames.MESSAGE) {
        messages =
            messages.length < size ? new byte[Math.max(size, 2 * messages.length)] : messages;
        in.readBytes(messages, 0, size);
        loop.run(() -> readMessages(hybridTime, new ByteReader(messages, 0, size)));
      } else {
        byte[] body = new byte[size];
        in.readBytes(body);
        loop.run(() -> conversation.onFrame(type, hybridTime, body));
      }
    }
    if (ended) {
      in.skipBytes(in.readableBytes());
    }
  }

  private void readMessages(long hybridTime, ByteReader in) {
    do {
      int size = in.remaining() < Frames.LENGTH_BYTES ? -1 : in.readInt();
      if (size < 0 || size > in.remaining()) {
        ended = true;
        conversation.onGarbage("a message that is longer than its frame");
        context.close();
        return;
      }
      conversation.onMessage(hybridTime, in.part(size));
    } while (in.remaining() > 0);
  }

  /** Ignores whatever else arrives. */
  private void stopReading() {
    ended = true;
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    super.channelInactive(ctx);
    tellClosed();
  }

  private void tellClosed() {
    if (!closeTold) {
      closeTold = true;
      tls.onClosed();
      loop.run(conversation::onClosed);
    }
  }

  /** Nothing can follow TLS's closing alert, so the end of the socket is not waited for. */
  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
    if (event == SslCloseCompletionEvent.SUCCESS) {
      ctx.close();
    }
    super.userEventTriggered(ctx, event);
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      loop.run(conversation::onWritable);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof SSLException) {
      onTlsFailed(TlsErrors.describe(cause));
    }
    if (cause instanceof IOException) {
      LOG.debug("{}: {}", ctx.channel(), cause.toString());
      ctx.close();
      return;
    }
    ctx.close();
    loop.run(() -> {
      throw new IllegalStateException("in " + ctx.channel(), cause);
    });
  }
}
