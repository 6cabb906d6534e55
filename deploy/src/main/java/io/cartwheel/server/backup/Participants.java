package io.cartwheel.server.backup;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.NodeLink.Status;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.Address;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Connections to all nodes that take part in a backup: those that can reach each other. */
final class Participants implements Closeable {
  private final Map<String, NodeLink> links = new LinkedHashMap<>();
  private final Map<String, Status> statuses = new LinkedHashMap<>();
  private final Map<String, ServerUrl> urls = new LinkedHashMap<>();

  /** Answers as SNAPSHOT UNCOVERED does. */
  @FunctionalInterface
  interface Coverage {
    List<Long> uncoveredBy(List<String> nodes) throws IOException;
  }

  private Participants() {}

  /** Connects to the first of the seeds that answers, and then to all that it leads to. */
  static Participants find(Collection<ServerUrl> seeds) throws IOException {
    RetryException failure = null;
    for (ServerUrl seed : seeds) {
      Participants found = new Participants();
      try {
        found.discover(seed);
        return found;
      } catch (IOException e) {
        found.close();
        if (!(e instanceof RetryException retry)) {
          throw e;
        }
        failure = failure == null ? retry : failure;
      }
    }
    throw Objects.requireNonNull(failure);
  }

  private void discover(ServerUrl seed) throws IOException {
    Status first = add(seed, null);
    urls.put(first.name(), seed);
    for (Map<String, String> node : Replies.pairs(Replies.text(first().call("RING", "NODES")))) {
      Address address = Address.parse(node.getOrDefault("resp", ""));
      // A node that waits to join has no data and serves no client.
      if (address != null && !"waiting".equals(node.get("status"))) {
        urls.putIfAbsent(node.getOrDefault("name", ""), seed.at(address.host(), address.port()));
      }
    }
    Deque<String> wanted = new ArrayDeque<>(first.reachable());
    while (!wanted.isEmpty()) {
      String name = wanted.remove();
      if (links.containsKey(name)) {
        continue;
      }
      ServerUrl url = urls.get(name);
      if (url == null) {
        throw new RetryException("node " + name + " runs, but announces no address for this port");
      }
      wanted.addAll(add(url, name).reachable());
    }
  }

  /**
   * @param name of the node that is expected there; null for the first
   */
  private Status add(ServerUrl url, @Nullable String name) throws IOException {
    NodeLink link = NodeLink.connect(url);
    try {
      if (name == null) {
        // Refuses an outdated cluster before any write is paused.
        link.exchange(RingInfo::of);
      }
      Status status = link.status();
      if (name != null && !(status.name().equals(name) && status.clusterId().equals(clusterId()))) {
        throw new IOException(
            "node %s announces %s, but another node answers there; see resp.announce"
                .formatted(name, new Address(url.host(), url.port())));
      }
      links.put(status.name(), link);
      statuses.put(status.name(), status);
      return status;
    } catch (IOException e) {
      link.close();
      throw e;
    }
  }

  private String clusterId() {
    return statuses.values().iterator().next().clusterId();
  }

  NodeLink first() {
    return links.values().iterator().next();
  }

  Collection<NodeLink> links() {
    return links.values();
  }

  /** The nodes' names, in the order of {@link #links}. */
  List<String> names() {
    return List.copyOf(links.keySet());
  }

  /** Counts a lost node as absent. */
  void drop(String name) throws IOException {
    statuses.remove(name);
    Objects.requireNonNull(links.remove(name)).close();
  }

  Collection<ServerUrl> urls() {
    return links.keySet().stream().map(name -> Objects.requireNonNull(urls.get(name))).toList();
  }

  /** The nodes of the cluster that take no part. */
  List<String> absent() {
    return urls.keySet().stream().filter(name -> !links.containsKey(name)).toList();
  }

