package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.server.doctor.SettingsSurvey;
import io.cartwheel.server.doctor.SettingsSurvey.Node;
import io.cartwheel.server.support.UserError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The output of {@code cartwheel config get}: each value of a setting, and who has it. */
@NullMarked
final class ConfigListing {
  private record Row(String setting, String value, List<String> members, List<String> gateways) {}

  private final SettingsSurvey survey;
  private final List<Node> members;
  private final List<Node> gateways;
  private final List<Row> rows = new ArrayList<>();

  /**
   * @throws UserError if a pattern matches no setting
   */
  ConfigListing(SettingsSurvey survey, List<String> patterns) {
    this.survey = survey;
    members = survey.members();
    gateways = survey.gateways();
    SortedSet<String> names = new TreeSet<>();
    patterns.forEach(pattern -> names.addAll(matching(pattern)));
    for (String name : names) {
      nodes()
          .flatMap(node -> Stream.ofNullable(node.values().get(name)))
          .distinct()
          .map(value ->
              new Row(name, value, with(members, name, value), with(gateways, name, value)))
          .forEach(rows::add);
    }
  }

  private Stream<Node> nodes() {
    return Stream.concat(members.stream(), gateways.stream());
  }

  private List<String> matching(String pattern) {
    List<String> all = nodes().flatMap(node -> node.values().keySet().stream()).toList();
    List<String> names =
        all.stream().filter(new GlobPattern(pattern.getBytes(UTF_8), true)::matches).toList();
    if (names.isEmpty()) {
      throw UserError.usage(
          "no setting matches '%s'; %s"
              .formatted(
                  pattern,
                  Typos.question(pattern, all).orElse("cartwheel config get '*' lists all")));
    }
    return names;
  }

  private static List<String> with(List<Node> nodes, String name, String value) {
    return nodes.stream()
        .filter(node -> value.equals(node.values().get(name)))
        .map(Node::name)
        .toList();
  }

  String text() {
    return TextTable.of(
        List.of("SETTING", "VALUE", "NODES"),
        rows.stream()
            .map(row -> List.of(row.setting, row.value.isEmpty() ? "''" : row.value, holders(row)))
            .toList());
  }

  /** A silent node may have another value, so "all" is said only if none is silent. */
  private String holders(Row row) {
    List<String> holders = new ArrayList<>();
    if (row.members.size() == members.size() + survey.silentMembers().size()) {
      holders.add("all members");
    } else {
      holders.addAll(row.members);
    }
    if (!gateways.isEmpty()
        && row.gateways.size() == gateways.size() + survey.silentGateways().size()) {
      holders.add("all gateways");
    } else {
      row.gateways.forEach(name -> holders.add("gateway " + name));
    }
    return String.join(", ", holders);
  }

  String json() {
    List<Map<String, Object>> objects =
        rows.stream()
            .map(row ->
                Map.<String, Object>of(
                    "setting", row.setting,
                    "value", row.value,
                    "members", row.members,
                    "gateways", row.gateways))
            .toList();
    return JsonOutput.of(objects);
  }
}
