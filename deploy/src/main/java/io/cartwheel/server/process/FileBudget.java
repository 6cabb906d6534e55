package io.cartwheel.server.process;

import com.sun.management.UnixOperatingSystemMXBean;
import io.cartwheel.resp.server.RespServer;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.support.UserError;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's limit on open files. Clients get what the rest of the node leaves, because
 * a storage engine that cannot open a file stops the node.
 *
 * @param limit of the process
 * @param reserved for everything but clients
 * @param engineFiles how many of those RocksDB may keep open, unless its settings say otherwise
 */
record FileBudget(long limit, long reserved, int engineFiles) {
  /** Jars, listeners, log segments, and files that compactions and checkpoints open briefly. */
  private static final int PROCESS_FILES = 108;

  /** A selector, a wake-up and a timer. */
  private static final int FILES_PER_LOOP = 3;

  /** The most connections that the peer port keeps before their handshake. */
  private static final int HANDSHAKES = 256;

  /** Enough for scrapers, probes and a few browsers. */
  private static final int MAX_HTTP_CONNECTIONS = 64;

  /** The range of RocksDB's {@code max-open-files}. */
  private static final int MIN_ENGINE_FILES = 16;

  private static final int MAX_ENGINE_FILES = 1_000_000;

  /** An engine gets so many even if clients then get fewer than {@code maxclients}. */
  private static final int USUAL_ENGINE_FILES = 512;

  /** The hard limit, to which the JVM raises the soft one. */
  static long processLimit() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            && unix.getMaxFileDescriptorCount() > 0
        ? unix.getMaxFileDescriptorCount()
        : Long.MAX_VALUE;
  }

  /**
   * @throws UserError if the limit leaves nothing for clients
   */
  static FileBudget of(Settings settings, long limit) {
    long loops = settings.loops() + 1L;
    // A peer has a connection for each loop. The ring may grow beyond the seeds.
    long peers = Math.max((settings.list("cluster.seeds").size() + 2) * loops, limit / 16);
    long others =
        PROCESS_FILES
            + FILES_PER_LOOP * loops
            + peers
            + httpConnections(limit)
            + Math.min(HANDSHAKES, limit / 4)
            + RespServer.MAX_REFUSALS
            + (settings.number("sentinel.port") == 0
                ? 0
                : sentinelClients(limit) + RespServer.MAX_REFUSALS);
    int usual = perEngine(limit);
    long spare =
        limit - others - settings.engines().openFiles(usual, usual) - settings.number("maxclients");
    // Reopening a file triples the cost of a read. The other half lets maxclients be raised later.
    int engineFiles = (int) Math.min(MAX_ENGINE_FILES, usual + Math.max(0, spare) / 2);
    long reserved = others + settings.engines().openFiles(engineFiles, usual);
    if (reserved >= limit) {
      throw new UserError(
          UserError.ENVIRONMENT,
          "the limit on open files is %d, and the node needs %d without any client; raise it with ulimit -n or LimitNOFILE"
              .formatted(limit, reserved));
    }
    return new FileBudget(limit, reserved, engineFiles);
  }

  /** How many files any storage engine may keep open, whatever clients need. */
  static int perEngine(long limit) {
    return (int) Math.max(MIN_ENGINE_FILES, Math.min(USUAL_ENGINE_FILES, limit / 8));
  }

  /** How many clients the Sentinel port may have. A process needs only one connection there. */
  static int sentinelClients(long limit) {
    return (int) Math.min(Integer.MAX_VALUE / 2, limit / 8);
  }

  private static int httpConnections(long limit) {
    return (int) Math.min(MAX_HTTP_CONNECTIONS, limit / 64);
  }

  int httpConnections() {
    return httpConnections(limit);
  }

  int maxClients() {
    return (int) Math.min(Integer.MAX_VALUE, limit - reserved);
  }
}
