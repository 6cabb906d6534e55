package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/** The firewall that {@code init} prints and the manual repeats, as rules for nftables. */
record Firewall(List<Rule> rules) {
  private static final Pattern ROW =
      Pattern.compile("(?m)^[ |]+(members|gateways)[ |]+(\\d+)[ |]+([\\w, ]*\\w)");

  record Rule(String at, String port, List<String> from) {}

  /** From a table in a command's output, or in Markdown; without rules if the text has none. */
  static Firewall in(String text) {
    return new Firewall(
        ROW.matcher(text)
            .results()
            .map(row ->
                new Rule(row.group(1), row.group(2), Arrays.asList(row.group(3).split(", "))))
            .toList());
  }

  /** Without named gateways, {@code init} has no rule for them. */
  void assertIsTheManuals() throws IOException {
    boolean hasGateways = rules.stream().anyMatch(rule -> rule.at.equals("gateways"));
    assertEquals(
        in(Operator.page("production").text()).rules.stream()
            .filter(rule -> hasGateways || rule.at.equals("members"))
            .toList(),
        rules);
  }

  /**
   * For the bridge between the hosts, so that the rules outlast a host's reboot. It drops every
   * other TCP connection but SSH's.
   *
   * @param addresses by the table's words
   */
  String ruleset(Map<String, List<String>> addresses) {
    StringBuilder admitted = new StringBuilder();
    for (Rule rule : rules) {
      for (String at : addresses.get(rule.at)) {
        for (String role : rule.from) {
          for (String from : Objects.requireNonNull(addresses.get(role), role)) {
            admitted.append(
                "ip saddr %s ip daddr %s tcp dport %s accept\n".formatted(from, at, rule.port));
          }
        }
      }
    }
    return """
    table bridge advised
    flush table bridge advised
    table bridge advised {
      chain between { type filter hook forward priority 0;
        %s
        tcp dport != 22 tcp flags & (syn | ack) == syn drop
      }
    }
    """
        .formatted(admitted);
  }
}
