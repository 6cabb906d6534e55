package io.cartwheel.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes join, leave and are weighed anew while clients write and read. */
@Tag("simulation")
@Tag("long")
class MovesTest {
  private static final int KEYS = 16;
  private static final int SEEDS = Integer.getInteger("cartwheel.seeds", Tier.size(1, 10, 100));

  /** Of nodes that have ever been there. */
  private static final int MAX_NODES = 8;

  @TempDir Path directory;

  @Test
  void clientsNoticeNothing_andAllRowsAreWhereTheyBelong() {
    for (int seed = Tier.firstSeed(1); seed < Tier.firstSeed(1) + SEEDS; seed++) {
      run(seed, false);
    }
  }

  @Test
  void nodesThatDieMeanwhile_loseNothing() {
    for (int seed = Tier.firstSeed(1); seed < Tier.firstSeed(1) + SEEDS; seed++) {
      run(seed, true);
    }
  }

  /** Each plan gives partitions to the node that the other plan removes. */
  @Test
  void leavesThatAreCommittedOnBothSidesOfASplit_bothFinish() {
    try (SimulatedCluster cluster = new SimulatedCluster(directory, 1, 6, 1)) {
      cluster.startAll();
      cluster.time.advanceMillis(2_000);
      for (int left = 0; left < 3; left++) {
        for (int right = 3; right < 6; right++) {
          cluster.network.cut(cluster.machine(left).address(), cluster.machine(right).address());
        }
      }
      for (int index : List.of(2, 5)) {
        SimulatedCluster.Machine leaver = cluster.machine(index);
        MemberState plan = seat(leaver, leaver).plan(MemberState.Status.LEAVING, 1);
        leaver.node.ring().admin().say(plan, () -> {});
        leaver.node.ring().admin().commit(() -> {});
      }
      cluster.time.advanceMillis(2_000);

      cluster.network.heal();

      cluster.awaitLasting(() -> isSettled(cluster), "end of the moves");
      assertEquals(4, members(cluster).size());
    }
  }

  private void run(int seed, boolean nodesDie) {
    SplittableRandom random = new SplittableRandom(seed);
    // With fewer than three copies, reads may be answered by who has none while an owner is away.
    int size = (nodesDie ? 3 : 1) + random.nextInt(3);
    StringBuilder story = new StringBuilder("seed " + seed + ", " + size + " nodes;");
    try (SimulatedCluster cluster = new SimulatedCluster(directory, seed, size, 2)) {
      cluster.startAll();
      cluster.time.advanceMillis(2_000);
      Pace pace = new Pace(cluster);
      List<Client> clients = new ArrayList<>();
      for (int i = 0; i < KEYS; i++) {
        clients.add(new Client(cluster, pace, "k" + i, 1_000L * seed + i, nodesDie));
      }
      for (int step = 0; step < 4; step++) {
        cluster.time.advanceMillis(200);
        story.append(change(cluster, pace, random, nodesDie ? 4 : 2));
        if (nodesDie) {
          kill(cluster, random);
        }
        cluster.awaitLasting(() -> isSettled(cluster), "end of the moves");
      }
      clients.forEach(client -> client.isLast = true);
      cluster.await(() -> clients.stream().allMatch(client -> client.hasEnded), "answers");
      cluster.awaitLasting(() -> misplaced(cluster) == null, "order: " + misplaced(cluster));
      for (Client client : clients) {
        for (SimulatedCluster.Machine machine : serving(cluster)) {
          client.check(cluster.values(machine.index, client.key));
        }
      }
    } catch (AssertionError e) {
      throw new AssertionError(story + " " + e.getMessage(), e);
    }
  }

  private static List<SimulatedCluster.Machine> members(SimulatedCluster cluster) {
    return serving(cluster).stream()
        .filter(machine ->
            machine.node.ring().members().stream()
                .anyMatch(peer -> peer.member().name().equals(machine.name())))
        .toList();
  }

