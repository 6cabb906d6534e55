package io.cartwheel.cluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.message.SystemMessages;
import io.cartwheel.cluster.node.SimulatedCluster.Machine;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.replica.rows.disk.NodeStore;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.SystemDatabase;
import io.cartwheel.cluster.request.SystemDatabase.Change;
import io.cartwheel.cluster.request.SystemDatabase.Contents;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.storage.StorageIterator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system database of whole nodes, in virtual time. */
class SystemDatabaseTest {
  @TempDir Path directory;
  private SimulatedCluster cluster;

  private void start(long seed, int size) {
    cluster = new SimulatedCluster(directory, seed, size, 1);
    cluster.startAll();
    cluster.await(
        () ->
            IntStream.range(0, size)
                .mapToObj(cluster::machine)
                .noneMatch(one -> one.node.ring().admin().upgrade().isFounding()),
        "the first version");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SystemDatabase at(int node) {
    return cluster.machine(node).node.system();
  }

  private static Change put(String name, String value) {
    return new Change.Put(name, value.getBytes(UTF_8));
  }

  private Failure write(int node, Change... changes) {
    return cluster
        .<Result<Contents>>call(done -> at(node).write(contents -> List.of(changes), done), "write")
        .failure();
  }

  private Result<Contents> read(int node) {
    return cluster.call(at(node)::read, "read");
  }

  /** The values by name; a deleted name has none. */
  private static Map<String, List<String>> shown(Contents contents) {
    Map<String, List<String>> shown = new TreeMap<>();
    contents
        .entries()
        .forEach((name, entry) ->
            shown.put(
                name,
                entry.values().stream().map(value -> new String(value, UTF_8)).sorted().toList()));
    return shown;
  }

  private void awaitEverywhere(Map<String, List<String>> expected) {
    cluster.awaitLasting(
        () ->
            IntStream.range(0, cluster.size())
                .allMatch(node ->
                    !cluster.machine(node).isRunning()
                        || shown(at(node).contents()).equals(expected)),
        "equal copies");
  }

  private void awaitLoaded(Machine machine) {
    SystemDatabase system = machine.node.system();
    cluster.call(
        done ->
            system.listen(() -> {
              if (system.isLoaded()) {
                done.accept(true);
              }
            }),
        "load");
  }

  private void cut(int one, int other) {
    cluster.network.cut(cluster.machine(one).address(), cluster.machine(other).address());
  }

  private void restart(int node) {
    cluster.machine(node).kill();
    cluster.machine(node).start();
  }

  @Test
  void acknowledgedWrite_hasBeenShownToEveryListener_andIsOnEveryDisk() {
    start(1, 5);
    List<String> heard = new ArrayList<>();
    at(4).listen(() -> heard.addAll(at(4).contents().entries().keySet()));

    assertNull(write(0, put("a", "1")));

    assertEquals(List.of("a"), heard);
    IntStream.range(0, 5).forEach(this::restart);
    for (int node = 0; node < 5; node++) {
      assertFalse(at(node).isLoaded());
      assertEquals(Map.of("a", List.of("1")), shown(at(node).contents()));
    }
    awaitLoaded(cluster.machine(0));
  }

  @Test
  void minority_isRefusedWithoutEffect_andCatchesUpByItself() {
    start(1, 3);
    cut(2, 0);
    cut(2, 1);

    assertNull(write(0, put("a", "1")));
    assertFalse(assertInstanceOf(Failure.NoQuorum.class, write(2, put("b", "2"))).mayTakeEffect());
    assertInstanceOf(Failure.NoQuorum.class, read(2).failure());
    restart(2);
    at(2).listen(() -> {});
    cluster.time.advanceMillis(2_000);
    assertFalse(at(2).isLoaded());

    cluster.network.heal();
    awaitEverywhere(Map.of("a", List.of("1")));
  }

  @Test
  void write_reachesANodeThatTheWriterCannot() {
    start(1, 3);
    cut(0, 2);

    assertNull(write(0, put("a", "1")));

    awaitEverywhere(Map.of("a", List.of("1")));
  }

  @Test
  void ofConcurrentWrites_deletionBeatsPut_putBeatsEviction_andPutsAreBothKept() {
    start(1, 3);
    assertNull(write(0, put("deleted", "0"), put("evicted", "0"), put("both", "0")));
    cut(2, 0);
    cut(2, 1);

    assertNull(
        write(0, new Change.Delete("deleted"), new Change.Evict("evicted"), put("both", "1")));
    List<Change> puts = List.of(put("deleted", "2"), put("evicted", "2"), put("both", "2"));
    Result<Contents> alone =
        cluster.call(done -> at(2).writeEvenInMinority(contents -> puts, done), "write");
    assertTrue(assertInstanceOf(Failure.NoQuorum.class, alone.failure()).mayTakeEffect());
    cluster.network.heal();

    awaitEverywhere(
        Map.of("deleted", List.of(), "evicted", List.of("2"), "both", List.of("1", "2")));
    assertNull(write(1, put("deleted", "3"), new Change.Evict("evicted"), put("both", "3")));
    awaitEverywhere(Map.of("deleted", List.of("3"), "both", List.of("3")));
  }

  @Test
  void evictedValues_takeNoSpace_andAnAbsentNodeDoesNotBringThemBack() {
    start(1, 3);
    assertNull(write(0, put("n0", "v")));
    cluster.machine(2).kill();
    for (int i = 1; i <= 50; i++) {
      assertNull(write(i % 2, new Change.Evict("n" + (i - 1)), put("n" + i, "v")));
    }

    cluster.machine(2).start();

    assertEquals(Map.of("n50", List.of("v")), shown(read(2).value()));
    assertNull(write(2));
    for (int node = 0; node < 3; node++) {
      int records = 0;
      try (StorageIterator stored =
          cluster.machine(node).disk.iterate(NodeStore.SYSTEM, null, null)) {
        while (stored.next()) {
          records++;
        }
      }
      assertEquals(2, records, "the value and the version");
    }
  }

  @Test
  void nodesThatJoin_getAllInPages_andServeItAfterTheFounderHasLeft() {
    start(1, 1);
    Change[] large =
        IntStream.range(0, 20)
            .mapToObj(i -> new Change.Put("n" + i, new byte[100_000]))
            .toArray(Change[]::new);
    assertNull(write(0, large));
    List<Integer> pages = new ArrayList<>();
    cluster.onMessage =
        message -> {
          if (message instanceof SystemMessages.SystemPage page) {
            pages.add(page.values().size());
          }
        };

    join();
    join();
    change(cluster.machine(0), MemberState.Status.LEAVING, MemberState.Status.GONE);
    cluster.machine(0).kill();

    assertEquals(3, pages.stream().mapToInt(size -> size).max().orElseThrow());
    assertNull(write(1, put("later", "v")));
    assertEquals(21, at(2).contents().entries().size());
  }

  private void join() {
    Machine newcomer = cluster.add();
    newcomer.start();
    cluster.awaitLasting(() -> stateOf(newcomer, 0) != null, "newcomer");
    change(newcomer, MemberState.Status.MEMBER, MemberState.Status.MEMBER);
    awaitLoaded(newcomer);
  }

  private void change(Machine of, MemberState.Status planned, MemberState.Status reached) {
    RingAdmin admin = cluster.machine(0).node.ring().admin();
    cluster.call(
        done -> admin.say(stateOf(of, 0).plan(planned, 1), () -> done.accept(true)), "plan");
    admin.commit(() -> {});
    cluster.awaitLasting(
        () ->
            IntStream.range(0, cluster.size())
                .allMatch(
                    node -> stateOf(of, node) != null && stateOf(of, node).status() == reached),
        reached + " " + of.name());
  }

  private MemberState stateOf(Machine of, int seenBy) {
    return cluster.machine(seenBy).node.ring().admin().seats().stream()
        .filter(state -> state.name().equals(of.name()))
        .findFirst()
        .orElse(null);
  }

  @Test
  void valueThatNoMessageHolds_isRefused_andIdleNodesSendNothing() {
    start(1, 3);
    int tooLong = 2 * cluster.limits.maxValueSizeBytes();
    assertInstanceOf(Failure.TooLarge.class, write(0, new Change.Put("a", new byte[tooLong])));
    assertNull(write(0, put("a", "1")));
    cluster.time.advanceMillis(1_500);

    cluster.onMessage =
        message ->
            assertFalse(message.getClass().getSimpleName().startsWith("System"), message::toString);
    cluster.time.advanceMillis(3_000);
  }

  @Test
  @Tag("simulation")
  @Tag("long")
  void underKillsCutsLossAndRingChanges_readsSeeAcknowledgedWrites_andCopiesConverge() {
    for (int seed = 1; seed <= Integer.getInteger("cartwheel.seeds", 20); seed++) {
      if (cluster != null) {
        cluster.close();
      }
      try {
        new FaultyRun(seed).run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  /** Each name is put once, and perhaps evicted by a write that has seen it. */
  private final class FaultyRun {
    private final SplittableRandom random;
    private final List<String> acknowledged = new ArrayList<>();
    private final List<String> evicted = new ArrayList<>();
    private int names;
    private int answeredReads;

    FaultyRun(int seed) {
      random = new SplittableRandom(seed);
      start(seed, 3 + 2 * random.nextInt(2));
    }

    void run() {
      load();
      for (int round = 0; round < 3; round++) {
        for (int step = 0; step < 6; step++) {
          fault();
          load();
        }
        recover();
        changeMembers(round);
      }
      recover();
      assertTrue(answeredReads > 0 && !acknowledged.isEmpty() && !evicted.isEmpty());
    }

    private int running() {
      return any(Machine::isRunning).index;
    }

    private Machine any(Predicate<Machine> such) {
      List<Machine> all =
          IntStream.range(0, cluster.size()).mapToObj(cluster::machine).filter(such).toList();
      return all.get(random.nextInt(all.size()));
    }

    private void fault() {
      int node = random.nextInt(cluster.size());
      switch (random.nextInt(5)) {
        case 0 -> cluster.network.worsen(0.05, 0.1, 600);
        case 1 ->
            IntStream.range(0, cluster.size())
                .filter(other -> other != node && random.nextInt(4) > 0)
                .forEach(other -> cut(node, other));
        case 2 -> cluster.silence(node);
        case 3 -> cluster.network.heal();
        default -> restart(running());
      }
    }

    private void load() {
      for (int i = 0; i < 8; i++) {
        String name = "n" + names++;
        // Some are so large that a pull takes several pages.
        Change put = new Change.Put(name, new byte[random.nextInt(4) == 0 ? 150_000 : 1]);
        String old = acknowledged.size() > 4 ? acknowledged.remove(0) : null;
        List<Change> changes = old == null ? List.of(put) : List.of(put, new Change.Evict(old));
        at(running())
            .write(
                contents -> changes,
                result -> {
                  if (result.failure() == null) {
                    acknowledged.add(name);
                    if (old != null) {
                      evicted.add(old);
                    }
                  }
                });
        check(running());
        cluster.time.advanceMillis(random.nextInt(random.nextBoolean() ? 4 : 200));
      }
    }

    private void check(int node) {
      List<String> put = List.copyOf(acknowledged);
      List<String> gone = List.copyOf(evicted);
      at(node)
          .read(result -> {
            if (result.failure() == null) {
              answeredReads++;
              put.stream()
                  .filter(acknowledged::contains)
                  .forEach(
                      name -> assertTrue(result.value().get(name) != null, name + " is missing"));
              gone.forEach(name -> assertNull(result.value().get(name), name + " is back"));
            }
          });
    }

    private void recover() {
      cluster.network.heal();
      cluster.awaitLasting(cluster::allSeeEachOther, "connections");
      cluster.time.advanceMillis(3_000);
      cluster.awaitLasting(
          () ->
              IntStream.range(0, cluster.size())
                      .filter(node -> cluster.machine(node).isRunning())
                      .mapToObj(node -> List.copyOf(at(node).contents().entries().keySet()))
                      .distinct()
                      .count()
                  == 1,
          "equal copies");
      assertNull(write(running()));
      check(running());
    }

    private void changeMembers(int round) {
      if (round == 0) {
        join();
      } else if (round == 1) {
        Machine emptied = any(machine -> machine.index > 0);
        emptied.kill();
        emptied.loseDisk();
        emptied.start();
        awaitLoaded(emptied);
      } else {
        Machine leaving = any(machine -> machine.index > 0);
        change(leaving, MemberState.Status.LEAVING, MemberState.Status.GONE);
        leaving.kill();
      }
      load();
    }
  }
}
