package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.injection.FaultyCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Five libraries with their defaults, and redis-cli, use a gateway while a member fails. */
@NullMarked
@Tag("long")
@Tag("apps")
@Timeout(900)
class GatewayFailoverTest {
  @Test
  void transactionalKeys_noCommandFailsOrRunsTwice() throws Exception {
    assertEquals(List.of(), errorsAt("transactional"));
  }

  @Test
  void linearizableKeys_noCommandFailsOrRunsTwice() throws Exception {
    assertEquals(List.of(), errorsAt("linearizable"));
  }

  @Test
  void eventualKeys_onlyIncrementsInFlightFail() throws Exception {
    for (String error : errorsAt("eventual")) {
      assertTrue(error.contains("NOQUORUM"), error);
    }
  }

  /** Takes the clients through every event, prints their gaps, and returns the errors they saw. */
  private static List<String> errorsAt(String level) throws Exception {
    Applications.assumeInstalled();
    FaultyCluster cluster =
        FaultyCluster.prepareWithSpare(
            3, "node.loops=1", "cluster.partitions=32", "keyspaces.default.consistency=" + level);
    List<Outcome> outcomes = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    try (Rig rig = new Rig(cluster, false)) {
      cluster.awaitSettled();
      rig.directPort = cluster.node(3).startAsGateway().port();
      Path replies = rig.directory().resolve("redis-cli.out");
      Process cli =
          new ProcessBuilder(
                  "redis-cli", "-p", "" + rig.directPort, "-r", "-1", "-i", "0.05", "INCR", "cli")
              .redirectErrorStream(true)
              .redirectOutput(replies.toFile())
              .start();
      try {
        for (Event event : Event.values()) {
          outcomes.addAll(
              Trial.run(rig, event, Client.all(false, Client.Way.DIRECT), (client, role) -> true));
        }
        assertTrue(cli.isAlive(), "redis-cli has lost its connection");
      } finally {
        cli.destroyForcibly().waitFor();
      }
      errors.addAll(errorsIn(Files.readAllLines(replies), !level.equals("eventual")));
    }
    System.out.println(Outcome.table(outcomes));
    for (Outcome outcome : outcomes) {
      assertTrue(
          outcome.hasRecovered() && outcome.doubled() == 0 && outcome.violations().isEmpty(),
          outcome.toString());
      errors.addAll(outcome.errors());
    }
    return errors;
  }

  private static List<String> errorsIn(List<String> replies, boolean countsExactly) {
    List<String> counts = replies.stream().filter(line -> line.matches("\\d+")).toList();
    assertFalse(counts.isEmpty(), replies.toString());
    if (countsExactly) {
      assertEquals(
          IntStream.rangeClosed(1, counts.size()).mapToObj(String::valueOf).toList(), counts);
    }
    return replies.stream().filter(line -> !line.matches("\\d*")).toList();
  }
}
