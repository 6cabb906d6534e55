package io.cartwheel.conformance.consistency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.powerloss.Machines;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Registers, locks, counters and bank transfers at the members and two gateways of a transactional
 * cluster, under partitions, double failures and power losses.
 */
@Tag("long")
@Tag("faults")
@Timeout(1_800)
class TransactionalHistoryTest {
  private static final int ROUNDS = Integer.getInteger("cartwheel.rounds", Tier.size(1, 1, 5));
  private static final int GATEWAYS = 2;

  /** Longer than every timeout by which a lock could end, or a fallback could count. */
  private static final long OUTAGE_MILLIS = 6_000;

  private final SplittableRandom random = new SplittableRandom(Tier.firstSeed(1));
  private FaultyCluster faulty;
  private RegisterClients clients;
  private Bank bank;

  @ParameterizedTest
  @CsvSource({"3, everysec", "3, always", "5, everysec", "5, always"})
  void histories_areStrictlySerializable(int members, String fsync) throws Exception {
    try (FaultyCluster cluster =
            FaultyCluster.prepareWithOthers(
                members,
                GATEWAYS,
                "cartwheel.cluster.partitions=32",
                "cartwheel.keyspaces.default.consistency=transactional",
                "cartwheel.keyspaces.default.conflicts=newest",
                "cartwheel.keyspaces.default.fsync=" + fsync);
        Machines machines = Machines.of(cluster.members())) {
      assumeTrue(machines != null, "no disk can be mounted");
      faulty = cluster;
      faulty.startAll();
      gateways().forEach(TestNode::startAsGateway);
      clients = new RegisterClients(members + "-" + fsync);
      bank = new Bank(gateways());
      try {
        clients.startAt(faulty.cluster().nodes().reversed(), random);
        bank.open();
        for (int round = 0; round < ROUNDS; round++) {
          inflictAll(machines, fsync.equals("always"));
        }
      } finally {
        clients.stop();
        bank.close();
      }

      assertEquals(List.of(), clients.violations());
      bank.checkBooks();
    }
  }

  private void inflictAll(Machines machines, boolean isSynced) {
    List<TestNode> members = faulty.members();
    recover();
    split(
        Stream.concat(some(members.size() / 2).stream(), Stream.of(gateways().getFirst()))
            .toList());
    kill(List.of(some(1).getFirst(), gateways().getLast()));
    kill(some(2));
    losePower(machines, some(1));
    if (isSynced) {
      losePower(machines, some(2));
      losePower(machines, members);
    }
  }

  private List<TestNode> gateways() {
    return faulty.cluster().nodes().subList(faulty.members().size(), faulty.cluster().size());
  }

  private List<TestNode> some(int members) {
    return random
        .ints(0, faulty.members().size())
        .distinct()
        .limit(members)
        .mapToObj(faulty::node)
        .toList();
  }

  private void split(List<TestNode> minority) {
    List<TestNode> all = faulty.cluster().nodes();
    for (TestNode one : minority) {
      all.stream()
          .filter(other -> !minority.contains(other))
          .forEach(other -> faulty.links().cut(all.indexOf(one), all.indexOf(other)));
    }
    clients.awaitReplies();
    endure();
    faulty.links().heal();
    recover();
  }

  private void kill(List<TestNode> nodes) {
    // Killing waits for the end of a process, and these are to fail together.
    nodes.forEach(node -> node.process().destroyForcibly());
    nodes.forEach(TestNode::kill);
    endure();
    nodes.forEach(TestNode::start);
    recover();
  }

  private void losePower(Machines machines, List<TestNode> nodes) {
    machines.cut(nodes, 0);
    machines.start(nodes);
    recover();
  }

  private static void endure() {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(OUTAGE_MILLIS));
  }

  private void recover() {
    faulty.cluster().nodes().forEach(TestNode::awaitServing);
    faulty.awaitReachable(faulty.members().size());
    clients.awaitReplies();
    bank.awaitTransfers(20);
  }
}
