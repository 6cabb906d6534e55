package io.cartwheel.cluster.node;

import static io.cartwheel.cluster.node.SimulatedCluster.keyspace;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.node.PolicyModel.Name;
import io.cartwheel.cluster.node.admin.KeyspaceAdmin;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Defaults;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceEdit;
import io.cartwheel.cluster.ring.Keyspaces;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random keyspace commands, at any node and mostly with a member down, against {@link PolicyModel}.
 * {@code -Dpolicy.seeds=N} runs the seeds from 1 to N.
 */
@Tag("slow")
class EffectivePolicyTest {
  private static final int NODES = 3;
  private static final List<List<String>> CHOICES =
      List.of(
          List.of("n", "2", "3"),
          List.of("r", "1", "2"),
          List.of("w", "2", "3"),
          List.of("conflicts", "siblings", "newest"),
          List.of("default-ttl", "0ms", "5000ms", "9000ms"),
          List.of("fsync", "always", "everysec", "no"),
          List.of("max-size", "0", "1000000"),
          List.of("consistency", "eventual", "transactional", "linearizable"));

  private final List<String> history = new ArrayList<>();
  private SimulatedCluster cluster;
  private SplittableRandom random;
  private PolicyModel wanted;

  /** The last state whose quorums and levels have come into effect. */
  private PolicyModel settled;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("policy.seeds", 4));
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyKey_hasThePolicyOfTheModel(long seed, @TempDir Path directory) {
    Keyspace first = keyspace("", 3, 2, 2);
    history.add("seed " + seed);
    random = new SplittableRandom(seed);
    wanted = new PolicyModel(Map.of(new Name(Database.ALL, ""), first.texts()));
    cluster = new SimulatedCluster(directory, seed, NODES, 1, new Keyspaces(List.of(first)));
    cluster.partitions = 4;
    cluster.startAll();
    cluster.await(
        () ->
            running()
                .allMatch(at -> cluster.machine(at).node.ring().admin().upgrade().active() > 1),
        "version");
    settle();

    for (int round = 0; round < 3; round++) {
      sendCommand();
      settle();
      int down = random.nextInt(NODES);
      history.add("kill " + down);
      cluster.machine(down).kill();
      for (int commands = 0; commands < 15; commands++) {
        sendCommand();
        settled = wanted.needsAllMembersSince(settled) ? settled : wanted;
        compare();
      }
      history.add("start " + down);
      cluster.machine(down).start();
      cluster.await(cluster::allSeeEachOther, "connections");
      settle();
    }
  }

  private void sendCommand() {
    boolean deletes = random.nextInt(5) == 0;
    Name name =
        deletes
            ? any(wanted.names())
            : new Name(
                random.nextInt(3) == 0 ? Database.ALL : any(PolicyModel.DATABASES),
                any(PolicyModel.PREFIXES));
    Map<String, String> named = new TreeMap<>();
    for (int left = deletes ? 0 : random.nextInt(1, 3); left > 0; left--) {
      List<String> choice = any(CHOICES);
      named.put(choice.get(0), any(choice.subList(1, choice.size())));
    }
    List<String> words = new ArrayList<>();
    if (name.database() != Database.ALL) {
      words.addAll(List.of("db", "" + name.database()));
    }
    named.forEach((setting, value) -> words.addAll(List.of(setting, value)));
    KeyspaceEdit edit = new KeyspaceEdit(name.text(), words, 16);
    KeyspaceAdmin admin = admin(any(running().boxed().toList()));

    String refusal =
        cluster.<String>call(
            done ->
                admin.change(
                    all -> (deletes ? edit.asDelete() : edit.asSet(Defaults.EVENTUAL)).apply(all),
                    false,
                    done),
            "command");

    history.add((deletes ? "DEL '" : "SET '") + name.text() + "' " + words + ": " + refusal);
    PolicyModel next = deletes ? wanted.delete(name) : wanted.set(name, named);
    assertEquals(next == null, refusal != null, () -> String.join("\n", history));
    wanted = next == null ? wanted : next;
  }

  private void settle() {
    cluster.awaitLasting(
        () -> running().noneMatch(at -> admin(at).status().change().isUnderWay()),
        "end of the change");
    settled = wanted;
    compare();
  }

  private void compare() {
    for (int at : running().toArray()) {
      for (Name name : PolicyModel.KEYS) {
        Key key = new Key(name.database(), (name.text() + "!").getBytes(StandardCharsets.UTF_8));
        Keyspace used = cluster.machine(at).node.coordinator().keyspaceOf(key);
        Keyspace source = admin(at).policyOf(key).source();
        assertEquals(
            List.of(wanted.sourceOf(name), wanted.waitingSince(settled, name)),
            List.of(new Name(source.database(), source.prefix()), used.texts()),
            () -> name + " at node " + at + " after\n" + String.join("\n", history));
      }
    }
  }

  private IntStream running() {
    return IntStream.range(0, NODES).filter(at -> cluster.machine(at).isRunning());
  }

  private KeyspaceAdmin admin(int at) {
    return cluster.machine(at).node.ring().admin().keyspaces();
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
