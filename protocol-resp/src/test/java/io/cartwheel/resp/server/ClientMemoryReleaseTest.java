package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Counter;
import io.cartwheel.resp.server.flow.ServerLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** However a connection ends, its memory comes free; and waiting for memory ends. */
class ClientMemoryReleaseTest {
  private static final int MAX_BYTES = 8 << 20;
  private static final String LONG = "v".repeat(100_000);

  /** What a client sends to reach each state. */
  private static final List<String> STATES =
      List.of(
          "MULTI\r\n" + RawClient.array("SET", "k", LONG),
          "MULTI\r\nNOSUCHCOMMAND\r\nSET k v\r\n",
          RawClient.array("WATCH", "a", "b".repeat(20_000)),
          "HOLD k\r\nWATCH k\r\nMULTI\r\n"
              + RawClient.array("SET", "k", LONG)
              + "EXEC\r\nMULTI\r\nGET k\r\n",
          RawClient.array("SET", "k", LONG).substring(0, 50_000),
          "HOLD k\r\nGET k\r\nBIG 50000\r\n",
          "BLPOP list 0\r\nPING\r\n",
          "BIG 6000000\r\nPING\r\n",
          "HELLO 3\r\nSUBSCRIBE c\r\nPSUBSCRIBE *\r\n" + RawClient.array("PUBLISH", "c", LONG),
          "HELLO 3\r\nCLIENT TRACKING on BCAST PREFIX k\r\nSET k v\r\n",
          "MONITOR\r\n");

  enum Ending {
    CLOSE,
    RESET,
    HALF_CLOSE,
    QUIT,
    PROTOCOL_ERROR,
    KILL
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private TestServer server;

  @BeforeEach
  void start() throws IOException {
    server = new TestServer(ServerLimits.of(1_000), MAX_BYTES);
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    server.close();
  }

  @ParameterizedTest
  @EnumSource
  void connectionThatEndsInAnyState_releasesAll(Ending ending) throws IOException {
    Counter input = server.server.services().frontMetrics().inputBytes;
    for (String state : STATES) {
      try (RawClient client = server.client()) {
        long expected = input.getCount() + state.length();
        client.send(state);
        TestServer.await(() -> input.getCount() >= expected);
        end(client, ending);
      }
      TestServer.await(() -> {
        server.awaitMemoryReleased();
        return server.server.services().clients().count() == 0;
      });
      server.awaitMemoryReleased();
      assertEquals(0, server.server.services().clients().memoryBytes());
    }
  }

  private void end(RawClient client, Ending ending) throws IOException {
    switch (ending) {
      case CLOSE -> client.close();
      case RESET -> client.socket.setSoLinger(true, 0);
      case HALF_CLOSE -> client.socket.shutdownOutput();
      case QUIT -> client.send("QUIT\r\n");
      case PROTOCOL_ERROR -> client.send("*1\r\n$x\r\n");
      case KILL -> {
        try (RawClient other = server.client()) {
          other.call("CLIENT", "KILL", "USER", "default");
          other.reply();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {10_000, 200_000})
  void transactionsThatExceedTheMemoryTogether_allCommit(int valueBytes) throws Exception {
    int commands = 3_000_000 / valueBytes;
    String set = RawClient.array("SET", "k", "v".repeat(valueBytes));
    AtomicLong peak = new AtomicLong();
    Callable<String> transaction =
        () -> {
          try (RawClient client = server.client()) {
            client.ask("MULTI");
            for (int i = 0; i < commands; i++) {
              client.send(set).expect("+QUEUED\r\n");
              peak.accumulateAndGet(server.memory.usedBytes(), Math::max);
            }
            return client.call("EXEC").line();
          }
        };

    for (Future<String> reply : threads.invokeAll(Collections.nCopies(8, transaction))) {
      assertEquals("*" + commands, reply.get());
    }
    assertTrue(peak.get() < MAX_BYTES * 5 / 4, peak + " bytes");
  }

  @Test
  void message_countsOnceForAllSubscribers() throws IOException {
    server.config.clientsMaxMemoryBytes = 24 << 20;
    String payload = "m".repeat(1_000_000);
    List<RawClient> subscribers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      subscribers.add(new RawClient(server.address, InetAddress.getLoopbackAddress(), 64 << 10));
      subscribers.get(i).ask("SUBSCRIBE", "c");
    }
    try (RawClient publisher = server.client()) {
      for (int i = 0; i < 10; i++) {
        assertEquals(":8", publisher.ask("PUBLISH", "c", payload));
      }
    }

    assertTrue(server.memory.usedBytes() < 12_000_000, server.memory.usedBytes() + " bytes");
    String all = RawClient.array("message", "c", payload).repeat(10);
    for (RawClient subscriber : subscribers) {
      subscriber.expect(all).close();
    }
  }

  @Test
  void readsInATransaction_countTheirReplies_notTheWholeString() throws IOException {
    try (RawClient client = server.client()) {
      client.ask("SET", "bits", "\177".repeat(1 << 20));

      client.send(
          "MULTI\r\n"
              + "GETBIT bits 1\r\n".repeat(100)
              + "SETBIT bits 1 0\r\nGETBIT bits 1\r\nEXEC\r\n");

      client.expect(
          "+OK\r\n" + "+QUEUED\r\n".repeat(102) + "*102\r\n" + ":1\r\n".repeat(101) + ":0\r\n");
    }
  }
}
