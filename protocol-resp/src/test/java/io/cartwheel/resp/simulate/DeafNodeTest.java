package io.cartwheel.resp.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.message.Attempt;
import io.cartwheel.cluster.message.TransactionMessages;
import io.cartwheel.cluster.node.NodeProbe;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.shard.Ring;
import io.cartwheel.cluster.version.RequestId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that can send but not receive counts as failed as soon as a paused one. */
@Tag("long")
@Tag("simulation")
class DeafNodeTest {
  private static final int KEYS = 6;
  private static final int HEARTBEAT_MILLIS = TestSettings.TIMEOUTS.heartbeatInterval();

  /** The fault begins at so many points between two heartbeats. */
  private static final int PHASES = 4;

  /** The load goes on until both sides have found each other unreachable. */
  private static final long LOAD_MILLIS = 2_000;

  /** Clients pause at random, so two runs differ by up to this much. */
  private static final long JITTER_MILLIS = 50;

  /**
   * The locks of a silent executor end "within about three" seconds (reference/transactions.md).
   */
  private static final long MAX_LOCKED_MILLIS = 3_200;

  @TempDir Path directory;

  @Test
  void linearizableKeys() throws IOException {
    compare(Consistency.LINEARIZABLE);
  }

  @Test
  void transactionalKeys() throws IOException {
    compare(Consistency.TRANSACTIONAL);
  }

  @Test
  void eventualKeys() throws IOException {
    compare(Consistency.EVENTUAL);
  }

  @Test
  void deafNode_getsNoLock_andBecomesUnreachable() {
    Simulation simulation = Simulation.startSteady(3, 1, Consistency.TRANSACTIONAL, directory);
    try {
      SimulatedNode victim = simulation.nodes.get(0);
      SimulatedNode owner = simulation.nodes.get(1);
      Ring ring = NodeProbe.ring(owner.process().node());
      NodeName name = new NodeName(victim.name);
      Key key = new Key(new byte[] {'k'});
      Owners owners = ring.ownersOf(key);
      Attempt attempt = new Attempt(new RequestId(1, 0), name, 1, List.of(ring.self()));
      Runnable repair = deafen(simulation, victim);
      simulation.await("verdict", () -> ring.health().isDeaf(name));

      simulation.network.inject(
          victim.address,
          owner.address,
          new TransactionMessages.Open(
              0, owners.partition(), owners.epoch(), key, attempt, Setup.N));
      simulation.time.advanceMillis(3L * HEARTBEAT_MILLIS);

      assertFalse(ring.health().isReachable(name));
      repair.run();
      simulation.time.advanceMillis(MAX_LOCKED_MILLIS);
      assertEquals(0, owner.count("transaction.broken-locks"));
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  private void compare(Consistency level) throws IOException {
    long paused = 0;
    long deaf = 0;
    for (int phase = 0; phase < PHASES; phase++) {
      paused = Math.max(paused, longestWaitMillis(level, phase, false));
      deaf = Math.max(deaf, longestWaitMillis(level, phase, true));
    }
    String waits = level + ": longest wait " + deaf + " ms if deaf, " + paused + " ms if paused";
    System.out.println(waits);
    // Writes leave a paused node early, but a deaf one looks like a slow link at first.
    long limit =
        TestSettings.TIMEOUTS.heartbeatTimeout()
            + (level == Consistency.EVENTUAL ? 0 : HEARTBEAT_MILLIS + JITTER_MILLIS);
    assertTrue(deaf <= limit && paused <= MAX_LOCKED_MILLIS, waits);
  }

  private long longestWaitMillis(Consistency level, int phase, boolean isDeaf) throws IOException {
    Setup setup = new Setup(phase, 3, 1, Set.of(), true);
    Path own = Files.createTempDirectory(directory, "run");
    Simulation simulation =
        level == Consistency.LINEARIZABLE
            ? Simulation.startStrict(setup, own, false)
            : Simulation.start(setup, own);
    try {
      if (level == Consistency.TRANSACTIONAL) {
        simulation.setLevel("default", level);
      }
      simulation.time.advanceMillis(2_000 + phase * HEARTBEAT_MILLIS / PHASES);
      List<SteadyClient> clients = new ArrayList<>();
      for (SimulatedNode node : simulation.nodes) {
        for (int key = 0; key < KEYS; key++) {
          clients.add(new SteadyClient(simulation, node, 100, "SET", "k" + key, node));
        }
      }
      simulation.time.advanceMillis(HEARTBEAT_MILLIS);
      SimulatedNode victim = simulation.nodes.get(0);
      Runnable repair = isDeaf ? deafen(simulation, victim) : victim.pause();
      simulation.time.advanceMillis(LOAD_MILLIS);
      clients.forEach(SteadyClient::stop);
      clients.removeIf(client -> client.node == victim);
      long longest =
          clients.stream().mapToLong(SteadyClient::finishWithoutErrors).max().orElseThrow();
      repair.run();
      simulation.awaitConvergence();
      return longest;
    } finally {
      simulation.nodes.forEach(SimulatedNode::close);
    }
  }

  private static Runnable deafen(Simulation simulation, SimulatedNode victim) {
    simulation.nodes.stream()
        .filter(node -> node != victim)
        .forEach(node -> simulation.network.mute(node.address, victim.address));
    return simulation.network::heal;
  }
}
