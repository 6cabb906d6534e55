package io.cartwheel.resp.server.io;

import io.cartwheel.resp.command.OutputLimits;
import io.cartwheel.resp.command.ServerConfig;
import org.jspecify.annotations.Nullable;

/**
 * Whether one client does its part: takes its replies, and completes a command or MULTI that it has
 * begun to send. What counts is that its socket moves, however slowly. On the session's loop,
 * except for {@link #secondsStill}.
 */
public final class SessionWatchdog {
  private static final long MILLIS_PER_SECOND = 1000;

  private final ServerConfig config;
  private final SessionInput input;
  private final SessionOutput output;

  private long sentAtTick;
  private boolean deaf;

  /** Equal to no count at first: the first second is only a part of one. */
  private long movedAtSecond = -1;

  private int secondsStill;
  private long secondsSilent;
  private int secondsPastSoftLimit;

  public SessionWatchdog(ServerConfig config, SessionInput input, SessionOutput output) {
    this.config = config;
    this.input = input;
    this.output = output;
  }

  /** Whether the client has taken nothing of its replies for a while. */
  public boolean isDeaf() {
    return deaf && output.isStuck() && output.sentBytes() == sentAtTick;
  }

  /** For how long it has been the client's turn, without a byte from it or to it. */
  public int secondsStill() {
    return secondsStill;
  }

  /** For how long, at least, no byte has come from the client or gone to it. */
  public long silentMillis() {
    return secondsSilent * MILLIS_PER_SECOND;
  }

  /** A while has passed; called while {@link #isDeaf} matters. */
  public void onTick() {
    long sent = output.sentBytes();
    deaf = output.isStuck() && sent == sentAtTick;
    sentAtTick = sent;
  }

  /**
   * A second has passed.
   *
   * @param hasCommands whether commands of the client are under way
   * @param queuedBytes of its open MULTI
   * @return null, or why the client is to be disconnected
   */
  public @Nullable String onSecond(boolean hasCommands, long queuedBytes, boolean isSubscribed) {
    long moved = output.sentBytes() + input.readBytes();
    boolean isItsTurn = output.isStuck() || (!hasCommands && input.isHalfARequest(queuedBytes));
    secondsStill = isItsTurn && moved == movedAtSecond ? secondsStill + 1 : 0;
    secondsSilent = moved == movedAtSecond ? secondsSilent + 1 : 0;
    movedAtSecond = moved;
    if (secondsStill > 0 && output.isStuck()) {
      secondsStill = (int) Math.min(secondsStill, output.probeIdleMillis() / MILLIS_PER_SECOND);
    }
    if (output.isStuck() && secondsStill * MILLIS_PER_SECOND >= config.stallTimeoutMillis()) {
      return "does not read: it has taken nothing for "
          + secondsStill
          + " s (clients.stall-timeout)";
    }
    OutputLimits.Limit limit = config.outputLimits().of(isSubscribed);
    secondsPastSoftLimit = limit.isPastSoft(output.waitingBytes()) ? secondsPastSoftLimit + 1 : 0;
    // The first of these seconds may have begun before the limit was passed.
    return limit.isPassed(output.waitingBytes(), secondsPastSoftLimit - 1)
        ? "has left more replies unread than client-output-buffer-limit allows"
        : null;
  }
}
