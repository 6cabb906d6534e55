package io.cartwheel.server.doctor;

import io.cartwheel.server.client.Replies;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Takes a {@link Survey} from inside a node, over its links to its peers. Unlike the client ports,
 * those need no user's password, and no address that clients can reach.
 */
@NullMarked
public final class PeerSurvey {
  private static final String NO_ANSWER = "it did not answer";

  /**
   * What a node says about itself.
   *
   * @param info the fields of INFO's sections server, clients, memory and ring
   * @param settings what CONFIG GET shows, which includes no secret
   * @param hints as the lines of {@code INFO hints}, but without ages, which are costly to find
   * @param gateways as the lines of {@code INFO gateways}
   */
  public record Report(
      String name,
      Map<String, String> info,
      Map<String, String> settings,
      List<Map<String, String>> hints,
      List<Map<String, String>> gateways) {
    private NodeReport toNodeReport() {
      return new NodeReport(new Fields(info), new Fields(settings), lines(hints), lines(gateways));
    }

    private static List<Fields> lines(List<Map<String, String>> lines) {
      return lines.stream().map(Fields::new).toList();
    }
  }

  /** Each method asks all nodes at once, and returns the reports that have arrived in time. */
  public interface Peers {
    Collection<Report> ask(Set<String> nodes);

    /** Gateways have no links to each other, and each may lack those to some members. */
    Collection<Report> askThroughMembers(Map<String, String> memberByGateway);
  }

  private PeerSurvey() {}

  /**
   * Empty if this node has not answered itself.
   *
   * @param ringNodes this node's reply to RING NODES
   */
  public static Optional<Survey> take(String self, String ringNodes, Peers peers) {
    List<Fields> ring = Replies.pairs(ringNodes).stream().map(Fields::new).toList();
    Set<String> asked = new TreeSet<>(Set.of(self));
    ring.stream()
        .filter(line -> line.text("self").equals("no"))
        .forEach(line -> asked.add(line.text("name")));
    Map<String, NodeReport> answers = byName(peers.ask(asked));
    if (!answers.containsKey(self)) {
      return Optional.empty();
    }
    Map<String, String> silent = silentAmong(asked, answers);
    List<NodeReport> nodes = new ArrayList<>(answers.values());
    GatewaySurvey gateways =
        nodes.size() == 1 && nodes.get(0).isGateway()
            ? GatewaySurvey.NONE
            : gateways(self, nodes, peers);
    return Optional.of(Survey.of(ring, nodes, silent, gateways));
  }

  private static GatewaySurvey gateways(String self, List<NodeReport> nodes, Peers peers) {
    Map<String, String> memberByGateway = new TreeMap<>();
    for (NodeReport member : nodes) {
      for (String gateway : member.reportingGateways()) {
        // This node's own link saves a hop.
        if (member.name().equals(self) || !memberByGateway.containsKey(gateway)) {
          memberByGateway.put(gateway, member.name());
        }
      }
    }
    memberByGateway.remove(self);
    Map<String, NodeReport> reports = byName(peers.askThroughMembers(memberByGateway));
    nodes.stream().filter(NodeReport::isGateway).forEach(own -> reports.put(own.name(), own));
    return new GatewaySurvey(
        List.copyOf(reports.values()), silentAmong(memberByGateway.keySet(), reports));
  }

  private static Map<String, NodeReport> byName(Collection<Report> reports) {
    Map<String, NodeReport> byName = new TreeMap<>();
    reports.forEach(report -> byName.put(report.name(), report.toNodeReport()));
    return byName;
  }

  private static Map<String, String> silentAmong(
      Set<String> asked, Map<String, NodeReport> answers) {
    Map<String, String> silent = new TreeMap<>();
    asked.stream()
        .filter(name -> !answers.containsKey(name))
        .forEach(name -> silent.put(name, NO_ANSWER));
    return silent;
  }
}
