package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.threshold.Thresholds;
import io.cartwheel.resp.protocol.RespDecoder;
import org.jspecify.annotations.NullMarked;

/** The {@link Thresholds} of the clients' sessions. */
@NullMarked
public enum SessionThreshold implements Thresholds.Name {
  /** While so many commands of a connection have no reply on its way, no more are parsed. */
  PENDING_COMMANDS(256),
  /** The same for the size of these commands together. */
  PENDING_BYTES(16 << 20),
  /** The same for the replies that the client has not taken. */
  UNTAKEN_BYTES(256 << 10),
  /** If single replies are large, so many bytes of them are gathered while others leave. */
  AHEAD_BYTES(4 << 20),
  /** While this much input waits to be parsed, the socket is not read. */
  UNPARSED_BYTES(16 << 10),
  /** Beyond what the socket holds, its queue is filled up to this, and one chunk more. */
  QUEUE_BYTES(128 << 10),
  /** A longer reply is kept only if it fits the clients' memory. */
  LONG_REPLY_BYTES(RespDecoder.LONG_WORD_BYTES),
  /** The values of a larger array are not gathered: they are read as the client takes them. */
  GATHERED_BYTES(2 << 20),
  /** So many commands of a pipeline run as one batch. */
  BATCH_COMMANDS(128),
  /** The same for the size of these commands together. */
  BATCH_BYTES(256 << 10),
  /**
   * How much a loop's long commands may move together, unless there is only one: more would just
   * wait on its way between the nodes, and run out of time there. Short ones pass them.
   */
  LONG_COMMANDS_BYTES(4 << 20);

  public static final Thresholds<SessionThreshold> STANDARD =
      Thresholds.standard(SessionThreshold.class);

  private final int standard;

  SessionThreshold(int standard) {
    this.standard = standard;
  }

  @Override
  public int standard() {
    return standard;
  }
}
