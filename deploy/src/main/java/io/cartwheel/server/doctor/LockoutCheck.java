package io.cartwheel.server.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the nodes that call the members, and are refused. A gateway that is locked out is in no
 * other list. These are only warnings, because anybody who reaches a peer port can cause them, and
 * the operator may have locked the machine out on purpose.
 */
@NullMarked
final class LockoutCheck {
  private static final String FIELD = "refused_peer";

  private LockoutCheck() {}

  /** Includes the peers that have failed before they told their role. */
  static List<Finding> ofGateways(Survey survey) {
    return examine(survey, peer -> !peer.text("role").equals("member"));
  }

  static List<Finding> ofMembers(Survey survey) {
    return examine(survey, peer -> peer.text("role").equals("member"));
  }

  private static List<Finding> examine(Survey survey, Predicate<Fields> isWanted) {
    Map<String, SortedSet<String>> refusersByPeer = new TreeMap<>();
    for (NodeReport node : survey.nodes()) {
      node.info().values().entrySet().stream()
          .filter(field -> field.getKey().startsWith(FIELD))
          .map(field -> Fields.ofInfoValue(field.getValue()))
          .filter(isWanted)
          .forEach(peer ->
              refusersByPeer
                  .computeIfAbsent(subject(peer), any -> new TreeSet<>())
                  .add(node.name()));
    }
    List<Finding> findings = new ArrayList<>();
    refusersByPeer.forEach((peer, refusers) ->
        findings.add(
            Finding.warning(
                "%s is locked out: its handshakes with %s fail"
                    .formatted(peer, String.join(", ", refusers)),
                "The log of "
                    + refusers.first()
                    + " says why. Give it the present secret, certificate and release: install its"
                    + " current folder, and see cartwheel rotate status DIR. If it is meant to stay out,"
                    + " stop it or close the peer ports to it.")));
    return findings;
  }

  private static String subject(Fields peer) {
    String host = peer.text("host");
    return switch (peer.text("role")) {
      case "gateway" -> "gateway " + peer.text("name") + " at " + host;
      case "member" -> "node " + peer.text("name") + " at " + host;
      default -> "a gateway or other node at " + host;
    };
  }
}
