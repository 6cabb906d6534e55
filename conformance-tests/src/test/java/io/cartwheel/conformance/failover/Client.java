package io.cartwheel.conformance.failover;

import java.util.List;
import java.util.stream.Stream;

/**
 * One application, with a connection for each {@link Role}.
 *
 * @param isTuned whether it has the manual's settings, instead of the library's defaults
 */
record Client(String library, Way way, boolean isTuned) {
  static final List<String> LIBRARIES =
      List.of("ioredis", "node-redis", "redis-py", "Lettuce", "Jedis");

  /** How a client finds a node. */
  enum Way {
    HAPROXY("HAProxy", "standalone"),
    SENTINEL("Sentinel", "sentinel"),
    CLUSTER("cluster", "cluster"),
    /** The client knows only {@link Rig#directPort}. */
    DIRECT("direct", "standalone");

    final String title;
    final String mode;

    Way(String title, String mode) {
      this.title = title;
      this.mode = mode;
    }
  }

  enum Role {
    /** In step n, sets the client's register to n, and increments its nth counter. */
    WRITER,
    /** Takes jobs with BRPOP. */
    WORKER,
    SUBSCRIBER
  }

  /** Each library in each of these ways. */
  static List<Client> all(boolean isTuned, Way... ways) {
    return Stream.of(ways)
        .flatMap(way -> LIBRARIES.stream().map(library -> new Client(library, way, isTuned)))
        .toList();
  }

  @Override
  public String toString() {
    return library + "/" + way.title + (isTuned ? "/tuned" : "/default");
  }
}
