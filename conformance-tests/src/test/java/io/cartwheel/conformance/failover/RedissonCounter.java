package io.cartwheel.conformance.failover;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.RBatch;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/** Redisson with its default timeouts and retries, but with few threads and idle connections. */
@NullMarked
final class RedissonCounter implements CountingClient {
  private final Config config = new Config().setThreads(2).setNettyThreads(2);
  private @Nullable RedissonClient client;

  RedissonCounter(Client.Way way, List<Integer> ports) {
    String[] addresses =
        ports.stream().map(port -> "redis://127.0.0.1:" + port).toArray(String[]::new);
    switch (way) {
      case SENTINEL ->
          config
              .useSentinelServers()
              .setMasterName("mymaster")
              .setMasterConnectionMinimumIdleSize(1)
              .setSlaveConnectionMinimumIdleSize(1)
              .addSentinelAddress(addresses);
      case CLUSTER ->
          config
              .useClusterServers()
              .setMasterConnectionMinimumIdleSize(1)
              .setSlaveConnectionMinimumIdleSize(1)
              .addNodeAddress(addresses);
      case DIRECT, HAPROXY ->
          config.useSingleServer().setConnectionMinimumIdleSize(1).setAddress(addresses[0]);
    }
  }

  @Override
  public String count(String key) {
    try {
      if (client == null) {
        client = Redisson.create(config);
      }
      client.getBucket(key).isExists();
      RBatch batch =
          client.createBatch(
              BatchOptions.defaults().executionMode(BatchOptions.ExecutionMode.IN_MEMORY_ATOMIC));
      var _ = batch.getAtomicLong(key).incrementAndGetAsync();
      return String.valueOf(batch.execute().getResponses().get(0));
    } catch (RedisException error) {
      return error + ", caused by " + error.getCause();
    }
  }

  @Override
  public void close() {
    if (client != null) {
      client.shutdown(0, 1, TimeUnit.SECONDS);
    }
  }
}