  /** Also those that have left. */
  private static List<SimulatedCluster.Machine> serving(SimulatedCluster cluster) {
    List<SimulatedCluster.Machine> serving = new ArrayList<>();
    for (int i = 0; i < cluster.size(); i++) {
      SimulatedCluster.Machine machine = cluster.machine(i);
      if (machine.isRunning() && machine.node.ring().ownership() != null) {
        serving.add(machine);
      }
    }
    return serving;
  }

  private static MemberState seat(SimulatedCluster.Machine at, SimulatedCluster.Machine of) {
    return at.node.ring().admin().seats().stream()
        .filter(seat -> seat.name().equals(of.name()))
        .findFirst()
        .orElse(null);
  }

  /**
   * An administrator adds, lets go or weighs a node: planned at one node, committed at another.
   *
   * @param least so many members there must be for one to leave
   */
  private static String change(
      SimulatedCluster cluster, Pace pace, SplittableRandom random, int least) {
    List<SimulatedCluster.Machine> members = members(cluster);
    SimulatedCluster.Machine asked = members.get(random.nextInt(members.size()));
    SimulatedCluster.Machine changed = members.get(random.nextInt(members.size()));
    int what = random.nextInt(members.size() < 3 ? 1 : 4);
    MemberState plan;
    if (what <= 1 && cluster.size() < MAX_NODES) {
      SimulatedCluster.Machine newcomer = cluster.add();
      newcomer.start();
      cluster.await(() -> seat(asked, newcomer) != null, "newcomer");
      plan = seat(asked, newcomer).plan(MemberState.Status.MEMBER, 1 + random.nextInt(2));
    } else if (what == 2 && changed.index != 0 && members.size() >= least) {
      plan = seat(asked, changed).plan(MemberState.Status.LEAVING, 1);
    } else {
      plan = seat(asked, changed).plan(MemberState.Status.MEMBER, 1 + random.nextInt(4));
    }
    asked.node.ring().admin().say(plan, () -> {});
    cluster.time.advanceMillis(500 - Pace.SLOW_MILLIS);
    pace.speedUp();
    cluster.time.advanceMillis(Pace.SLOW_MILLIS);
    members.get(random.nextInt(members.size())).node.ring().admin().commit(() -> {});
    cluster.time.advanceMillis(100);
    return " " + plan.name() + " " + plan.planned() + " " + plan.plannedWeight() + ";";
  }

  private static void kill(SimulatedCluster cluster, SplittableRandom random) {
    for (int i = 0; i < 3; i++) {
      cluster.time.advanceMillis(random.nextInt(600));
      SimulatedCluster.Machine victim = cluster.machine(random.nextInt(cluster.size()));
      victim.kill();
      cluster.time.advanceMillis(random.nextInt(1_500));
      victim.start();
      cluster.time.advanceMillis(500);
    }
  }

  private static boolean isSettled(SimulatedCluster cluster) {
    for (int i = 0; i < cluster.size(); i++) {
      if (!cluster.machine(i).isRunning()) {
        continue;
      }
      RingView ring = cluster.machine(i).node.ring();
      Ownership ownership = ring.ownership();
      if (ring.admin().seats().stream().anyMatch(s -> s.status() == MemberState.Status.LEAVING)
          || (ownership != null
              && !ownership.all().allMatch(o -> o.committed().equals(o.wanted())))) {
        return false;
      }
    }
    return true;
  }

  /** A key that is not on all its owners, or elsewhere; null if there is none. */
  private static String misplaced(SimulatedCluster cluster) {
    for (int i = 0; i < KEYS; i++) {
      String key = "k" + i;
      TreeSet<NodeName> holders = new TreeSet<>();
      for (int m = 0; m < cluster.size(); m++) {
        if (cluster.machine(m).storedKeys().contains(key)) {
          holders.add(cluster.machine(m).name());
        }
      }
      List<NodeName> owners = cluster.owners(key).committed();
      if (!holders.equals(new TreeSet<>(owners))) {
        return key + " is at " + holders + ", its owners are " + owners;
      }
    }
    return null;
  }

