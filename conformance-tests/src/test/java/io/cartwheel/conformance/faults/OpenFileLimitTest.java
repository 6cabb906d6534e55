package io.cartwheel.conformance.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that may open fewer files than {@code maxclients}. */
@Timeout(120)
@Tag("long")
@Tag("faults")
class OpenFileLimitTest {
  private static final int LIMIT = 512;
  private static final int HTTP_PORT_OFFSET = 2_000;

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"auto", "nio"})
  void moreIdleConnectionsThanFiles_areRefused_andTheEngineStillOpensFiles(String io)
      throws Exception {
    int port = TestCluster.freePorts(1).get(0);
    Path log = directory.resolve("log");
    Process node =
        new ProcessBuilder(
                "bash",
                "-c",
                "ulimit -n " + LIMIT + " && exec deploy/bin/cartwheel server \"$@\"",
                "bash",
                "-Dresp.port=" + port,
                "-Dnode.io=" + io,
                "-Dnode.loops=2",
                "-Dnode.data-dir=" + directory.resolve("data"))
            .directory(LocalCluster.CHECKOUT.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    List<RawClient> clients = new ArrayList<>();
    try {
      Await.until("the node serves", 60_000, () -> read(log).contains("serving"));
      RawClient first = new RawClient(port);
      clients.add(first);
      assertEquals("+PONG", first.ask("PING"));
      while (clients.size() < 2 * LIMIT) {
        clients.add(new RawClient(port));
      }

      assertEquals("-ERR max number of clients reached\r\n", clients.get(2 * LIMIT - 1).read());
      // With so few files, the HTTP port keeps fewer than its 64 connections.
      for (int i = 0; i < 63; i++) {
        clients.add(new RawClient(port + HTTP_PORT_OFFSET));
      }
      assertTrue(clients.get(2 * LIMIT).isClosedByServer());
      assertEquals("+OK", first.ask("SET", "k", "v"));
      assertEquals("+OK", first.ask("SAVE"));
      assertTrue(read(log).contains("maxclients is lowered from 10000 to"), read(log));
    } finally {
      node.destroyForcibly().waitFor();
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
