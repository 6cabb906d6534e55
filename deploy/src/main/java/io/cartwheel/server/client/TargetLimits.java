package io.cartwheel.server.client;

import java.io.IOException;

/** What a target can store. */
public record TargetLimits(int maxValueBytes, int databases) {
  /** Those of a Cartwheel node with default settings. */
  public static final TargetLimits DEFAULTS =
      new TargetLimits(ServerInfo.DEFAULT_MAX_VALUE_BYTES, ServerInfo.DEFAULT_DATABASES);

  public static TargetLimits of(ServerUrl target) throws IOException {
    try (RedisConnection connection = RedisConnection.open(target)) {
      ServerInfo info = new ServerInfo(connection);
      return new TargetLimits(info.maxValueBytes(), info.databaseCount());
    }
  }
}
