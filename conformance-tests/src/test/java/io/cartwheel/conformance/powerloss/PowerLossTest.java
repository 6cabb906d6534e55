package io.cartwheel.conformance.powerloss;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.faults.KillTest;
import io.cartwheel.conformance.injection.FaultyCluster;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.workload.AcknowledgedWrites;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Nodes on machines that lose their power under load: the process is gone, and so is what it had
 * not synced ({@link ForgetfulDisk}). In some cuts all of that is lost, in the others, by a seed,
 * of each file what came after some moment.
 *
 * <p>Where all lose it, each disk does when a sync of it was to end: an answer that did not wait
 * for that sync is out, and what waits for its second is as old as it can become. Each cut prints
 * how old the oldest write was that is gone.
 */
@Timeout(1_800)
@Tag("faults")
@Tag("engines")
@Tag("slow")
class PowerLossTest {

  /**
   * A sync that is due each second takes its time, and begins when the machine gets round to it. On
   * an idle one the oldest write that is gone is 1.0 to 1.1 seconds old; on a busy one a {@link
   * DiskProbe} says how much more than this may be forgiven.
   */
  private static final long LATE_MILLIS = 500;

  /** Those of one copy show each node's own syncs: of more, who synced last keeps them all. */
  private static final String[] SETTINGS = {
    TestCluster.EVENTUAL,
    "cartwheel.keyspaces.default.fsync=everysec",
    "cartwheel.keyspaces.\"always:\".fsync=always",
    "cartwheel.keyspaces.\"always:once:\".fsync=always",
    "cartwheel.keyspaces.\"always:once:\".durable-replicas=1",
    "cartwheel.keyspaces.\"always:one:\".fsync=always",
    "cartwheel.keyspaces.\"always:one:\".n=1",
    "cartwheel.keyspaces.\"always:one:\".r=1",
    "cartwheel.keyspaces.\"always:one:\".w=1",
    "cartwheel.keyspaces.\"one:\".n=1",
    "cartwheel.keyspaces.\"one:\".r=1",
    "cartwheel.keyspaces.\"one:\".w=1"
  };

  private final long seed = Tier.firstSeed(1);
  private final SplittableRandom random = new SplittableRandom(seed);

  /** One round's load, and when the power of each node went. */
  private static final class Round implements AutoCloseable {
    final DatedWrites always = new DatedWrites();
    final DatedWrites alwaysOneCopy = new DatedWrites();

    /** On the disk of their coordinators when they are acknowledged. */
    final DatedWrites alwaysOnce = new DatedWrites();

    final DatedWrites everySecond = new DatedWrites();
    Map<TestNode, Long> cutNanos = Map.of();

    /** Comes back later than the others; null where none does. */
    TestNode absent;

    long forgivenMillis;

    @Override
    public void close() {
      always.close();
      alwaysOneCopy.close();
      alwaysOnce.close();
      everySecond.close();
    }
  }

  /**
   * Also where one machine never comes back: a write is on W disks, unless it was to be on one. In
   * every other round one node has all the clients: no sync of anybody's own writes then brings one
   * to a disk that it was acknowledged without.
   */
  @Test
  @Tag("long")
  @Tag("safety")
  void allAtOnce_nothingAcknowledgedWithAlwaysIsMissing() throws IOException {
    cutAll(
        Tier.size(1, 5, 20),
        (cluster, number, round) -> {
          TestNode one = cluster.node(number / 2 % 3);
          boolean onlyOne = number % 2 == 0;
          for (TestNode node : onlyOne ? List.of(one) : cluster.nodes()) {
            String prefix = number + ":" + node.port() + ":";
            round.always.client("always:" + prefix, node, node);
            round.alwaysOneCopy.client("always:one:" + prefix, node, node);
            round.alwaysOnce.client("always:once:" + prefix, node, node);
            if (!onlyOne) {
              round.everySecond.client("everysec:" + prefix, node);
            }
          }
          // The first cut comes soon after the first start: what that has made must be there, too.
          int writes = number == 0 ? 50 : Tier.isLong() ? 1_000 : 250;
          round.always.awaitMore(writes);
          round.alwaysOneCopy.awaitMore(writes);
          round.alwaysOnce.awaitMore(writes);
          round.absent = one;
          return number % 4 == 1 ? 1 + random.nextInt(1_000_000) : 0;
        });
  }

  /** Nothing else takes to the disk what was written: nobody writes with {@code always}. */
  @Test
  @Tag("long")
  void allAtOnce_nothingOlderThanASecondIsMissingWithEverysec() throws IOException {
    cutAll(
        Tier.size(1, 5, 20),
        (cluster, number, round) -> {
          for (TestNode node : cluster.nodes()) {
            String prefix = number + ":" + node.port() + ":";
            round.everySecond.client("one:" + prefix, node, node).client("three:" + prefix, node);
          }
          round.everySecond.awaitMore(1_000);
          return 0;
        });
  }

  /** What a round does until the power goes. */
  private interface Loading {
    /** Returns the seed of the cut. */
    long begin(TestCluster cluster, int number, Round round) throws IOException;
  }

