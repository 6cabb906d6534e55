package io.cartwheel.resp.server.flow;

import io.cartwheel.cluster.threshold.Threshold;
import io.cartwheel.cluster.threshold.Thresholds;

/**
 * Decides how far ahead of one client this node works. No more commands are parsed while too many
 * are pending, or their words take too much memory, or the client has too many replies left to
 * take; what it sends then waits as it came. And no more values are read ahead than a few of the
 * latest size. Immutable.
 */
public record ReadGate(Thresholds<SessionThreshold> thresholds) {
  /** How many large values are read at once, if they fit. */
  private static final int FEW_VALUES = 4;

  /**
   * Whether one more command may be parsed.
   *
   * @param commands how many have no reply on its way yet
   * @param commandBytes size of their words
   * @param outputBytes size of the replies that the client has not taken
   */
  public boolean admitsCommand(int commands, long commandBytes, long outputBytes) {
    return !threshold(SessionThreshold.PENDING_COMMANDS).isReachedBy(commands)
        && !threshold(SessionThreshold.PENDING_BYTES).isExceededBy(commandBytes)
        && !threshold(SessionThreshold.UNTAKEN_BYTES).isExceededBy(outputBytes);
  }

  /**
   * Whether one more value may be read.
   *
   * @param outputBytes size of the replies that the client has not taken
   * @param values how many are being read
   * @param recentBytes about how large the latest were
   */
  public boolean admitsValue(long outputBytes, int values, long recentBytes) {
    long expectedBytes = outputBytes + (values + 1) * recentBytes;
    Threshold untaken = threshold(SessionThreshold.UNTAKEN_BYTES);
    if (!untaken.isExceededBy(values == 0 ? outputBytes : expectedBytes)) {
      return true;
    }
    return expectedBytes <= FEW_VALUES * recentBytes
        && !threshold(SessionThreshold.AHEAD_BYTES).isExceededBy(expectedBytes);
  }

  private Threshold threshold(SessionThreshold name) {
    return thresholds.get(name);
  }
}
