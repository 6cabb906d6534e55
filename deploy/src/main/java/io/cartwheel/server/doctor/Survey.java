package io.cartwheel.server.doctor;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of a cluster, as its nodes report it.
 *
 * @param ring the lines of {@code RING NODES} at the node that was asked first
 * @param nodes the reports of the nodes that answered
 * @param silent why each of the other members gave no report, by name
 */
public record Survey(
    List<Fields> ring, List<NodeReport> nodes, Map<String, String> silent, GatewaySurvey gateways) {
  /** Dead machines answer only by a timeout, so members are asked side by side. */
  private static final int PARALLEL_REQUESTS = 16;

  /** Opens an authenticated connection. */
  @FunctionalInterface
  public interface Connector {
    NodeClient connect(Address address) throws IOException;
  }

  /**
   * Asks one node, then the other members at the addresses that it gives.
   *
   * @throws IOException if that first node does not answer
   */
  public static Survey take(Address first, Connector connector)
      throws IOException, InterruptedException {
    List<Fields> ring;
    List<NodeReport> nodes = new ArrayList<>();
    try (NodeClient node = connector.connect(first)) {
      ring = NodeReport.lines(node, "NODES");
      nodes.add(NodeReport.read(node));
    }
    Map<String, Future<NodeReport>> asked = new TreeMap<>();
    Map<String, String> silent = new TreeMap<>();
    ExecutorService pool = Executors.newFixedThreadPool(PARALLEL_REQUESTS);
    try {
      for (Fields member : ring) {
        if (member.text("self").equals("no")) {
          asked.put(member.text("name"), pool.submit(() -> ask(member, connector)));
        }
      }
      for (Map.Entry<String, Future<NodeReport>> answer : asked.entrySet()) {
        try {
          nodes.add(answer.getValue().get());
        } catch (ExecutionException e) {
          silent.put(
              answer.getKey(), String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()));
        }
      }
    } finally {
      pool.shutdownNow();
    }
    Map<String, Address> addresses = new TreeMap<>();
    ring.forEach(line ->
        addresses.computeIfAbsent(line.text("name"), name -> Address.parse(line.text("resp"))));
    addresses.put(nodes.get(0).name(), first);
    GatewaySurvey gateways =
        nodes.size() == 1 && nodes.get(0).isGateway()
            ? GatewaySurvey.NONE
            : GatewaySurvey.take(
                nodes, node -> connector.connect(addresses.getOrDefault(node.name(), first)));
    return of(ring, nodes, silent, gateways);
  }

  /**
   * @param answers of the members, and of the node that was asked first
   */
  static Survey of(
      List<Fields> ring,
      List<NodeReport> answers,
      Map<String, String> silent,
      GatewaySurvey gateways) {
    List<NodeReport> nodes = new ArrayList<>(answers);
    // A gateway has no disk or hints to examine. Alone, it can still say why it reaches nobody.
    if (nodes.size() > 1) {
      nodes.removeIf(NodeReport::isGateway);
    }
    nodes.sort(Comparator.comparing(NodeReport::name));
    return new Survey(withWaitingNodes(ring, nodes), nodes, silent, gateways);
  }

  /** Only members see which nodes wait to join, and the ring may be a gateway's. */
  private static List<Fields> withWaitingNodes(List<Fields> ring, List<NodeReport> nodes) {
    Set<String> listed = ring.stream().map(line -> line.text("name")).collect(Collectors.toSet());
    Stream<Fields> waiting =
        nodes.stream()
            .flatMap(node -> Stream.of(node.info().text("waiting_nodes").split(",", -1)))
            .filter(name -> !name.isEmpty() && !listed.contains(name))
            .distinct()
            .map(name -> new Fields(Map.of("name", name, "status", "waiting")));
    return Stream.concat(ring.stream(), waiting).toList();
  }

  private static NodeReport ask(Fields member, Connector connector) throws IOException {
    Address address = Address.parse(member.text("resp"));
    if (address == null) {
      throw new IOException("its address is not known yet");
    }
    try (NodeClient node = connector.connect(address)) {
      NodeReport report = NodeReport.read(node);
      // Through a tunnel or NAT, an announced address may lead somewhere else.
      if (!report.name().equals(member.text("name"))) {
        throw new IOException("another node answers there");
      }
      return report;
    } catch (IOException e) {
      throw new IOException(address + ": " + e.getMessage(), e);
    }
  }

  /** Why a member that is up gave no report, if only a gateway has answered. */
  public Optional<String> obstacleBeyondGateway() {
    if (!nodes.get(0).isGateway()) {
      return Optional.empty();
    }
    return ring.stream()
        .filter(line -> line.text("reachable").equals("yes"))
        .flatMap(line -> Stream.ofNullable(silent.get(line.text("name"))))
        .findFirst();
  }

  /** One line that says what was examined. */
  public String summary() {
    int gatewayCount = gatewayNames().size();
    return "cluster %s: %d of %d nodes answered%s"
        .formatted(
            nodes.get(0).info().text("cluster_name"),
            nodes.size(),
            nodes.size() + silent.size(),
            gatewayCount == 0 ? "" : "; gateways: " + gatewayCount);
  }

  /** One line on the node whose scrub ended longest ago; empty if none has a scrub. */
  public String oldestScrub() {
    return nodes.stream()
        .filter(node -> !node.info().text("scrub_age_ms").isEmpty())
        .max(Comparator.comparingLong(node -> node.info().number("scrub_age_ms")))
        .map(node ->
            "oldest scrub: %d h, at %s\n"
                .formatted(
                    TimeUnit.MILLISECONDS.toHours(node.info().number("scrub_age_ms")), node.name()))
        .orElse("");
  }

  /** One line on the latest recovery point; empty if no member has any. */
  public String latestPoint() {
    return nodes.stream()
        .map(NodeReport::info)
        .filter(info -> info.number("recovery_points_kept") > 0)
        .map(info -> TimeUnit.MILLISECONDS.toSeconds(info.number("recovery_points_age_ms")))
        .min(Comparator.naturalOrder())
        .map(seconds -> "latest recovery point: " + seconds + " s ago\n")
        .orElse("");
  }

  /** The lines of the ring without the nodes that wait to join. */
  List<Fields> members() {
    return ring.stream().filter(line -> !line.text("status").equals("waiting")).toList();
  }

  /** What each member says of each of its gateways. */
  Stream<Fields> gatewayLines() {
    return nodes.stream().flatMap(node -> node.gateways().stream());
  }

  List<String> gatewayNames() {
    return Stream.concat(
            gatewayLines().map(line -> line.text("name")),
            gateways.reports().stream().map(NodeReport::name))
        .distinct()
        .sorted()
        .toList();
  }

  /** The largest N of any keyspace. */
  int copies() {
    return nodes.get(0).settings().values().entrySet().stream()
        .filter(setting -> setting.getKey().startsWith("keyspaces."))
        .flatMap(setting -> Replies.pairs(setting.getValue()).stream())
        .mapToInt(keyspace -> (int) new Fields(keyspace).number("n"))
        .max()
        .orElse(1);
  }
}
