package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Commands that wait for their turn stay within {@code clients.max-memory}. */
class CommandMemoryTest {
  private static final int LIMIT_BYTES = 8 << 20;
  private static final String LARGE = "x".repeat(500_000);

  @Test
  void longCommandsBehindABlockedOne_waitInTheSocket() {
    LoneFrontEnd node = new LoneFrontEnd(1, SessionThreshold.STANDARD);
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES;
    LoneFrontEnd.Client client = node.connect().add(Reply.NULL_ARRAY, "BLPOP", "empty", "1");
    IntStream.range(0, 40).forEach(i -> client.add(Reply.bulk(LARGE), "ECHO", LARGE));

    client.send();
    node.awaitReplies();

    assertTrue(client.isAnswered(), "the client is closed");
    assertTrue(node.peakBytes <= LIMIT_BYTES, node.peakBytes + " bytes were held");
    node.close();
  }
}
