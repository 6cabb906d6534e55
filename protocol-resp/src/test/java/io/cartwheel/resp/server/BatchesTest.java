package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.request.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pipeline on one collection travels in few requests, and is as if it did not. */
@Timeout(60)
class BatchesTest {
  @Test
  void pipelineOnOneKey_keepsItsOrderAndItsErrors_inFewRequests() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      client.send("RPUSH l a\r\nHSET l f v\r\nRPUSH l b\r\nLPOP l\r\nLPOP l\r\n".repeat(40));

      client.expect(
          ":1\r\n-WRONGTYPE Operation against a key holding the wrong kind of value\r\n:2\r\n$1\r\na\r\n$1\r\nb\r\n"
              .repeat(40));
      assertTrue(server.coordinator.requests() < 50, server.coordinator.requests() + " requests");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LPUSH k a      | LTRIM k 1 0                    | :1 | +OK
          ZADD k 1 a     | ZREMRANGEBYSCORE k -inf 1      | :1 | :1
          SET k v        | SET k w                        | +OK | +OK
          APPEND k v     | GETDEL k                       | :1 | $1,v
          HSET k f v     | PEXPIREAT k 1                  | :1 | :1
          """)
  void pipelineOnOneKey_isBatchedWhateverTheCommand(
      String first, String second, String firstReply, String secondReply) throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      // An answer that comes at once leaves nothing to batch.
      server.faults.answers = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);
      client.send((first + "\r\n" + second + "\r\n").repeat(100));
      client.expect((firstReply + "," + secondReply + ",").replace(",", "\r\n").repeat(100));
      assertTrue(server.coordinator.requests() < 50, server.coordinator.requests() + " requests");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "HSET k f v, true",
    "SADD k a, true",
    "ZADD k CH 1 a, true",
    "ZADD k NX 1 a, false",
    "HSETNX k f v, false",
    "HINCRBY k f 1, false",
    "LPUSH k a, false"
  })
  void onlyOverwritesOfElements_mayBeRetried(String command, boolean mayBeRetried)
      throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      client.send(command + "\r\n").expect(":1\r\n");
      assertEquals(mayBeRetried, server.coordinator.lastWrite.kind().isRepeatable());
    }
  }

  @Test
  void commandOfSeveralSteps_endsBeforeTheNextBegins() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      client.send("RPUSH l" + " a".repeat(9_000) + "\r\n").expect(":9000\r\n");

      client.send("RPUSH l a\r\nLPOP l 20000\r\nLPOP l x\r\nLPUSH l b\r\nLPUSH l c\r\nLLEN l\r\n");

      client.expect(":9001\r\n*9001\r\n" + "$1\r\na\r\n".repeat(9_001));
      client.expect("-ERR value is out of range, must be positive\r\n:1\r\n:2\r\n:2\r\n");
    }
  }

  @Test
  void failure_isToldToEachCommand() throws Exception {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      server.coordinator.failWith(new Failure.Busy("now"));
      client.send("SADD s a\r\n".repeat(3)).expect("-BUSY now\r\n".repeat(3));
      server.coordinator.failWith(null);
      client.send("SADD s a\r\n".repeat(2)).expect(":1\r\n:0\r\n");
    }
  }

  @Test
  void manyConnectionsOnOneKey_eachGetTheirOwnReplies_alsoBehindLongOnes() throws Exception {
    String value = "v".repeat(20_000);
    try (TestServer server = new TestServer()) {
      List<RawClient> clients = new ArrayList<>();
      for (int c = 0; c < 20; c++) {
        clients.add(server.client());
        clients
            .get(c)
            .send("HSET h long " + value + " f" + c + " " + 1_000 * c + "\r\n")
            .expect(c == 0 ? ":2\r\n" : ":1\r\n");
      }
      for (int c = 0; c < clients.size(); c++) {
        // PING keeps a connection's commands from forming a batch of their own.
        clients.get(c).send(("HINCRBY h f" + c + " 1\r\nHGET h long\r\nPING\r\n").repeat(20));
      }
      for (int c = 0; c < clients.size(); c++) {
        try (RawClient client = clients.get(c)) {
          for (int i = 1; i <= 20; i++) {
            client.expect(":" + (1_000 * c + i) + "\r\n$20000\r\n" + value + "\r\n+PONG\r\n");
          }
        }
      }
      // Each connection reads and writes by turns: by itself it could save no request.
      assertTrue(server.coordinator.requests() < 820, server.coordinator.requests() + " requests");
    }
  }
}
