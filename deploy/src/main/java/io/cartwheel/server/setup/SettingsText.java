package io.cartwheel.server.setup;

import static com.typesafe.config.ConfigUtil.quoteString;
import static java.util.stream.Collectors.joining;

import com.typesafe.config.ConfigUtil;
import java.util.List;

/** Writes the settings file of a member or gateway. */
public final class SettingsText {
  public static final String CA_FILE = "ca.crt";

  /** Certificate and key share a file, so that a renewal cannot leave them mismatched. */
  public static final String IDENTITY_FILE = "node.pem";

  private SettingsText() {}

  /**
   * @param seeds the founding members; for a node that is added, the members before it
   */
  static String of(PlannedNode node, ClusterPlan plan, List<PlannedNode> seeds) {
    String own = node.isMember() ? member(node, plan) : gateway(node) + gatewayHttp(node, plan);
    return """
    %s
    cartwheel {
    %s
    %s}
    """
        .formatted(heading(node.role()), indented(own), indented(common(node.role(), plan, seeds)));
  }

  /** The tools recognize an installed file by this line, so it must stay as it is. */
  static String heading(PlannedNode.Role role) {
    return "# A Cartwheel %s. This file holds secrets. CARTWHEEL_CONFIG_DIR stands for its directory."
        .formatted(role.word());
  }

  private static String member(PlannedNode node, ClusterPlan plan) {
    String identity =
        line("node.name", node.folder())
            + rack(node)
            + "node.data-dir = "
            + (plan.isLocal() ? beside("data") : "/var/lib/cartwheel");
    String addresses =
        line("peer.bind", node.bind())
            + line("resp.bind", node.bind())
            + line("http.bind", node.bind());
    if (!node.hasIpAddress()) {
      addresses +=
          line("peer.announce", node.peerAddress()) + line("resp.announce", node.address());
    }
    return """
    %s
    %s
    # Tools and the console need TLS and the password.
    resp.port = 0
    tls-port = %d
    tls-auth-clients = no
    http.tls = yes
    resp.pubsub-scope = cluster
    # Deleted data stays readable for a day. All members need the same.
    recovery-points.enabled = yes
    keyspaces {
    %s
    }
    """
        .formatted(
            identity,
            addresses,
            node.port(),
            indented(String.join("\n", plan.keyspaces().lines())));
  }

  private static String gateway(PlannedNode node) {
    return "node.role = gateway\n"
        + (node.equals(PlannedNode.ANY_GATEWAY) ? "" : line("node.name", node.folder()))
        + rack(node)
        + "# The host that the certificate names.\n"
        + line("peer.announce", node.address())
        + "\n# Applications connect on loopback, without TLS.\n"
        + line("resp.bind", String.join(" ", node.clientBinds()))
        + ("resp.port = " + node.port() + "\n")
        + (node.bind().equals(PlannedNode.LOOPBACK) ? "" : line("http.bind", node.bind()));
  }

  private static String gatewayHttp(PlannedNode node, ClusterPlan plan) {
    if (plan.servesHttps(node)) {
      return "\n# Prometheus and the console need TLS and the password.\n"
          + line("http.bind", node.gatewayHttpsBind())
          + "http.tls = yes\n";
    }
    return node.equals(PlannedNode.ANY_GATEWAY) && !plan.isLocal()
        ? "\n# For a Prometheus on another machine:\n# "
            + line("http.bind", node.gatewayHttpsBind())
            + "# http.tls = yes\n"
        : "";
  }

  private static String common(PlannedNode.Role role, ClusterPlan plan, List<PlannedNode> seeds) {
    String oldSecret = plan.credentials().oldSecretOf(role);
    return """
    cluster.name = %s
    cluster.seeds = %s
    cluster.secret = %s
    %srequirepass = %s
    resp.client-list-scope = cluster

    tls-cluster = yes
    tls-cert-file = %s
    tls-key-file = %s
    tls-ca-cert-file = %s
    """
        .formatted(
            quoteString(plan.name()),
            list(ClusterPlan.seedsOf(seeds)),
            quoteString(plan.credentials().secret().current()),
            oldSecret.isEmpty() ? "" : line("cluster.old-secret", oldSecret),
            quoteString(plan.password()),
            beside(IDENTITY_FILE),
            beside(IDENTITY_FILE),
            beside(CA_FILE));
  }

  private static String rack(PlannedNode node) {
    return node.hasRack() ? line("node.rack", node.rack()) : "";
  }

  static String list(List<String> texts) {
    return texts.stream().map(ConfigUtil::quoteString).collect(joining(", ", "[", "]"));
  }

  private static String line(String setting, Object value) {
    return setting + " = " + quoteString(value.toString()) + "\n";
  }

  /** How a settings file names another file in its directory. */
  public static String beside(String file) {
    return "${CARTWHEEL_CONFIG_DIR}/" + file;
  }

  /** Only a line feed ends a line here, because a prefix may hold Unicode's other line breaks. */
  private static String indented(String lines) {
    return lines.replaceAll("(?md)^(?=.)", "  ");
  }
}
