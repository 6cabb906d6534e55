package io.cartwheel.server.doctor;

import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** The settings in a {@link Survey}, for the tool that shows and changes them. */
@NullMarked
public final class SettingsSurvey {
  /**
   * @param values as CONFIG GET shows them
   * @param overridden the names that a variable or an option gives, whatever the file says
   */
  public record Node(
      String name, String version, Map<String, String> values, Set<String> overridden) {
    private static Node of(NodeReport report) {
      return new Node(
          report.name(),
          report.info().text("cartwheel_version"),
          report.settings().values(),
          Set.copyOf(List.of(report.info().text("overridden_settings").split(",", -1))));
    }
  }

  private final Survey survey;
  private final Survey.Connector connector;
  private final Map<String, Address> addresses = new TreeMap<>();

  private SettingsSurvey(Survey survey, Address first, Survey.Connector connector) {
    this.survey = survey;
    this.connector = connector;
    for (Fields line : survey.ring()) {
      Address announced = Address.parse(line.text("resp"));
      boolean isFirst = line.text("self").equals("yes");
      addresses.put(line.text("name"), isFirst || announced == null ? first : announced);
    }
  }

  /** As {@link Survey#take}. */
  public static SettingsSurvey take(Address first, Survey.Connector connector)
      throws IOException, InterruptedException {
    return new SettingsSurvey(Survey.take(first, connector), first, connector);
  }

  /** The members that have answered, and the nodes that wait to join. */
  public List<Node> members() {
    return memberReports().stream().map(Node::of).toList();
  }

  private List<NodeReport> memberReports() {
    return survey.nodes().stream()
        .filter(node -> !node.isGateway() && addresses.containsKey(node.name()))
        .toList();
  }

  /** Where one of the {@link #members} has answered. */
  public Address addressOf(Node member) {
    return Objects.requireNonNull(addresses.get(member.name()));
  }

  /** Why each other member gave no answer, by name. */
  public Map<String, String> silentMembers() {
    return survey.silent();
  }

  public List<Node> gateways() {
    return survey.gateways().reports().stream().map(Node::of).toList();
  }

  /** Asks the gateways again, through the members that have answered. */
  public List<Node> gatewaysNow() {
    return GatewaySurvey.take(
            memberReports(), member -> connector.connect(addressOf(Node.of(member))))
        .reports()
        .stream()
        .map(Node::of)
        .toList();
  }

  /** The gateways that a member knows of, but that gave no report. */
  public List<String> silentGateways() {
    List<String> answered = gateways().stream().map(Node::name).toList();
    return survey.gatewayNames().stream().filter(name -> !answered.contains(name)).toList();
  }
}