  /**
   * Clients run at full speed from just before a commit until just after its moves, and slowly in
   * between, where most of the virtual time passes.
   */
  private static final class Pace {
    static final int SLOW_MILLIS = 100;
    private static final int FAST_MILLIS = 5;
    private static final int LOOK_MILLIS = 20;

    private final SimulatedCluster cluster;
    private long fastUntilMillis;

    Pace(SimulatedCluster cluster) {
      this.cluster = cluster;
      look();
    }

    void speedUp() {
      fastUntilMillis = cluster.time.wallMillis() + SLOW_MILLIS + 2 * LOOK_MILLIS;
    }

    int longestPauseMillis() {
      return cluster.time.wallMillis() < fastUntilMillis ? FAST_MILLIS : SLOW_MILLIS;
    }

    private void look() {
      if (!isSettled(cluster)) {
        speedUp();
      }
      cluster.time.afterMillis(LOOK_MILLIS, this::look);
    }
  }

  /** Writes one key and reads it, in turn and at any node. */
  private static final class Client {
    /** No request takes longer; its node has died. */
    private static final long PATIENCE_MILLIS = 12_000;

    private final SimulatedCluster cluster;
    private final Pace pace;
    private final String key;
    private final SplittableRandom random;

    /**
     * What a coordinator has stamped and told nobody comes back with it, beside what came since.
     */
    private final boolean nodesDie;

    private int begun;
    private int written;
    private boolean isLast;
    private boolean hasEnded;

    Client(SimulatedCluster cluster, Pace pace, String key, long seed, boolean nodesDie) {
      this.cluster = cluster;
      this.pace = pace;
      this.key = key;
      this.random = new SplittableRandom(seed);
      this.nodesDie = nodesDie;
      write();
    }

    private Node node() {
      List<SimulatedCluster.Machine> serving = serving(cluster);
      return serving.get(random.nextInt(serving.size())).node;
    }

    void check(List<String> values) {
      boolean isThere = values.contains("v" + written);
      assertTrue(
          isThere && (values.size() == 1 || nodesDie), key + ": " + values + ", not v" + written);
    }

    private void write() {
      int number = ++begun;
      WriteRequest<byte[]> request =
          new WriteRequest<>(
              List.of(TestUpdates.key(key)),
              Kind.PLAIN,
              TestUpdates.set("v" + number),
              VersionVector.EMPTY,
              0);
      node()
          .coordinator()
          .write(
              request,
              result -> {
                requireSuccess("write", result.failure());
                if (number == begun && result.failure() == null) {
                  written = number;
                  read();
                }
              });
      cluster.time.afterMillis(
          PATIENCE_MILLIS,
          () -> {
            if (number == begun && written < number) {
              assertTrue(nodesDie, key + ": a write is not answered");
              write();
            }
          });
    }

    private void read() {
      boolean[] isRead = {false};
      GetRequest request = new GetRequest(TestUpdates.key(key), 0);
      node()
          .coordinator()
          .get(
              request,
              result -> {
                requireSuccess("read", result.failure());
                if (result.failure() == null && !isRead[0]) {
                  check(
                      result.value().live().stream()
                          .map(sibling -> TestUpdates.text(sibling.value()))
                          .toList());
                }
                goOn(isRead);
              });
      cluster.time.afterMillis(
          PATIENCE_MILLIS,
          () -> {
            assertTrue(isRead[0] || nodesDie, key + ": a read is not answered");
            goOn(isRead);
          });
    }

    /** Only the death of a node may fail a request. */
    private void requireSuccess(String request, @Nullable Failure failure) {
      assertTrue(
          failure == null || nodesDie, () -> key + ": a " + request + " fails with " + failure);
    }

    private void goOn(boolean[] isRead) {
      if (isRead[0]) {
        return;
      }
      isRead[0] = true;
      if (isLast) {
        hasEnded = true;
      } else {
        cluster.time.afterMillis(1 + random.nextInt(pace.longestPauseMillis()), this::write);
      }
    }
  }
}
