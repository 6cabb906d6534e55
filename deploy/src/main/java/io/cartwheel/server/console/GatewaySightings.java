package io.cartwheel.server.console;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.DepartedGateway;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * What one member knows about the fate of gateways.
 *
 * @param accountedFor the names of those that it reaches, or has seen stop or be dismissed
 */
@NullMarked
record GatewaySightings(List<Lost> lost, List<String> accountedFor) {
  /** As in {@link DepartedGateway}. */
  record Lost(String name, String address, long agoMillis) {}

  static GatewaySightings of(RingView ring) {
    List<Lost> lost = new ArrayList<>();
    List<String> accountedFor = new ArrayList<>();
    for (DepartedGateway gateway : ring.departedGateways()) {
      if (gateway.isLost()) {
        lost.add(new Lost(gateway.name().value(), gateway.address(), gateway.agoMillis()));
      } else {
        accountedFor.add(gateway.name().value());
      }
    }
    ring.gateways().stream()
        .filter(RingView.Gateway::reachable)
        .forEach(gateway -> accountedFor.add(gateway.member().name().value()));
    return new GatewaySightings(lost, accountedFor);
  }

  /**
   * The gateways that some member has lost and none can account for, in order of their names. A
   * member that was paused or cut off loses gateways that are well, and misses clean stops.
   */
  static List<Lost> lostByAll(Collection<GatewaySightings> ofMembers) {
    Map<String, Lost> byName = new TreeMap<>();
    for (GatewaySightings member : ofMembers) {
      for (Lost gateway : member.lost) {
        byName.merge(gateway.name, gateway, (a, b) -> a.agoMillis <= b.agoMillis ? a : b);
      }
    }
    ofMembers.forEach(member -> member.accountedFor.forEach(byName::remove));
    return List.copyOf(byName.values());
  }
}
