package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configured seeds, and who has answered there. A seed's host name may stand for several nodes,
 * as that of a headless Service in Kubernetes does. Not safe for use by several threads at once.
 */
public final class Seeds {
  private final Member self;
  private final List<String> configured;

  /** The IP addresses of those seeds that are host names. */
  private final SortedMap<String, List<String>> resolved = new TreeMap<>();

  /** Who answered at a seed's IP address, or announces a seed as its own address. */
  private final Map<String, Member> answered = new TreeMap<>();

  private volatile List<Member> answeredNodes = List.of();

  /**
   * @param configured {@code host:port}, with or without this node
   */
  Seeds(Member self, List<String> configured) {
    this.self = self;
    this.configured = configured.stream().distinct().sorted().toList();
  }

  /** In alphabetical order. */
  List<String> configured() {
    return configured;
  }

  void onResolved(String name, List<String> addresses) {
    if (configured.contains(name)) {
      resolved.put(name, addresses);
      answered.keySet().removeIf(address -> !isOfSeed(address));
      publish();
    }
  }

  void onAnswered(String address, Member who) {
    Stream.of(address, who.peerAddress())
        .filter(this::isOfSeed)
        .forEach(at -> answered.put(at, who));
    publish();
  }

  private void publish() {
    answeredNodes = List.copyOf(answered.values());
  }

  /** The nodes that have answered; unlike the other methods, from any thread. */
  List<Member> answeredNodes() {
    return answeredNodes;
  }

  void onConnected(Member peer) {
    onAnswered(peer.peerAddress(), peer);
    answered.replaceAll((address, who) -> who.name().equals(peer.name()) ? peer : who);
  }

  /** This node and those that have answered, by name. */
  SortedMap<NodeName, Member> members() {
    SortedMap<NodeName, Member> met = new TreeMap<>();
    answered.values().forEach(member -> met.put(member.name(), member));
    met.put(self.name(), self);
    return met;
  }

  /** The node at each seed at which exactly one has answered. */
  SortedMap<String, NodeName> soleNodes() {
    SortedMap<String, NodeName> nodes = new TreeMap<>();
    for (String seed : configured) {
      List<NodeName> there =
          Stream.concat(Stream.of(seed), resolved.getOrDefault(seed, List.of()).stream())
              .map(answered::get)
              .filter(Objects::nonNull)
              .map(Member::name)
              .distinct()
              .toList();
      if (there.size() == 1) {
        nodes.put(seed, there.get(0));
      }
    }
    return nodes;
  }

  /** Why {@link #members} are not the nodes to form a ring of, in one line, or null. */
  @Nullable String obstacle() {
    List<String> missing =
        configured.stream().filter(seed -> !isMet(seed)).map(this::describe).toList();
    if (!missing.isEmpty()) {
      return "waiting for seeds " + String.join(", ", missing);
    }
    String clash = clash();
    if (clash != null || members().size() > 1) {
      return clash;
    }
    // The others may be missing from DNS only because they have not been started yet.
    return resolved.keySet().stream()
        .filter(name -> !name.equals(self.peerAddress()) && !name.startsWith("localhost:"))
        .findFirst()
        .map(name ->
            "waiting for other nodes: seed "
                + name
                + " leads only to this one; for a cluster of one, leave cluster.seeds empty")
        .orElse(null);
  }

  private boolean isOfSeed(String address) {
    return configured.contains(address)
        || resolved.values().stream().anyMatch(addresses -> addresses.contains(address));
  }

  private boolean isMet(String seed) {
    if (seed.equals(self.peerAddress()) || answered.containsKey(seed)) {
      return true;
    }
    // A host often has addresses of both IP versions, and its node listens on only one of them.
    List<String> all = resolved.getOrDefault(seed, List.of());
    return haveAnswered(all.stream().filter(address -> address.startsWith("[")).toList())
        || haveAnswered(all.stream().filter(address -> !address.startsWith("[")).toList());
  }

  private boolean haveAnswered(List<String> addresses) {
    return !addresses.isEmpty() && answered.keySet().containsAll(addresses);
  }

  /** The seed, and for a host name with several IP addresses those at which nobody has answered. */
  private String describe(String seed) {
    List<String> all = resolved.getOrDefault(seed, List.of());
    List<String> silent = all.stream().filter(address -> !answered.containsKey(address)).toList();
    return all.size() > 1 ? seed + " (" + String.join(", ", silent) + ")" : seed;
  }

  /**
   * A name used by two nodes, or a data directory used under two names, among those at the seeds.
   */
  private @Nullable String clash() {
    Map<NodeName, Member> byName = new TreeMap<>(Map.of(self.name(), self));
    Map<Long, Member> byId = new TreeMap<>(Map.of(self.dataId(), self));
    for (Member member : answered.values()) {
      Member named = byName.putIfAbsent(member.name(), member);
      if (named != null && named.dataId() != member.dataId()) {
        return "two nodes are named '" + member.name() + "': " + places(named, member);
      }
      if (named != null && !named.peerAddress().equals(member.peerAddress())) {
        return "node '" + member.name() + "' runs twice: " + places(named, member);
      }
      Member same = byId.putIfAbsent(member.dataId(), member);
      if (same != null && !same.name().equals(member.name())) {
        return "nodes '"
            + same.name()
            + "' and '"
            + member.name()
            + "' have the same data directory: "
            + places(same, member);
      }
    }
    return null;
  }

  private static String places(Member one, Member other) {
    return "one at " + one.peerAddress() + ", one at " + other.peerAddress();
  }
}
