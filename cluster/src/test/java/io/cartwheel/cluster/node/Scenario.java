package io.cartwheel.cluster.node;

import io.cartwheel.cluster.kit.TestSettings;
import io.cartwheel.cluster.kit.TestUpdate;
import io.cartwheel.cluster.kit.TestUpdates;
import io.cartwheel.cluster.kit.VirtualNetwork;
import io.cartwheel.cluster.message.ForwardMessages.Write.Kind;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.VersionVector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A few nodes that do what a scenario file says, one command after the other, and tell each step:
 * what they send, what they store, what clients are answered. Heartbeats and the like are left out.
 * The commands, {@code n0} being a node:
 *
 * <pre>
 * start N [grace=MS floor=MS] [hints=none]   N nodes, until all are connected and current
 * start N level=transactional                the same, with keys of that consistency level
 * gateway                                    starts the gateway g0, until it serves
 * owners KEY                                 who keeps a key, in order
 * set n0 KEY VALUE                           a client's plain SET at that node
 * delete n0 KEY                              a client's DEL
 * get n0 KEY                                 a client's GET; the next merge uses its token
 * merge n0 KEY VALUE                         a SET with the token of the last GET
 * kill n0, start n0                          as by kill -9, and back again
 * kill n0 before TYPE                        it dies when such a message is on its way to it
 * cut n0 n1, heal                            no connection between the two, and all well again
 * lose TYPE n0                               messages of this type to the node are lost, until heal
 * wait MS                                    time passes
 * tell exchanges                             from now on, what nodes say to compare their rows
 * </pre>
 *
 * <p>Commands on one line, with {@code ;} between them, begin at one moment.
 */
final class Scenario implements AutoCloseable {
  private static final long SEED = 1;

  /** With random delays, any new message would decide the races of all scenarios anew. */
  private static final long DELAY_NANOS = 200_000;

  /** After an answer what it did not wait for comes to its end, too. */
  private static final long TRAILING_MILLIS = 20;

  /** What a start has left to do in the background is over then. */
  private static final long SETTLING_MILLIS = 1_000;

  private final Path directory;
  private final Narrator narrator = new Narrator();
  private final List<String> lost = new ArrayList<>();
  private final Map<String, VersionVector> tokens = new TreeMap<>();
  private SimulatedCluster cluster;
  private SimulatedCluster.Machine gateway;

  /** The type of a message and the name of its receiver, which is to die before it arrives. */
  private String fatal;

  private int awaited;

  Scenario(Path directory) {
    this.directory = directory;
  }

  /** Runs a line of commands; returns what happens, a line each. */
  List<String> run(String line) {
    narrator.clear();
    for (String command : line.split(";", -1)) {
      begin(command.trim().split(" +"));
    }
    if (awaited > 0) {
      cluster.await(() -> awaited == 0, "answer to " + line);
      cluster.time.advanceMillis(TRAILING_MILLIS);
    }
    return narrator.lines();
  }

  private void begin(String[] words) {
    switch (words[0]) {
      case "start" -> start(words);
      case "owners" -> narrator.add(owners(words[1]));
      case "set" -> write(words[1], words[2], Kind.PLAIN, TestUpdates.set(words[3]));
      case "delete" -> write(words[1], words[2], Kind.PLAIN, TestUpdates.delete());
      case "merge" -> write(words[1], words[2], Kind.CONTEXT, TestUpdates.set(words[3]));
      case "get" -> get(words[1], words[2]);
      case "gateway" -> startGateway();
      case "kill" -> kill(words);
      case "cut" -> cluster.network.cut(machine(words[1]).address(), machine(words[2]).address());
      case "lose" -> lost.add(words[1] + " " + machine(words[2]).address());
      case "heal" -> {
        lost.clear();
        cluster.network.heal();
      }
      case "tell" -> narrator.tellExchanges();
      case "wait" -> cluster.time.advanceMillis(Long.parseLong(words[1]));
      default -> throw new IllegalArgumentException("no command: " + String.join(" ", words));
    }
  }

  private void start(String[] words) {
    if (words[1].startsWith("n")) {
      machine(words[1]).start();
      listen(machine(words[1]));
      return;
    }
    cluster = new SimulatedCluster(directory, SEED, Integer.parseInt(words[1]), 1);
    for (String setting : Arrays.asList(words).subList(2, words.length)) {
      set(setting);
    }
    cluster.network.setWeather((from, to, message, fairDelayNanos) ->
        new VirtualNetwork.Passage(
            lost.contains(message.getClass().getSimpleName() + " " + to)
                ? List.of()
                : List.of(DELAY_NANOS),
            false));
    cluster.startAll();
    cluster.await(this::areAllCurrent, "current replicas");
    cluster.time.advanceMillis(SETTLING_MILLIS);
    cluster.network.observe(this::onSent);
    for (int i = 0; i < cluster.size(); i++) {
      listen(cluster.machine(i));
    }
  }

