package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replies that are collected from many pages. The server checks at its end that none has leaked.
 */
@NullMarked
@Tag("slow")
class CollectedRepliesTest {
  private static final int KEYS = 3_000;
  private static final String TOO_LONG =
      "-ERR the reply exceeds three quarters of clients.max-memory";

  private TestServer server;
  private RawClient client;

  /** The names take about 630 KB. */
  @BeforeEach
  void start() throws IOException {
    server = new TestServer();
    client = server.client();
    StringBuilder writes = new StringBuilder();
    for (int i = 0; i < KEYS; i++) {
      writes.append("SET {a}%0197d v\r\n".formatted(i));
    }
    client.send(writes.toString()).expect("+OK\r\n".repeat(KEYS));
    server.config.clientsMaxMemoryBytes = 1 << 20;
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"KEYS *", "SCAN 0 COUNT 1000000", "CLUSTER GETKEYSINSLOT 15495 1000000"})
  void replyThatCannotFit_isRefused_andTheConnectionGoesOn(String command) throws IOException {
    server.config.clientsMaxMemoryBytes = 512 << 10;

    String reply = client.send(command + "\r\n").line();

    assertTrue(reply.startsWith(TOO_LONG), reply);
    expectKeys(client.send("KEYS *7\r\n"), KEYS / 10);
  }

  @Test
  void repliesOfOneExec_shareTheLimit_andItsWritesRun() throws IOException {
    client.send("MULTI\r\n" + "KEYS *7\r\n".repeat(20) + "SET written 1\r\nEXEC\r\n");

    assertTrue(client.expect("+OK\r\n" + "+QUEUED\r\n".repeat(21)).reply().contains(TOO_LONG));
    client.send("EXISTS written\r\n").expect(":1\r\n");
  }

  @Test
  void pipelinedReplies_thatFitOnlyOneByOne_allArrive() throws IOException {
    client.send("KEYS *\r\n".repeat(8));

    for (int i = 0; i < 8; i++) {
      expectKeys(client, KEYS);
    }
  }

  @Test
  void script_countsItsReplyTowardsItsOwnLimit_andWritesNothing() throws IOException {
    server.config.transactionMaxBytes = 400 << 10;

    String reply =
        client.ask("EVAL", "redis.call('SET', 'written', 1) return #redis.call('KEYS', '*')", "0");

    assertTrue(reply.contains("transaction.max-memory"), reply);
    client.send("EXISTS written\r\n").expect(":0\r\n");
  }

  private static void expectKeys(RawClient reader, int count) throws IOException {
    reader.expect("*" + count + "\r\n");
    for (int i = 0; i < count; i++) {
      assertEquals(200, reader.bulk().length());
    }
  }
}
