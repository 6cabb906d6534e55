package io.cartwheel.conformance.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares a cluster with the newest Redis and Valkey, which the group migration installs. */
@Tag("long")
@Tag("migration")
@ExtendWith(SharedCluster.class)
@Timeout(120)
@ParameterizedClass
@CsvSource({"redis-8.8.0, increx", "valkey-9.1.0, client|capa"})
class NewerServersTest {
  private static final String PREFIX = "newer:";

  @TempDir private Path directory;

  private final String release;
  private final String newCommand;
  private RealRedis server;

  NewerServersTest(String release, String newCommand) {
    this.release = release;
    this.newCommand = newCommand;
  }

  @BeforeEach
  void startServer() {
    String program = release.substring(0, release.indexOf('-')) + "-server";
    Path path = LocalCluster.CHECKOUT.resolve(".cartwheel/servers/" + release + "/bin/" + program);
    assumeTrue(Files.isExecutable(path), release + " is missing; deploy/bin/test installs it");
    server = RealRedis.start(path.toString(), directory);
  }

  @AfterEach
  void stopServer() {
    if (server != null) {
      server.close();
    }
  }

  @Test
  void transcript_hasTheSameRepliesAndNotifications(TestCluster cluster) throws IOException {
    try (RawClient theirs = new RawClient(server.port());
        RawClient theirEvents = listener(server.port());
        RawClient ours = new RawClient(cluster.node(0).port());
        RawClient ourEvents = listener(cluster.node(1).port())) {
      for (String line : Script.lines(release + "-transcript.txt")) {
        String[] words = Script.words(line.substring(0, line.indexOf(" => ")).replace("@", PREFIX));
        assertEquals(theirs.ask(words), ours.ask(words), line);
      }
      theirEvents.send("PING");
      List<String> expected = new ArrayList<>();
      List<String> heard = new ArrayList<>();
      for (String event = theirEvents.read(); !event.contains("pong"); event = theirEvents.read()) {
        expected.add(event);
        heard.add(ourEvents.read());
      }
      assertEquals(byKey(expected), byKey(heard));
    } finally {
      ask(cluster.node(1).port(), "CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  private static RawClient listener(int port) throws IOException {
    RawClient listener = new RawClient(port);
    listener.call("CONFIG", "SET", "notify-keyspace-events", "KAn");
    listener.call("PSUBSCRIBE", "__keyspace@0__:" + PREFIX + "*");
    return listener;
  }

  /** Only the events of one key have an order. */
  private static Map<String, List<String>> byKey(List<String> messages) {
    Map<String, List<String>> events = new TreeMap<>();
    for (String message : messages) {
      List<String> parts = RawClient.elements(message);
      events.computeIfAbsent(parts.get(2), key -> new ArrayList<>()).add(parts.get(3));
    }
    return events;
  }

  @Test
  void newCommand_isDescribedAsThere(TestCluster cluster) throws IOException {
    assertEquals(description(server.port()), description(cluster.node(0).port()));
  }

  /** Flags and categories are sets, so the words are sorted. */
  private List<String> description(int port) throws IOException {
    return ask(port, "COMMAND", "INFO", newCommand).lines().sorted().toList();
  }

  @Test
  void reference_listsEveryCommandThatIsMissing(TestCluster cluster) throws IOException {
    String page = Files.readString(LocalCluster.CHECKOUT.resolve("docs/reference/commands.md"));
    String listed = page.substring(page.indexOf("## Not implemented")).toLowerCase(Locale.ROOT);
    Set<String> unlisted = commandNames(server.port());
    unlisted.removeAll(commandNames(cluster.node(0).port()));

    unlisted.removeIf(name ->
        listed.contains("`" + name.replace('|', ' ') + "`")
            || listed.contains("`" + name.replaceFirst("\\|.*", "") + "`"));

    assertEquals(Set.of(), unlisted, "add them to newer-commands.txt");
  }

  private static Set<String> commandNames(int port) throws IOException {
    Set<String> names = new TreeSet<>();
    RawClient.elements(ask(port, "COMMAND", "LIST"))
        .forEach(name -> names.add(RawClient.text(name).toLowerCase(Locale.ROOT)));
    return names;
  }

  private static String ask(int port, String... words) throws IOException {
    try (RawClient client = new RawClient(port)) {
      return client.call(words);
    }
  }
}
