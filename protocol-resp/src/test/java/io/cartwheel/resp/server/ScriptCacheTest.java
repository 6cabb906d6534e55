package io.cartwheel.resp.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.kit.MillisClock;
import io.cartwheel.cluster.request.SystemDatabase.Entry;
import io.cartwheel.resp.command.ScriptCache;
import io.cartwheel.resp.fake.LocalSystemDatabase;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The bounds of the script cache, and when a command waits for the other nodes. */
class ScriptCacheTest {
  private static final byte[] ONE = "return 1".getBytes(ISO_8859_1);
  private static final String SHA = ScriptCache.sha1(ONE);

  private long nanos;

  private final Clock clock =
      new MillisClock() {
        @Override
        public long wallMillis() {
          return 0;
        }

        @Override
        public long monotonicNanos() {
          return nanos;
        }
      };

  private final LocalSystemDatabase system = new LocalSystemDatabase();
  private final ScriptCache cache = ScriptCache.of(system, clock);

  private long storedBytes() {
    return system.contents().entries().values().stream().mapToLong(Entry::sizeBytes).sum();
  }

  @Test
  void endlessDistinctEvals_stayWithinTheirBudget_andEvictNoLoadedScript() {
    cache.load(SHA, ONE, () -> {});

    for (int i = 0; i < 300; i++) {
      nanos += TimeUnit.SECONDS.toNanos(1);
      cache.remember("sha" + i, new byte[100_000]);
    }

    assertTrue(storedBytes() > 3 << 20 && storedBytes() <= 4 << 20, "" + storedBytes());
    ScriptCache restarted = ScriptCache.of(system, clock);
    assertNull(restarted.find("sha0"));
    assertNotNull(restarted.find("sha299"));
    assertNotNull(restarted.find(SHA));
  }

  @Test
  void floodOfDistinctEvals_writesAFewTimesASecond() {
    AtomicInteger writes = new AtomicInteger();
    system.listen(writes::incrementAndGet);

    for (int i = 0; i < 50_000; i++) {
      nanos += TimeUnit.MICROSECONDS.toNanos(200);
      cache.remember("sha" + i, ONE);
    }

    assertTrue(writes.get() > 100 && writes.get() < 150, writes + " writes in ten seconds");
    assertNotNull(cache.find("sha49999"));
    assertTrue(cache.sizeBytes() < 16 << 20, "" + cache.sizeBytes());
  }

  @Test
  void endlessLoads_evictTheOldest_butNotOneThatIsInUse() {
    cache.load(SHA, ONE, () -> {});

    for (int i = 0; i < 100; i++) {
      cache.load("sha" + i, new byte[1 << 20], () -> {});
      assertNotNull(cache.find(SHA));
    }

    assertTrue(storedBytes() > 12 << 20 && storedBytes() <= 16 << 20, "" + storedBytes());
    assertNull(cache.find("sha0"));
  }

  @Test
  void loadedScript_isStoredOnce_alsoFromATransaction() throws IOException {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      client.ask("SCRIPT", "LOAD", "return 2");
      assertEquals(1, server.system.contents().entries().size());

      client.ask("MULTI");
      client.ask("SCRIPT", "LOAD", "return 1");
      client.ask("EVALSHA", SHA, "0");

      assertEquals("*2 $40 " + SHA + " :1", client.ask("EXEC"));
      assertEquals(2, server.system.contents().entries().size());
    }
  }

  @Test
  void evalshaOfAnUnknownScript_asksTheOtherNodes_andHoldsUpItsPipeline() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      CompletableFuture<Runnable> read = new CompletableFuture<>();
      server.system.reads = read::complete;
      client.call("MULTI").call("EVALSHA", SHA, "0").call("EXEC").call("PING");

      Runnable answer = read.get(10, TimeUnit.SECONDS);
      ScriptCache.of(server.system, clock).load(SHA, ONE, answer);

      client.expect("+OK\r\n+QUEUED\r\n*1\r\n:1\r\n+PONG\r\n");
    }
  }

  @Test
  void nodeThatHasJustStarted_asksWhetherItHasMissedAFlush() throws IOException {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      client.ask("SCRIPT", "LOAD", "return 1");
      server.system.reads =
          answer -> ScriptCache.of(server.system, clock).flush(failure -> answer.run());
      assertEquals("*1 :1", client.ask("SCRIPT", "EXISTS", SHA));

      server.system.isLoaded = false;

      assertEquals("*1 :0", client.ask("SCRIPT", "EXISTS", SHA));
    }
  }
}
