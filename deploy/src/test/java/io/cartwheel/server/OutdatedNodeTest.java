package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.client.OutdatedNodeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A tool that meets an older node names the next step, and sends it nothing but questions. */
class OutdatedNodeTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "doctor,                  1.6.0, 7, use the tools of 1.6.0",
    "config set timeout 5,    0.1.0, 1, use the tools of 0.1.0",
    "backup create DIR,       1.6.0, 7, use the tools of 1.6.0",
    "backup create DIR,       1.7.0, 7, finish the upgrade",
    "ring --wait commit,      1.7.0, 7, finish the upgrade"
  })
  void olderNode_isRefused(String command, String release, int version, String advice)
      throws Exception {
    String info =
        "cartwheel_version:%s\r\npartitions:256\r\ncluster_version:%d".formatted(release, version);
    List<String> received = new CopyOnWriteArrayList<>();
    try (FakeRedis node =
        new FakeRedis(words -> {
          received.add(String.join(" ", words));
          return words.getFirst().equals("INFO") ? "$" + info.length() + "\r\n" + info : "+OK";
        })) {
      String line = command.replace("DIR", directory.toString()) + " -p " + node.url().port();

      CliRun run = CliRun.of(line);

      assertEquals(1, run.code(), run.err());
      assertTrue(run.err().contains(advice), run.err());
      received.removeIf(words -> words.matches("INFO .*|PING|RING NODES"));
      assertEquals(List.of(), received);
    }
  }

  @Test
  void laterRelease_andNodeWithoutARing_areAccepted() {
    assertDoesNotThrow(() ->
        OutdatedNodeException.checkClusterVersion(
            Map.of("cartwheel_version", "1.10.0", "partitions", "0", "cluster_version", "1")));
  }
}