  private void cutAll(int count, Loading loading) throws IOException {
    String repeat = "deploy/bin/test PowerLossTest -Dcartwheel.seed=" + seed;
    System.out.println("repeat with " + repeat);
    try (TestCluster cluster = TestCluster.prepare(3, KillTest.PATIENT);
        Machines machines = Machines.of(cluster)) {
      assumeTrue(machines != null, ForgetfulDiskTest.SKIPPED);
      cluster.nodes().forEach(node -> node.with(SETTINGS).start());
      cluster.nodes().forEach(TestNode::awaitServing);
      List<Round> rounds = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        // While nodes compare what they hold they sync more than a load asks for.
        FaultyCluster.awaitCurrent(cluster);
        try (Round round = new Round();
            DiskProbe probe = machines.probe()) {
          rounds.add(round);
          long cutSeed = loading.begin(cluster, i, round);
          System.out.println("the power goes, seed " + cutSeed);
          round.cutNanos = machines.cutInSync(cluster.nodes(), cutSeed);
          round.forgivenMillis = LATE_MILLIS + 2 * probe.latestMillis();
        }
        startAndAssertKept(machines, cluster, rounds.get(i));
        // What a later cut takes from an earlier round is still missing after the last.
        List<Round> checked = i == count - 1 ? rounds : List.of(rounds.get(i));
        for (TestNode node : cluster.nodes()) {
          assertOpenedWithoutComplaint(node);
          for (Round each : checked) {
            assertKept(each, node);
          }
        }
      }
    } catch (AssertionError | RuntimeException | IOException e) {
      throw new AssertionError("repeat with " + repeat, e);
    }
  }

  /** Of what W nodes have, one may be absent. */
  private static void startAndAssertKept(Machines machines, TestCluster cluster, Round round)
      throws IOException {
    List<TestNode> first = new ArrayList<>(cluster.nodes());
    first.remove(round.absent);
    machines.start(first);
    first.forEach(TestNode::awaitServing);
    if (round.absent != null) {
      for (TestNode node : first) {
        FaultyCluster.awaitNone(
            "missing at " + node.port() + " without " + round.absent.port(),
            () -> round.always.lost(node).stream().map(DatedWrites.Lost::toString).toList());
      }
      machines.start(List.of(round.absent));
      round.absent.awaitServing();
    }
  }

  /** After a while: an owner may not have yet what another took in its stead. */
  private static void assertKept(Round round, TestNode node) throws IOException {
    // Kept from the last look, because each look reads every key.
    AtomicReference<List<DatedWrites.Lost>> unsynced = new AtomicReference<>();
    FaultyCluster.awaitNone(
        "missing at " + node.port(),
        () -> {
          unsynced.set(round.everySecond.lost(node));
          return missing(round, node, unsynced.get());
        });
    long oldestMillis =
        unsynced.get().stream().mapToLong(lost -> ageMillis(round, lost)).max().orElse(0);
    System.out.println(
        "of "
            + round.everySecond.acknowledged()
            + " writes with everysec there is gone what was at most "
            + oldestMillis
            + " ms old; a second is forgiven, and "
            + round.forgivenMillis
            + " ms");
    boolean isGone = oldestMillis > 0;
    assertTrue(isGone || round.always.acknowledged() > 0, "nothing is gone: this shows nothing");
  }

  private static List<String> missing(Round round, TestNode node, List<DatedWrites.Lost> unsynced)
      throws IOException {
    List<String> missing = new ArrayList<>();
    for (DatedWrites writes : List.of(round.always, round.alwaysOneCopy, round.alwaysOnce)) {
      for (DatedWrites.Lost lost : writes.lost(node)) {
        missing.add("with always " + lost);
      }
    }
    for (DatedWrites.Lost lost : unsynced) {
      long ageMillis = ageMillis(round, lost);
      if (ageMillis > 1_000 + round.forgivenMillis) {
        missing.add("with everysec, " + ageMillis + " ms old, " + lost);
      }
    }
    return missing;
  }

  /**
   * How long before the power of the node that acknowledged it went, which is an owner of it, it
   * was acknowledged.
   */
  private static long ageMillis(Round round, DatedWrites.Lost lost) {
    return TimeUnit.NANOSECONDS.toMillis(round.cutNanos.get(lost.by()) - lost.acknowledgedNanos());
  }

  @Test
  @Tag("long")
  void oneAfterTheOther_nothingAcknowledgedIsMissingInAnyFsyncMode() throws IOException {
    try (FaultyCluster faulty =
            FaultyCluster.prepare(
                3,
                TestCluster.EVENTUAL,
                "cartwheel.keyspaces.default.fsync=everysec",
                "cartwheel.keyspaces.\"always:\".fsync=always",
                "cartwheel.keyspaces.\"no:\".fsync=no");
        Machines machines = Machines.of(faulty.cluster());
        AcknowledgedWrites writes = new AcknowledgedWrites()) {
      assumeTrue(machines != null, ForgetfulDiskTest.SKIPPED);
      faulty.startAll();
      for (TestNode node : faulty.cluster().nodes()) {
        for (String mode : List.of("always:", "everysec:", "no:")) {
          writes.numbers(mode + node.port() + ":", node.port());
        }
        writes.carts("cart:", node.port());
      }
      for (int i = 0; i < Tier.size(3, 3, 12); i++) {
        writes.awaitMore(1_000);
        List<TestNode> one = List.of(faulty.node(i % 3));
        machines.cut(one, i % 2 == 0 ? 0 : 1 + random.nextInt(1_000_000));
        writes.awaitMore(500);
        machines.start(one);
        one.get(0).awaitServing();
        assertOpenedWithoutComplaint(one.get(0));
        faulty.awaitReachable(3);
        FaultyCluster.awaitCurrent(faulty.cluster());
      }
      writes.awaitMore(500);
      writes.stop();
      faulty.awaitConverged(writes);
    }
  }

  private static void assertOpenedWithoutComplaint(TestNode node) {
    String log = node.log();
    log = log.substring(Math.max(0, log.lastIndexOf("Server: Cartwheel ")));
    assertTrue(log.contains("Cartwheel"), log);
    assertFalse(log.contains("ERROR") || log.contains("\tat "), log);
  }
}
