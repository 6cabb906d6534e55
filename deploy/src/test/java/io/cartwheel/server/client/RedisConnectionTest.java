package io.cartwheel.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class RedisConnectionTest {
  /** Redis quotes the first 128 bytes of the arguments. */
  @Test
  void serverWithoutAuth_doesNotGetTheStartOfThePasswordIntoTheMessage() throws IOException {
    String unknown = "ERR unknown command 'AUTH'";
    try (FakeRedis server =
        new FakeRedis(words ->
            "-" + unknown + ", with args beginning with: '" + words.get(1).substring(0, 128))) {
      ServerUrl url = server.url().withPassword("secret".repeat(50));

      IOException failure = assertThrows(IOException.class, () -> RedisConnection.open(url));

      assertEquals(unknown + " (from " + server.url() + ")", failure.getMessage());
    }
  }

  @Test
  void arrayOfShortStrings_countsAsAWhole_andTheConnectionStaysUsable() throws IOException {
    String array = "*100" + "\r\n$10\r\n0123456789".repeat(100);
    try (FakeRedis server = new FakeRedis(words -> words.contains("PING") ? ":0" : array);
        RedisConnection connection = RedisConnection.open(server.url())) {
      connection.send("KEYS", "*");

      assertThrows(TooLargeException.class, () -> connection.receive(999));
      assertEquals(Reply.ZERO, connection.call("PING"));
    }
  }
}
