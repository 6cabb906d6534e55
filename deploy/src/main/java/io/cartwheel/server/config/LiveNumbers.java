package io.cartwheel.server.config;

import io.cartwheel.server.settings.Settings;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/** The present values of {@link ConfigNames#NUMBERS}. Safe for use by all threads. */
@NullMarked
final class LiveNumbers {
  private final Map<String, Long> numbers = new ConcurrentHashMap<>();

  // Every command reads these, so they have fields too.
  private volatile long slowLogMicros;
  private volatile long latencyThresholdMillis;
  private volatile long queryBufferLimitBytes;
  private volatile long protoMaxBulkLenBytes;

  LiveNumbers(Settings settings) {
    ConfigNames.NUMBERS.forEach(name -> set(name, settings.bytes(name)));
  }

  void set(String name, long value) {
    numbers.put(name, value);
    switch (name) {
      case "slowlog-log-slower-than" -> slowLogMicros = value;
      case "latency-monitor-threshold" -> latencyThresholdMillis = value;
      case "client-query-buffer-limit" -> queryBufferLimitBytes = value;
      case "proto-max-bulk-len" -> protoMaxBulkLenBytes = value;
      default -> {}
    }
  }

  long get(String name) {
    return numbers.getOrDefault(name, 0L);
  }

  long slowLogMicros() {
    return slowLogMicros;
  }

  long latencyThresholdMillis() {
    return latencyThresholdMillis;
  }

  long queryBufferLimitBytes() {
    return queryBufferLimitBytes;
  }

  long protoMaxBulkLenBytes() {
    return protoMaxBulkLenBytes;
  }
}
