package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.server.flow.SessionThreshold;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client that keeps sending is no part of an idle crowd, however much it holds. */
class SlowUploadTest {
  private static final int LIMIT_BYTES = 4 << 20;
  private static final int STEP_MILLIS = 250;

  private final LoneFrontEnd node = new LoneFrontEnd(1, SessionThreshold.STANDARD);

  @BeforeEach
  void limitMemory() {
    node.config.clientsMaxMemoryBytes = LIMIT_BYTES;
  }

  @AfterEach
  void allMemoryComesBack() {
    node.close();
  }

  @Test
  void upload_outlastsACrowdOfHalfSentCommands() {
    int bytes = LIMIT_BYTES / 4;
    LoneFrontEnd.Client client = node.connect().add(Reply.OK, "SET", "large", "v".repeat(bytes));
    upload(client, bytes, 15);
    node.time.advanceMillis(1_000);

    for (int i = 0; i < 200; i++) {
      withShortWords(node.connect(), 100_000).sendAllBut(100);
    }

    assertServed(client);
  }

  @Test
  void uploadsThatFitTogether_takeTurns_howeverLongOneTakes() {
    int bytes = LIMIT_BYTES * 2 / 5;
    LoneFrontEnd.Client first = withShortWords(node.connect(), bytes);
    LoneFrontEnd.Client second = withShortWords(node.connect(), bytes);
    upload(first, bytes, 40);
    upload(second, bytes, 40);

    assertServed(first);
    assertServed(second);
  }

  private static LoneFrontEnd.Client withShortWords(LoneFrontEnd.Client client, int bytes) {
    List<String> words = Collections.nCopies(bytes / 10_000 * 2, "v".repeat(5_000));
    return client.add(Reply.OK, "MSET", words);
  }

  /** Sends the last so many bytes of the client's command at a steady rate. */
  private void upload(LoneFrontEnd.Client client, int bytes, int seconds) {
    int steps = seconds * 1_000 / STEP_MILLIS;
    for (int step = 1; step <= steps; step++) {
      int keptBytes = bytes / steps * (steps - step);
      node.time.afterMillis((long) step * STEP_MILLIS, () -> client.sendAllBut(keptBytes));
    }
  }

  private void assertServed(LoneFrontEnd.Client client) {
    node.time.runUntil(() -> client.isAnswered() || !client.isConnected(), 120_000);
    assertTrue(client.isConnected(), "the client is closed");
    assertTrue(client.isAnswered(), client::toString);
  }
}
