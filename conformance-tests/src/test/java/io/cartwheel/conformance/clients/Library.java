package io.cartwheel.conformance.clients;

/** The client libraries, and what they have, whatever the server. */
public enum Library {
  LETTUCE,
  JEDIS,
  REDISSON,
  SPRING_DATA,
  IOREDIS,
  NODE_REDIS;

  /** Connects. Skips the test if the library is one of npm's, and is not installed. */
  public Driver connect(Target target) {
    return switch (this) {
      case LETTUCE -> new LettuceDriver(target);
      case JEDIS -> new JedisDriver(target);
      case REDISSON -> new RedissonDriver(target);
      case SPRING_DATA -> new SpringDataDriver(target);
      case IOREDIS -> new NodeDriver("ioredis", target);
      case NODE_REDIS -> new NodeDriver("node-redis", target);
    };
  }

  /** Whether it has MULTI. */
  public boolean hasTransactions(Target target) {
    return this != SPRING_DATA || !target.cluster();
  }

  /** Whether it has SSUBSCRIBE and SPUBLISH. */
  public boolean hasShardChannels(Target target) {
    return this != SPRING_DATA && (this != JEDIS || target.cluster());
  }

  /** Whether it has a cache that CLIENT TRACKING keeps right. */
  public boolean hasCache(Target target) {
    return target.protocol() == 3 && this != SPRING_DATA && this != IOREDIS;
  }
}
