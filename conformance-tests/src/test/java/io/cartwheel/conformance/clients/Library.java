package io.cartwheel.conformance.clients;

/** The client libraries, and what they have, whatever the server. */
public enum Library {
  LETTUCE,
  JEDIS,
  REDISSON,
  SPRING_DATA,
  IOREDIS,
  NODE_REDIS,
  REDIS_PY;

  /** Connects. Skips the test if the library is one of npm's, and is not installed. */
  public Driver connect(Target target) {
    return switch (this) {
      case LETTUCE -> new LettuceDriver(target);
      case JEDIS -> new JedisDriver(target);
      case REDISSON -> new RedissonDriver(target);
      case SPRING_DATA -> new SpringDataDriver(target);
      case IOREDIS -> ProcessDriver.ofNode("ioredis", target);
      case NODE_REDIS -> ProcessDriver.ofNode("node-redis", target);
      case REDIS_PY -> ProcessDriver.ofRedisPy(target);
    };
  }

  /** The latest version of RESP that it speaks; Debian 12 has redis-py 4.3. */
  public int latestProtocol() {
    return this == REDIS_PY ? 2 : 3;
  }

  /** Whether it has MULTI. */
  public boolean hasTransactions(Target target) {
    return (this != SPRING_DATA && this != REDIS_PY) || !target.cluster();
  }

  /** Whether it has SSUBSCRIBE and SPUBLISH. */
  public boolean hasShardChannels(Target target) {
    return this != SPRING_DATA && this != REDIS_PY && (this != JEDIS || target.cluster());
  }

  /** Whether it has a cache that CLIENT TRACKING keeps right. */
  public boolean hasCache(Target target) {
    return target.protocol() == 3 && this != SPRING_DATA && this != IOREDIS;
  }
}
