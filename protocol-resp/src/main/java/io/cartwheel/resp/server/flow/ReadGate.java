package io.cartwheel.resp.server.flow;

/**
 * Decides how far ahead of one client this node works. No more commands are parsed while too many
 * are pending, or their words take too much memory, or the client has too many replies left to
 * take; what it sends then waits as it came. And no more values are read ahead than a few of the
 * latest size. Immutable.
 */
public record ReadGate(ServerLimits limits) {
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
    return commands < limits.pendingCommands()
        && commandBytes <= limits.pendingBytes()
        && outputBytes <= limits.untakenBytes();
  }

  /**
   * Whether one more value may be read.
   *
   * @param outputBytes size of the replies that the client has not taken
   * @param values how many are being read
   * @param recentBytes about how large the latest were
   */
  public boolean admitsValue(long outputBytes, int values, long recentBytes) {
    if (values == 0 && outputBytes <= limits.untakenBytes()) {
      return true;
    }
    long ahead = Math.min(limits.aheadBytes(), FEW_VALUES * recentBytes);
    return outputBytes + (values + 1) * recentBytes <= Math.max(limits.untakenBytes(), ahead);
  }
}
