package io.cartwheel.conformance.operating;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Turkish has a decimal comma, and its {@code I} and {@code i} are different letters. The node runs
 * without the launcher, so its native code sees the locale too.
 */
@Timeout(300)
@Tag("slow")
class LocaleTest {
  private static final String LOCALE = "tr_TR.UTF-8";
  private static final String HOME = "café İI";

  @TempDir Path directory;

  @Test
  void nodeAndTools_workInTurkish_inADirectoryWithASpaceAndAnAccent() throws Exception {
    assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/tr_TR")), "needs the package locales");
    shell("localedef -i tr_TR -f UTF-8 ../" + LOCALE);
    assertEquals(",\n", shell("locale decimal_point"));
    Path config = directory.resolve("node.conf");
    Files.writeString(
        config, "cartwheel.node.data-dir = \"%s/%s/data\"".formatted(directory, HOME));
    try (TestCluster cluster = TestCluster.prepare(1, "cartwheel.cluster.partitions=16")) {
      TestNode node = cluster.node(0).without("cartwheel.node.data-dir").withConfig(config);
      environment().forEach(node::withVariable);
      node.start().awaitServing();

      assertTrue(node.ask("incrbyfloat", "price", "1.5").contains("1.5"));
      assertEquals("+OK", node.ask("SAVE"));
      assertTrue(node.ask("info", "EVERYTHING").matches("(?s).*storage_flushed\\w*:[1-9].*"));
      try (InputStream metrics =
          URI.create("http://" + node.httpAddress() + "/metrics").toURL().openStream()) {
        assertTrue(new String(metrics.readAllBytes(), UTF_8).contains("cartwheel_storage"));
      }

      String port = " --port " + node.port();
      assertTrue(shell("cartwheel ring" + port + " nodes").contains(":" + node.port()));
      shell("cartwheel backup create 'yedek ş'" + port);
      assertEquals(":1", node.ask("DEL", "price"));
      shell("cartwheel restore 'yedek ş'" + port);
      assertTrue(shell("cartwheel export döküm.rdb" + port + " && cat döküm.rdb").contains("1.5"));
      assertEquals(143, node.stop());
      assertEquals("No damage found.\n", shell("cartwheel salvage -Dnode.data-dir=data"));

      assertFalse(node.log().contains("Exception"), node.log());
      assertTrue(node.log().contains("Z INFO"), "the log is in UTC: " + node.log());
    }
  }

  private Map<String, String> environment() {
    return Map.of("LOCPATH", directory.toString(), "LC_ALL", LOCALE, "TZ", "Asia/Kathmandu");
  }

  /** Goes through a file, because this JVM's own locale may be unable to encode the accents. */
  private String shell(String command) throws Exception {
    Path script = directory.resolve("command.sh");
    Files.writeString(script, "mkdir -p '%s' && cd '%s' && %s".formatted(HOME, HOME, command));
    ProcessBuilder builder =
        new ProcessBuilder("bash", script.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().putAll(environment());
    builder
        .environment()
        .put("PATH", LocalCluster.CHECKOUT + "/deploy/bin:" + System.getenv("PATH"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), command + ": " + output);
    return output;
  }
}