  /** Sends a command to all nodes at once. It fails only after all the others have answered. */
  List<Status> broadcast(Object... words) throws IOException {
    IOException failure = null;
    for (NodeLink link : links()) {
      link.send(words);
    }
    List<Status> answers = new ArrayList<>();
    for (NodeLink link : links()) {
      try {
        answers.add(link.receiveStatus());
      } catch (IOException e) {
        failure = failure == null ? e : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return answers;
  }

  /** A node whose writes are not held could leave half a transaction in the snapshots. */
  void requireNoOutsider(List<Status> answers) throws RetryException {
    for (Status answer : answers) {
      for (String peer : answer.reachable()) {
        if (!links.containsKey(peer)) {
          throw new RetryException("node " + peer + " has just connected");
        }
      }
    }
  }

  /** Fails unless these nodes have every acknowledged write between them. */
  void requireCoverage() throws IOException {
    List<String> reasons = new ArrayList<>();
    absent().forEach(name -> reasons.add(name + " is down"));
    for (Status node : statuses.values()) {
      if (!node.isFilled()) {
        reasons.add(node.name() + " is still fetching its data");
      }
    }
    List<Long> partitions = uncovered(statuses.values(), this::askUncovered);
    if (!partitions.isEmpty()) {
      throw new RetryException(
          "%s partitions cannot be covered, because %s: %s"
              .formatted(partitions.size(), String.join(" and ", reasons), ranges(partitions)));
    }
  }

  /** The nodes without any one of which the others still have every acknowledged write. */
  Set<String> dispensable() throws IOException {
    return dispensable(statuses.values(), this::askUncovered);
  }

  static Set<String> dispensable(Collection<Status> nodes, Coverage coverage) throws IOException {
    Set<String> names = new HashSet<>();
    for (Status node : nodes) {
      if (uncovered(nodes.stream().filter(other -> !other.equals(node)).toList(), coverage)
          .isEmpty()) {
        names.add(node.name());
      }
    }
    return names;
  }

  private List<Long> askUncovered(List<String> nodes) throws IOException {
    List<Object> command = new ArrayList<>(List.of("SNAPSHOT", "UNCOVERED"));
    command.addAll(nodes);
    List<Long> partitions = new ArrayList<>();
    for (Reply partition : Replies.items(first().call(command.toArray()))) {
      partitions.add(Replies.number(partition));
    }
    return partitions;
  }

  /** The partitions that too few nodes have in full. A salvaged node counts for all it has kept. */
  static List<Long> uncovered(Collection<Status> nodes, Coverage coverage) throws IOException {
    List<String> filled = nodes.stream().filter(Status::isFilled).map(Status::name).toList();
    List<Long> doubtful = coverage.uncoveredBy(filled);
    Map<List<String>, Set<Long>> answers = new HashMap<>(Map.of(filled, Set.copyOf(doubtful)));
    List<Long> uncovered = new ArrayList<>();
    for (long partition : doubtful) {
      List<String> counted =
          nodes.stream().filter(node -> node.isFilledIn(partition)).map(Status::name).toList();
      Set<Long> answer = answers.get(counted);
      if (answer == null) {
        answer = Set.copyOf(coverage.uncoveredBy(counted));
        answers.put(counted, answer);
      }
      if (answer.contains(partition)) {
        uncovered.add(partition);
      }
    }
    return uncovered;
  }

  /** Ascending numbers as {@code 0-3,7}. */
  static String ranges(List<Long> numbers) {
    List<String> ranges = new ArrayList<>();
    int first = 0;
    for (int i = 0; i < numbers.size(); i++) {
      if (i + 1 == numbers.size() || numbers.get(i + 1) != numbers.get(i) + 1) {
        ranges.add(numbers.get(first) + (first == i ? "" : "-" + numbers.get(i)));
        first = i + 1;
      }
    }
    return String.join(",", ranges);
  }

  @Override
  public void close() throws IOException {
    for (NodeLink link : links()) {
      link.close();
    }
  }
}
