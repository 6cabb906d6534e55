package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Tag("backup")
class RestoredImportTest extends BackupFixture {
  private static final Map<String, String> DURABLE =
      Map.of("storage.engine", "memory-log", "node.name", "one");

  private static String awaitState(RedisConnection node, String states) throws IOException {
    while (true) {
      String status = ask(node, "RING IMPORT STATUS");
      if (status.matches("(?s)state=(" + states + ") .*")) {
        return status;
      }
      Retries.sleep(20);
    }
  }

  @Test
  @Timeout(180)
  void import_endsInAClusterThatStartsOnCheckpoints_andCanBeStartedAgain() throws IOException {
    RedisConnection source = node();
    RedisConnection original = connect(new OneNode(temporary.resolve("original"), DURABLE));
    String start = "RING IMPORT START " + source.url() + " MODE SCAN";
    run(source, "SET a 1");
    run(original, start);
    awaitState(original, "following");
    run(original, "SAVE");
    run(source, "SET a 2");

    RedisConnection restored;
    try (Stream<Path> checkpoints = Files.list(temporary.resolve("original/checkpoints"))) {
      restored = connect(new OneNode(checkpoints.findFirst().orElseThrow(), DURABLE));
    }

    String status = awaitState(restored, "failed");
    assertTrue(status.contains("checkpoints"), status);
    assertEquals("1", ask(restored, "GET a"));
    run(restored, start + " ONCE");
    awaitState(restored, "done");
    assertEquals("2", ask(restored, "GET a"));
  }
}
