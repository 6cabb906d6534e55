package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TxnTest {
  private static final String NONE = "*0\r\n";

  private TestServer server;
  private RawClient client;

  @BeforeEach
  void start() throws Exception {
    server = new TestServer();
    client = server.client();
  }

  @AfterEach
  void stop() throws Exception {
    client.close();
    server.close();
  }

  /** The keys are in one slot with the hash tag, and in several without. */
  @ParameterizedTest
  @ValueSource(strings = {"{t}", ""})
  void writesTakeEffect_onlyIfAllComparisonsHold(String tag) throws Exception {
    String writes = " SET #b 2 DEL #a CALL 4 RPUSH #l x y\r\n";
    client.send("SET #a 1\r\nSADD #s m\r\n".replace("#", tag)).expect("+OK\r\n:1\r\n");

    client.send(("TXN IF #a EQ 1 IF #b XX IF #a NX" + writes).replace("#", tag));
    client.expect("*3\r\n:2\r\n" + NONE + NONE);
    client.send(("TXN IF #s EQ m" + writes).replace("#", tag));
    client.expect("*3\r\n:1\r\n" + NONE + NONE);

    client.send(("txn if #a eq 1 IF #b NX IF #s XX" + writes).replace("#", tag));
    client.expect("*3\r\n:0\r\n" + NONE + "*3\r\n+OK\r\n:1\r\n:2\r\n");
    client.send("MGET #a #b\r\n".replace("#", tag)).expect("*2\r\n$-1\r\n$1\r\n2\r\n");
  }

  @Test
  void failedComparison_returnsTheTokenWithWhichARetrySucceeds() throws Exception {
    client.send("SET a 1\r\nGET a CONTEXT\r\n").expect("+OK\r\n*2\r\n");
    String stale = client.bulk();
    client.expect("$1\r\n1\r\n");
    client.send("SET a 1\r\n").expect("+OK\r\n");

    client.send("TXN IF a TOKEN " + stale + " GET a SET a 2 SET b 2\r\n");
    client.expect("*3\r\n:1\r\n*1\r\n*2\r\n");
    String current = client.bulk();
    client.expect("$1\r\n1\r\n" + NONE);

    client.send("TXN IF a TOKEN " + current + " GET a SET a 2 SET b 2\r\n");
    client.expect("*3\r\n:0\r\n*1\r\n" + RawClient.array(current, "1") + "*2\r\n+OK\r\n+OK\r\n");
  }

  @Test
  void badItems_areRefused_andNothingIsWritten() throws Exception {
    for (String itemAndError :
        new String[] {
          "SET a 1 IF a NX|ERR syntax error",
          "SET a 1 GET a|ERR syntax error",
          "IF a EQ|ERR syntax error",
          "IF a LIKE 1 SET a 1|ERR syntax error",
          "SET a 1 SET b|ERR syntax error",
          "SET a 1 CALL 3 INCR b|ERR syntax error",
          "SET a 1 CALL -1 INCR b|ERR syntax error",
          "SET a 1 CALL 1 NOSUCH|ERR unknown command 'NOSUCH' in CALL",
          "SET a 1 CALL 1 INCR|ERR wrong number of arguments for 'incr'",
          "SET a 1 CALL 3 INCRBY b x|ERR value is not an integer",
          "SET a 1 CALL 1 FLUSHALL|ERR 'flushall' is not allowed in CALL",
          "SET a 1 CALL 3 TXN DEL b|ERR 'txn' is not allowed in CALL",
          "IF a TOKEN nonsense SET a 1|BADCONTEXT"
        }) {
      String[] parts = itemAndError.split("\\|", -1);
      String reply = client.send("TXN " + parts[0] + "\r\n").line();
      assertTrue(reply.startsWith("-" + parts[1]), parts[0] + ": " + reply);
    }
    assertEquals(":0", client.send("DBSIZE\r\n").line());
  }

  @Test
  void keysOfAllItems_areKnownToClients_andKeepTheirOrder() throws Exception {
    client.send("COMMAND GETKEYS TXN IF a NX GET b SET c v CALL 4 SMOVE d e m\r\n");
    client.expect(RawClient.array("a", "b", "c", "d", "e"));

    client.send("HOLD n\r\nSET n 5\r\nTXN CALL 2 INCR n DEL other\r\nGET n\r\n");
    server.awaitHeld(1);
    server.answer(0, "held");
    client.expect("$4\r\nheld\r\n+OK\r\n*3\r\n:0\r\n" + NONE + "*2\r\n:6\r\n:0\r\n$1\r\n6\r\n");
  }
}
