package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.load.CacheTrace;
import io.cartwheel.conformance.bench.load.CacheTrace.Lookup;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.server.Console;
import io.cartwheel.conformance.kit.RawClient;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Replays one trace on a cache keyspace and on a Redis with {@code allkeys-lru}. Each pipeline goes
 * to both, so their keys expire at the same point of the trace. The pace is slow, because the LRU
 * clock of Redis counts seconds.
 *
 * <p>The first two fifths warm both up. The two count bytes differently, so {@code maxmemory} is
 * adjusted throughout, so that Redis holds as many keys.
 */
final class CacheReplay {
  static final List<String> COLUMNS =
      List.of("Cartwheel", "Redis", "keys", "keys in Redis", "size / limit");

  private static final int PIPELINE = 50;
  private static final int SAMPLES = 50;
  private static final int TIMEOUT_MILLIS = 60_000;

  private final CacheTrace trace;
  private final int capacity;
  private final LongSummaryStatistics sizes = new LongSummaryStatistics();

  /** One of the two servers, and what has been measured there. */
  private static final class Side implements AutoCloseable {
    final int port;
    final RawClient client;
    final LongSummaryStatistics keys = new LongSummaryStatistics();
    long lookups;
    long hits;

    Side(int port, int database) throws IOException {
      this.port = port;
      this.client = new RawClient(port, TIMEOUT_MILLIS);
      client.ask("SELECT", "" + database);
    }

    void run(List<Lookup> pipeline, boolean isMeasured) throws IOException {
      for (Lookup lookup : pipeline) {
        send(lookup.read());
      }
      Set<Lookup> missing = new LinkedHashSet<>();
      for (Lookup lookup : pipeline) {
        String reply = read();
        boolean isHit = !reply.equals("$-1\r\n") && !reply.equals("*0\r\n");
        if (!isHit) {
          missing.add(lookup);
        }
        lookups += isMeasured ? 1 : 0;
        hits += isMeasured && isHit ? 1 : 0;
      }
      List<List<String>> fills = missing.stream().flatMap(one -> one.fill().stream()).toList();
      for (List<String> fill : fills) {
        send(fill);
      }
      for (int i = 0; i < fills.size(); i++) {
        read();
      }
    }

    private void send(List<String> words) throws IOException {
      client.send(words.toArray(String[]::new));
    }

    private String read() throws IOException {
      String reply = client.read();
      if (reply.startsWith("-")) {
        throw new IOException(reply.strip());
      }
      return reply;
    }

    long countKeys() throws IOException {
      return Long.parseLong(RawClient.text(client.call("DBSIZE")));
    }

    String hitRate() {
      return Figure.tenths(100.0 * hits / lookups) + " %";
    }

    @Override
    public void close() throws IOException {
      client.close();
    }
  }

  /**
   * @param capacity about how many keys fit into the cache
   */
  CacheReplay(CacheTrace trace, int capacity) {
    this.trace = trace;
    this.capacity = capacity;
  }

  String title() {
    return trace.title;
  }

  String prefix() {
    return trace.name().toLowerCase(Locale.ROOT);
  }

  long limitBytes() {
    return (long) capacity * CacheTrace.KEY_BYTES;
  }

  /** Returns the figures for {@link #COLUMNS}. No other client may use the database. */
  List<String> run(int nodePort, int redisPort, int database) throws IOException {
    try (Side ours = new Side(nodePort, database);
        Side theirs = new Side(redisPort, database)) {
      // Its histogram for each command counts as used memory, and together they fill a small cache.
      Console.expectOk(redisPort, "CONFIG SET latency-tracking no");
      long emptyBytes = usedMemory(theirs);
      Console.expectOk(redisPort, "CONFIG SET maxmemory-policy allkeys-lru");
      setMaxMemory(theirs, emptyBytes + limitBytes());
      IntUnaryOperator keys = trace.keys(capacity);
      int pipelines = CacheTrace.LOOKUPS_PER_KEY * capacity / PIPELINE;
      for (int i = 0; i < pipelines; i++) {
        long dueNanos =
            System.nanoTime() + TimeUnit.SECONDS.toNanos(PIPELINE) / CacheTrace.LOOKUPS_PER_SECOND;
        List<Lookup> pipeline =
            IntStream.range(i * PIPELINE, (i + 1) * PIPELINE)
                .map(keys)
                .mapToObj(number -> trace.lookup(prefix(), number, capacity))
                .toList();
        boolean isMeasured = i >= pipelines * 2 / 5;
        ours.run(pipeline, isMeasured);
        theirs.run(pipeline, isMeasured);
        if (i % Math.max(1, pipelines / SAMPLES) == 0) {
          sample(ours, theirs, emptyBytes, isMeasured);
        }
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      return List.of(
          ours.hitRate(),
          theirs.hitRate(),
          Figure.whole(ours.keys.getAverage()),
          Figure.whole(theirs.keys.getAverage()),
          Figure.ratio((double) sizes.getMin() / limitBytes())
              + " to "
              + Figure.ratio((double) sizes.getMax() / limitBytes()));
    }
  }

  private void sample(Side ours, Side theirs, long emptyBytes, boolean isMeasured)
      throws IOException {
    long ourKeys = ours.countKeys();
    long theirKeys = theirs.countKeys();
    long size = Console.info(ours.port, "everything", "eviction_" + prefix() + "_size");
    if (isMeasured) {
      ours.keys.accept(ourKeys);
      theirs.keys.accept(theirKeys);
      sizes.accept(size);
    }
    // Until the cache is nearly full, its keys do not tell how many it can hold.
    if (size > limitBytes() * 9 / 10) {
      long dataBytes = usedMemory(theirs) - emptyBytes;
      setMaxMemory(theirs, emptyBytes + dataBytes * ourKeys / Math.max(1, theirKeys));
    }
  }

  private static long usedMemory(Side redis) throws IOException {
    String info = redis.client.call("INFO", "memory");
    return Long.parseLong(info.replaceFirst("(?s).*\nused_memory:(\\d+).*", "$1"));
  }

  private static void setMaxMemory(Side redis, long bytes) throws IOException {
    redis.send(List.of("CONFIG", "SET", "maxmemory", "" + bytes));
    redis.read();
  }
}
