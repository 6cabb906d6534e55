package io.cartwheel.server.migration.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class ReplicationLinkTest {
  private static final String ID = "a".repeat(40);

  @TempDir Path directory;

  @Test
  void partialResync_asksForTheNextByte_underTheGivenName_andTakesANewId() throws IOException {
    String promoted = "b".repeat(40);
    List<String> expected = List.of("xsync", ID, "8");
    try (FakeRedis master =
            new FakeRedis(words -> words.equals(expected) ? "\n\n+CONTINUE " + promoted : "+OK");
        RedisConnection connection = RedisConnection.open(master.url())) {
      assertEquals(
          new ReplicationLink.Start(new StreamOffset(promoted, 7), false),
          new ReplicationLink(connection).synchronize("xsync", new StreamOffset(ID, 7)));
    }
  }

  @Test
  void snapshot_isSpooledWithoutItsFraming_andWhatFollowsIsCommands() throws IOException {
    String answer = "+FULLRESYNC " + ID + " 5\r\n\n\n$3\r\nrdb*0";
    try (FakeRedis master = new FakeRedis(words -> words.contains("PSYNC") ? answer : "+OK");
        RedisConnection connection = RedisConnection.open(master.url());
        Spool spool = new Spool(new SpoolSpace(directory, 1_000, () -> true), () -> {})) {
      ReplicationLink link = new ReplicationLink(connection);

      assertEquals(
          new ReplicationLink.Start(new StreamOffset(ID, 5), true),
          link.synchronize("PSYNC", null));
      link.receiveSnapshot(spool);
      spool.endSnapshot();
      assertEquals(4, link.receiveCommands(spool));

      assertEquals("rdb", new String(spool.snapshot().readAllBytes(), US_ASCII));
      assertEquals("*0\r\n", new String(spool.commands().readNBytes(4), US_ASCII));
    }
  }
}