  private void startGateway() {
    // A member's front end would do this, and a gateway waits for it.
    for (int i = 0; i < cluster.size(); i++) {
      cluster
          .machine(i)
          .node
          .ring()
          .offerToGateways(new ClientSettings(new TreeMap<>(), new byte[0]));
    }
    gateway = cluster.addGateway();
    gateway.start();
    RingView ring = gateway.node.ring();
    cluster.await(() -> ring.ownership() != null && !ring.lacksLease(), "lease");
    cluster.time.advanceMillis(SETTLING_MILLIS);
    narrator.clear();
  }

  private void kill(String[] words) {
    if (words.length == 2) {
      machine(words[1]).kill();
    } else {
      fatal = words[3] + " " + words[1];
    }
  }

  private void onSent(NodeName from, NodeName to, Message message, boolean arrives) {
    narrator.onSent(from, to, message, arrives);
    if ((message.getClass().getSimpleName() + " " + to).equals(fatal)) {
      fatal = null;
      cluster.time.afterMillis(0, () -> dieUnanswered(to));
    }
  }

  private void dieUnanswered(NodeName name) {
    machine(name.value()).kill();
    narrator.add(name + " dies");
    awaited = 0;
  }

  private void set(String setting) {
    String[] parts = setting.split("=", -1);
    NodeSettings.Repair repair = cluster.repair;
    switch (parts[0]) {
      case "level" ->
          cluster.keyspaces =
              new Keyspaces(
                  List.of(
                      SimulatedCluster.keyspace("", 3, 2, 2)
                          .atLevel(Consistency.valueOf(parts[1].toUpperCase(Locale.ROOT)))));
      case "grace" ->
          cluster.limits = TestSettings.limits(1 << 20, 10, 100, Long.parseLong(parts[1]), 300, 0);
      case "floor" ->
          cluster.repair =
              TestSettings.repair(
                  repair.hintsMaxBytes(),
                  repair.hintsMaxAgeMillis(),
                  repair.antiEntropyIntervalMillis(),
                  Long.parseLong(parts[1]));
      case "hints" ->
          cluster.repair =
              TestSettings.repair(
                  0,
                  repair.hintsMaxAgeMillis(),
                  repair.antiEntropyIntervalMillis(),
                  repair.reapFloorMillis());
      default -> throw new IllegalArgumentException("no setting: " + setting);
    }
  }

  private void listen(SimulatedCluster.Machine machine) {
    machine.disk.onStored = operations -> narrator.onStored(machine.name(), operations);
  }

  private boolean areAllCurrent() {
    for (int i = 0; i < cluster.size(); i++) {
      if (cluster.machine(i).node.ring().repair().notCurrent() > 0) {
        return false;
      }
    }
    return true;
  }

  private SimulatedCluster.Machine machine(String name) {
    return name.equals("g0") ? gateway : cluster.machine(Integer.parseInt(name.substring(1)));
  }

  private String owners(String key) {
    return cluster.owners(key).preferenceList().stream()
        .map(NodeName::toString)
        .collect(Collectors.joining(" "));
  }

  private void write(String at, String key, Kind kind, TestUpdate update) {
    awaited++;
    VersionVector past = kind == Kind.CONTEXT ? tokens.get(key) : VersionVector.EMPTY;
    machine(at)
        .node
        .coordinator()
        .write(
            new WriteRequest<>(List.of(TestUpdates.key(key)), kind, update, past, 0),
            result -> {
              awaited--;
              narrator.add(
                  at
                      + " answers "
                      + (result.failure() == null
                          ? TestUpdates.text(result.value())
                          : result.failure()));
            });
  }

  private void get(String at, String key) {
    awaited++;
    machine(at)
        .node
        .coordinator()
        .get(
            new GetRequest(TestUpdates.key(key), 0),
            result -> {
              awaited--;
              narrator.add(at + " answers " + answer(key, result));
            });
  }

  private String answer(String key, Result<Reading> result) {
    if (result.failure() != null) {
      return result.failure().toString();
    }
    tokens.put(key, result.value().context());
    return result.value().live().stream()
        .map(sibling -> TestUpdates.text(sibling.value()))
        .toList()
        .toString();
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.close();
    }
  }
}
