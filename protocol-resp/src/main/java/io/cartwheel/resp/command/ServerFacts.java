package io.cartwheel.resp.command;

import io.cartwheel.cluster.ring.Member;
import java.util.concurrent.TimeUnit;

/**
 * What INFO says of the process.
 *
 * @param cartwheelVersion of this build
 * @param cartwheelCommit from which it was built
 * @param startNanos when it started, by {@link System#nanoTime}
 * @param respPort where clients connect
 * @param runId 40 hex digits drawn at the start
 * @param dataDirectory where the rows are
 * @param storageEngine its name
 * @param configFile the settings file or empty
 * @param loops number of shards
 * @param io how sockets are watched, such as epoll
 * @param startHeapBytes what objects took on the heap when it started
 * @param mode what the port {@code respPort} presents
 * @param usesTls whether clients come to that port over TLS, and are told the TLS ports of all
 *     nodes
 */
public record ServerFacts(
    String cartwheelVersion,
    String cartwheelCommit,
    long startNanos,
    int respPort,
    String runId,
    String dataDirectory,
    String storageEngine,
    String configFile,
    int loops,
    String io,
    long startHeapBytes,
    ServerMode mode,
    boolean usesTls) {
  /** The newest Redis that has no data type which this server lacks. */
  public static final String DEFAULT_REDIS_VERSION = "7.4.0";

  /** At a port without TLS. */
  public ServerFacts(
      String cartwheelVersion,
      String cartwheelCommit,
      long startNanos,
      int respPort,
      String runId,
      String dataDirectory,
      String storageEngine,
      String configFile,
      int loops,
      String io,
      long startHeapBytes,
      ServerMode mode) {
    this(
        cartwheelVersion,
        cartwheelCommit,
        startNanos,
        respPort,
        runId,
        dataDirectory,
        storageEngine,
        configFile,
        loops,
        io,
        startHeapBytes,
        mode,
        false);
  }

  public long uptimeSeconds() {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos);
  }

  /** A member with the addresses that clients of this port can use. */
  public Member told(Member member) {
    return usesTls ? member.overTls() : member;
  }

  /** The same process at another of its ports. */
  public ServerFacts at(int port, ServerMode modeOfPort, boolean isTls) {
    return new ServerFacts(
        cartwheelVersion,
        cartwheelCommit,
        startNanos,
        port,
        runId,
        dataDirectory,
        storageEngine,
        configFile,
        loops,
        io,
        startHeapBytes,
        modeOfPort,
        isTls);
  }
}
