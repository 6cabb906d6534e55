package io.cartwheel.server.doctor;

import io.cartwheel.server.client.ReportedGateways;
import io.cartwheel.server.support.Shell;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/** Finds the gateways that are dead, frozen or cut off, and whose applications are thus refused. */
@NullMarked
final class MissingGateways {
  private MissingGateways() {}

  /**
   * Their addresses by their names; a member of 1.7.0 tells no address. One member's word that a
   * gateway runs or has stopped cleanly counts, because a paused member misses both.
   */
  static Map<String, String> of(Survey survey) {
    Map<String, String> missing = new TreeMap<>();
    for (NodeReport member : survey.nodes()) {
      member.gateways().forEach(line -> add(line, missing));
      ReportedGateways.lost(member.info().values()).forEach(line -> add(new Fields(line), missing));
    }
    for (NodeReport member : survey.nodes()) {
      member.reportingGateways().forEach(missing::remove);
      ReportedGateways.stopped(member.info().values()).forEach(missing::remove);
    }
    // A gateway that has answered says itself why it cannot serve.
    survey.gateways().reports().forEach(gateway -> missing.remove(gateway.name()));
    return missing;
  }

  private static void add(Fields line, Map<String, String> missing) {
    missing.merge(line.text("name"), line.text("address"), (a, b) -> a.isEmpty() ? b : a);
  }

  static List<Finding> examine(Survey survey) {
    return of(survey).entrySet().stream()
        .map(gateway -> finding(gateway.getKey(), gateway.getValue()))
        .toList();
  }

  private static Finding finding(String name, String address) {
    return Finding.failure(
        "gateway %s%s is down, frozen or cut off, so its applications are not served"
            .formatted(name, address.isEmpty() ? "" : " at " + address),
        "Start it again, or check its log and its routes to the peer ports. If it is gone for good,"
            + " run cartwheel ring dismiss "
            + Shell.quote(name)
            + ".");
  }
}
