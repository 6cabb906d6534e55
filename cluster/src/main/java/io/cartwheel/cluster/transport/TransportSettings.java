package io.cartwheel.cluster.transport;

import java.util.List;

/**
 * The limits of the transport.
 *
 * @param bindHosts addresses to listen on
 * @param bindPort port to listen on, the same at all of them
 * @param maxMessageBytes larger messages are neither sent nor received; no row is larger
 * @param maxQueueBytes how much may wait to leave on one connection, so that one slow peer does not
 *     use all the room; beyond it {@code send} returns false
 * @param maxSentBytes how much may wait to leave on all connections; beyond it {@code send} returns
 *     false
 * @param maxReceivedBytes how much of what all connections have received may wait, for the rest of
 *     a message or for the loop that handles it; beyond it long messages are refused, and short
 *     ones wait in the socket
 * @param connectTimeoutMillis after which a dial has failed
 * @param handshakeTimeoutMillis within which both sides must have shown who they are; a peer that
 *     speaks TLS gets three times as long
 * @param minBackoffMillis the wait before the first retry of a dial
 * @param maxBackoffMillis the longest wait before a retry; each wait is twice as long as the one
 *     before, less a random part of up to half
 * @param warnIntervalMillis the same warning is logged at most once in this time
 */
public record TransportSettings(
    List<String> bindHosts,
    int bindPort,
    int maxMessageBytes,
    long maxQueueBytes,
    long maxSentBytes,
    long maxReceivedBytes,
    int connectTimeoutMillis,
    int handshakeTimeoutMillis,
    int minBackoffMillis,
    int maxBackoffMillis,
    int warnIntervalMillis) {

  private static final int MEGABYTE = 1 << 20;

  /** A message is assembled in one array, which cannot be longer. */
  private static final int LONGEST_ARRAY = Integer.MAX_VALUE - 64;

  /** How many full queues use all the room. */
  private static final int QUEUES_FILL_ROOM = 4;

  public TransportSettings {
    if (maxMessageBytes < 1 || maxQueueBytes < 1 || maxSentBytes < 1 || maxReceivedBytes < 1) {
      throw new IllegalArgumentException("limits of messages and queues: 1 or more");
    }
    if (minBackoffMillis < 1 || maxBackoffMillis < minBackoffMillis) {
      throw new IllegalArgumentException(
          "back-off from " + minBackoffMillis + " to " + maxBackoffMillis + " ms");
    }
  }

  /**
   * @param maxValueBytes the largest value of a client; a row with four of them travels however
   *     little room there is
   * @param budgetBytes room for the messages of all connections, half for each direction; the
   *     largest row that travels is one and a half times this size
   */
  public static TransportSettings of(
      List<String> bindHosts, int bindPort, int maxValueBytes, long budgetBytes) {
    long maxMessageBytes = Math.max(budgetBytes + budgetBytes / 2, 4L * maxValueBytes + MEGABYTE);
    long oneWay = Math.max(MEGABYTE, budgetBytes / 2);
    return new TransportSettings(
        bindHosts,
        bindPort,
        (int) Math.min(LONGEST_ARRAY, maxMessageBytes),
        oneWay / QUEUES_FILL_ROOM,
        oneWay,
        oneWay,
        2_000,
        5_000,
        50,
        // No peer can dial a node that does not listen, so only its own dials find one that is
        // back.
        bindHosts.isEmpty() ? 250 : 1_000,
        10_000);
  }

  /**
   * For all lanes of a link: the first one's verdict, and then the others' dials, handshakes and
   * verdicts.
   */
  int formingTimeoutMillis() {
    return connectTimeoutMillis + 4 * handshakeTimeoutMillis;
  }
}
