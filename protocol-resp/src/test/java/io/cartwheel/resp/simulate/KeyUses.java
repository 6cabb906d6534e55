package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.catalogue.Commands;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Knows the keys of the commands in a run with faults, and who owned them. */
final class KeyUses {
  private static final CommandTable COMMANDS = Commands.table();

  private final Simulation simulation;
  private final Map<Call, Use> uses = new HashMap<>();
  private final Map<Key, List<Call>> byKey = new HashMap<>();

  /** The keys that each connection has watched or queued, and so gives to its next EXEC. */
  private final Map<Connection, Set<Key>> transactions = new HashMap<>();

  private record Use(Set<Key> keys, @Nullable Ownership ownership) {}

  KeyUses(Simulation simulation) {
    this.simulation = simulation;
  }

  void onSent(Connection connection, Call call) {
    byte[][] words =
        call.words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    CommandSpec spec = COMMANDS.resolve(words);
    Set<Key> keys =
        new LinkedHashSet<>(
            spec == null || !spec.fits(words.length)
                ? List.of()
                : spec.keysOf(words, connection.database));
    String name = call.words.get(0);
    if (name.equals("WATCH") || name.equals("MULTI") || transactions.containsKey(connection)) {
      transactions.computeIfAbsent(connection, any -> new LinkedHashSet<>()).addAll(keys);
      if (name.matches("EXEC|DISCARD|UNWATCH")) {
        keys = transactions.remove(connection);
      }
    }
    keys.forEach(key -> byKey.computeIfAbsent(key, any -> new ArrayList<>()).add(call));
    uses.put(
        call,
        new Use(
            keys, call.node.isRunning() ? call.node.process().node().ring().ownership() : null));
  }

  /** One for each key of the call. A call without keys, such as a scan, depends on all nodes. */
  Stream<Exposure> exposuresOf(Call call, List<FaultTimeline.Window> windows) {
    Use use = uses.get(call);
    if (use == null || use.keys.isEmpty() || use.ownership == null) {
      return Stream.of(
          Exposure.of(simulation.setup, windows, Set.copyOf(simulation.nodes), List.of(call)));
    }
    return use.keys.stream()
        .map(key ->
            Exposure.of(simulation.setup, windows, ownersOf(key, use.ownership), byKey.get(key)));
  }

  private Set<SimulatedNode> ownersOf(Key key, Ownership ownership) {
    Owners owners = ownership.of(ownership.partitionOf(key));
    return simulation.nodes.stream()
        .filter(node -> owners.isKeeper(new NodeName(node.name)))
        .collect(Collectors.toSet());
  }
}
