package io.cartwheel.conformance.failover;

import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.failover.Client.Role;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What one client has seen of one event.
 *
 * @param gapsMillis the longest time without service, for each role that has recovered
 * @param errors those that the library has passed on to the writer
 * @param doubled how many increments took effect more than once
 * @param violations acknowledged writes that were lost or undone
 */
record Outcome(
    Client client,
    Event event,
    Map<Role, Long> gapsMillis,
    List<String> errors,
    int doubled,
    List<String> violations) {

  boolean hasRecovered() {
    return gapsMillis.size() == Role.values().length;
  }

  /** The manual's table of gaps. */
  static String table(List<Outcome> outcomes) {
    List<String> events = outcomes.stream().map(one -> one.event.toString()).distinct().toList();
    Table table = new Table("Client", events);
    for (Client client : outcomes.stream().map(Outcome::client).distinct().toList()) {
      table.row(
          client.way().title + ", " + client.library(),
          outcomes.stream().filter(one -> one.client.equals(client)).map(Outcome::cell).toList());
    }
    return table.toString();
  }

  private String cell() {
    return seconds(Role.WRITER)
        + (errors.isEmpty() ? "" : "!")
        + " / "
        + seconds(Role.WORKER)
        + " / "
        + seconds(Role.SUBSCRIBER);
  }

  private String seconds(Role role) {
    Long millis = gapsMillis.get(role);
    return millis == null ? "-" : String.format(Locale.ROOT, "%.1f", millis / 1000.0);
  }

  @Override
  public String toString() {
    return "%s %s: %s, %d doubled %s%s"
        .formatted(
            event,
            client,
            cell(),
            doubled,
            errors.stream().distinct().limit(2).toList(),
            violations.isEmpty() ? "" : violations);
  }
}
