package io.cartwheel.conformance.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.SharedCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The same commands at a real {@code redis-server} and at a cluster, each command at another of its
 * nodes: the replies are the same bytes. The commands stand in {@code redis-scripts.txt}.
 */
@ExtendWith(SharedCluster.class)
@Timeout(120)
class RedisDifferentialTest {
  /** What these do to a connection shows on it alone, so they all go to one. */
  private static final List<String> OF_CONNECTION = List.of("CLIENT", "HELLO", "RESET", "AUTH");

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({"2", "3"})
  void replies_areThoseOfRedisAtWhicheverNode(int protocol, TestCluster cluster) throws Exception {
    compareScripts(protocol, cluster.nodes());
  }

  @Test
  @Tag("slow")
  @Timeout(300)
  void repliesOfAGateway_areThoseOfRedis_andOfTheRecordings() throws Exception {
    try (TestCluster cluster = SharedCluster.start()) {
      TestNode gateway = SharedCluster.addGateway(cluster);
      compareScripts(2, Collections.nCopies(3, gateway));
      compareScripts(3, Collections.nCopies(3, gateway));
      for (String server : recordedServers()) {
        compareTranscript(server, gateway);
      }
    }
  }

  static List<String> recordedServers() {
    return List.of("redis", "redis-8.8.0", "valkey-9.1.0");
  }

  private void compareScripts(int protocol, List<TestNode> nodes) throws Exception {
    List<String> differences = new ArrayList<>();
    int compared = 0;
    try (RealRedis redis = RealRedis.reference(Files.createTempDirectory(directory, "redis"));
        RawClient theirs = new RawClient(redis.port());
        RawClient a = new RawClient(nodes.get(0).port());
        RawClient b = new RawClient(nodes.get(1).port());
        RawClient c = new RawClient(nodes.get(2).port())) {
      List<RawClient> ours = List.of(a, b, c);
      for (RawClient client : List.of(theirs, a, b, c)) {
        client.call("HELLO", Integer.toString(protocol));
      }
      for (String line : Script.lines("redis-scripts.txt")) {
        String[] words = Script.words(line.replace("@", "diff" + protocol + ":"));
        String expected = theirs.call(words);
        boolean ofConnection = OF_CONNECTION.contains(words[0]);
        String found = ours.get(ofConnection ? 0 : compared % 3).call(words);
        compared++;
        // The manual: commands that "need a member's data name a member to ask".
        boolean isReferred =
            words[0].equals("BGSAVE") && found.startsWith("-ERR this is a gateway");
        if (!expected.equals(found) && !isReferred) {
          differences.add(
              line
                  + "\n  redis:     "
                  + RawClient.shown(expected)
                  + "\n  cartwheel: "
                  + RawClient.shown(found));
        }
      }
    }
    System.out.println("compared " + compared + " replies with protocol " + protocol);
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
  }

  @ParameterizedTest
  @MethodSource("recordedServers")
  void commandsOfLaterVersions_answerAsWasRecorded(String server, TestCluster cluster)
      throws IOException {
    compareTranscript(server, cluster.node(0));
  }

  private static void compareTranscript(String server, TestNode node) throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      for (String line : Script.lines(server + "-transcript.txt")) {
        String command = line.substring(0, line.indexOf(" => "));
        assertEquals(
            line, command + " => " + client.ask(Script.words(command.replace("@", "later:"))));
      }
    }
  }

  @Test
  void words_areSplitAsWritten() {
    assertEquals(
        List.of("SET", "", "a b", "\r\n\u00ff"), List.of(Script.words("SET '' 'a b' \\r\\n\\xff")));
  }
}
