package io.cartwheel.server.migration.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamPagesTest {
  private static final long SOURCE_SECONDS = 1_000_000_000;
  private static final long IDLE_MILLIS = 3_600_000;

  @Test
  void idleTime_countsBackFromTheClockOfTheSource() throws IOException {
    Deque<Part> parts = new ArrayDeque<>();
    try (FakeRedis source = new FakeRedis(StreamPagesTest::answer);
        RedisConnection connection = RedisConnection.openKeptAlive(source.url())) {
      StreamPages pages =
          new StreamPages(connection, new Pager(connection, 1), "XRANGE", new byte[] {'k'});
      pages.readPage(parts);
      pages.readPage(parts);
    }

    long seenMillis = ((Part.GroupConsumer) parts.getLast()).seenMillis();
    assertEquals(SOURCE_SECONDS * 1_000.0 - IDLE_MILLIS, (double) seenMillis, 60_000);
  }

  private static String answer(List<String> words) {
    return switch (words.get(words.get(0).equals("XINFO") ? 1 : 0)) {
      case "XRANGE" -> "*0";
      case "STREAM" -> array("+last-generated-id", "+0-0", "+length", ":0");
      case "GROUPS" -> array(array("+name", "+group", "+last-delivered-id", "+0-0"));
      case "CONSUMERS" -> array(array("+name", "+worker", "+idle", ":" + IDLE_MILLIS));
      case "TIME" -> array("+" + SOURCE_SECONDS, "+0");
      default -> "+OK";
    };
  }

  private static String array(String... items) {
    return "*" + items.length + "\r\n" + String.join("\r\n", items);
  }
}
