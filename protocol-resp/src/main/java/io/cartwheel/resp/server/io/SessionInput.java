package io.cartwheel.resp.server.io;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.transport.tls.TlsHandler;
import io.cartwheel.resp.protocol.RespDecoder;
import io.cartwheel.resp.protocol.RespDecoder.Status;
import io.cartwheel.resp.protocol.RespLimits;
import io.cartwheel.resp.server.flow.ClientBudget;
import io.cartwheel.resp.server.flow.SessionBudget;
import io.cartwheel.resp.server.flow.SessionScheduler;
import io.cartwheel.resp.server.flow.SessionThreshold;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * What one client has sent, from the bytes of its socket to commands, which are parsed only when
 * they are wanted. A long word is not read before there is room for it. On its loop, except for the
 * numbers.
 */
public final class SessionInput implements ClientBudget.Taker {
  /**
   * Replaces {@link #enoughBytes} when memory is short; less than what is read of a new client at
   * once.
   */
  private static final int ENOUGH_BYTES_WHEN_SHORT = 1024;

  /** The most that Linux keeps for a socket that its process has closed, by default. */
  private static final int SEND_BUFFER_BYTES = 4 << 20;

  private final Channel channel;
  private final @Nullable TlsHandler tls;
  private final EventLoop loop;
  private final Threshold enoughBytes;
  private final RespDecoder decoder;
  private final SessionBudget budget;
  private final Runnable onCapacity;
  private final InputBuffer backlog = new InputBuffer();
  private boolean parsedAll = true;

  /** Whether it is to be told once there is room for a long word. */
  private boolean wordWaits;

  private boolean paused;
  private boolean ended;
  private long readBytes;

  /**
   * @param onCapacity called on the loop when there is room for what had to wait
   */
  public SessionInput(
      Channel channel,
      SessionScheduler scheduler,
      RespDecoder decoder,
      SessionBudget budget,
      Runnable onCapacity) {
    this.channel = channel;
    this.tls = channel.pipeline().get(TlsHandler.class);
    this.loop = scheduler.loop;
    this.enoughBytes = scheduler.thresholds.get(SessionThreshold.UNPARSED_BYTES);
    this.decoder = decoder;
    this.budget = budget;
    this.onCapacity = onCapacity;
  }

  /** Bytes have arrived. */
  public void add(ByteBuf bytes) {
    readBytes += bytes.readableBytes();
    if (backlog.isEmpty() && decoder.unparsedBytes() < enoughBytes.value()) {
      decoder.feed(bytes);
    } else {
      backlog.add(bytes);
    }
    parsedAll = false;
  }

  /** As {@link RespDecoder#next}, with {@code LONG_WORD} only if it has to wait for room. */
  public Status next() {
    Status status = decoder.next();
    while ((status == Status.MORE && backlog.feed(decoder))
        || (status == Status.LONG_WORD && reserveBudget())) {
      status = decoder.next();
    }
    parsedAll = status == Status.MORE;
    return status;
  }

  private boolean reserveBudget() {
    wordWaits = !budget.take(decoder.longWordBytes(), 0, this);
    if (!wordWaits) {
      decoder.takeLongWord();
    }
    return !wordWaits;
  }

  /** There is room for the long word that comes next. From any thread. */
  @Override
  public void onCapacity(long bytes) {
    loop.execute(() -> {
      if (ended && parsedAll) {
        budget.refuse(bytes);
      } else {
        wordWaits = false;
        budget.onTaken(bytes);
        decoder.takeLongWord();
        onCapacity.run();
      }
    });
  }

  public byte[][] command() {
    return decoder.command();
  }

  public String error() {
    return decoder.error();
  }

  /**
   * What has been taken little by little: everything except long words, for which room was asked.
   */
  public long smallBytes() {
    return backlog.bytes()
        + decoder.unparsedBytes()
        + decoder.wordBytes()
        - decoder.longWordsBytes();
  }

  /** Whether something has arrived that can be parsed now. */
  public boolean isReadable() {
    return !parsedAll && !wordWaits;
  }

  /** Whether all bytes that have arrived are parsed, except for an incomplete command. */
  public boolean isParsed() {
    return parsedAll;
  }

  /**
   * Whether part of a request has arrived, and the rest is up to the client.
   *
   * @param queuedBytes of its open MULTI
   */
  boolean isHalfARequest(long queuedBytes) {
    return parsedAll
        && !paused
        && !ended
        && queuedBytes + decoder.queryBytes() + decoder.wordBytes() + undecryptedBytes() > 0;
  }

  /** Whether so much waits to be parsed that more would only take memory. */
  public boolean hasEnough() {
    long unparsedBytes = parsedAll ? 0 : backlog.bytes() + decoder.unparsedBytes();
    return wordWaits
        || enoughBytes.isExceededBy(unparsedBytes)
        || (budget.isShort() && unparsedBytes > ENOUGH_BYTES_WHEN_SHORT);
  }

  /** Whether to read on although there is enough, to find out whether the client has closed. */
  public boolean maySeekEnd(long queryLimitBytes) {
    return !budget.isShort()
        && queryBytes() + wordBytes() < Math.min(SEND_BUFFER_BYTES, queryLimitBytes / 2);
  }

  /** Stops reading the socket, or goes on. */
  public void pause(boolean pause) {
    if (pause != paused && !ended) {
      paused = pause;
      channel.config().setAutoRead(!pause);
    }
  }

  /** Reads nothing more from the socket, ever. */
  public void end() {
    if (!ended) {
      ended = true;
      channel.config().setAutoRead(false);
    }
  }

  /** Forgets what has arrived and is not yet a command. */
  public void drop() {
    end();
    backlog.clear();
    decoder.drop();
    budget.forget(this);
    parsedAll = true;
  }

  /** How many bytes have ever arrived. */
  long readBytes() {
    return readBytes;
  }

  /** How many bytes have ever become words of commands. */
  public long parsedBytes() {
    return readBytes - queryBytes();
  }

  /** How many bytes have arrived that are not yet a word of a command. */
  public long queryBytes() {
    return decoder.queryBytes() + backlog.bytes();
  }

  /** How much room there is for more of them. */
  public long freeBytes() {
    return decoder.freeBytes() + backlog.freeBytes();
  }

  /** How much memory holds a TLS record that has not arrived whole; only on the loop. */
  public long undecryptedBytes() {
    return tls == null ? 0 : tls.bufferedBytes();
  }

  /** How much the words of an incomplete command take. */
  public long wordBytes() {
    return decoder.wordBytes();
  }

  /** As {@link RespDecoder#setLimits}. */
  public void setLimits(RespLimits limits) {
    decoder.setLimits(limits);
  }
}
