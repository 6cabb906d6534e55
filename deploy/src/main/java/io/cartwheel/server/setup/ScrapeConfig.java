package io.cartwheel.server.setup;

import static com.typesafe.config.ConfigUtil.quoteString;

import io.cartwheel.server.support.Address;
import java.util.List;

/**
 * Writes the configuration of a Prometheus that scrapes a cluster. Texts are quoted as in JSON,
 * which YAML accepts.
 */
final class ScrapeConfig {
  static final String FILE = "prometheus.yml";

  private ScrapeConfig() {}

  static String of(ClusterPlan plan) {
    List<Address> encrypted =
        plan.nodes().stream()
            .filter(plan::servesHttps)
            .map(node -> new Address(node.host(), node.httpPort()))
            .toList();
    String text =
        """
        # Copy this file and %s to Prometheus. It holds the cluster's password.
        # cartwheel init and rotate write it again, so edit only your copy.
        scrape_configs:
          - job_name: cartwheel
            scheme: https
            tls_config: {ca_file: %1$s}
            basic_auth: %s
            static_configs:
              - targets: %s
                labels: {%s}
        """
            .formatted(SettingsText.CA_FILE, login(plan), list(encrypted), labels(plan));
    if (plan.isLocal()) {
      return text + localGateways(plan);
    }
    return plan.nodes().contains(PlannedNode.ANY_GATEWAY) ? text + anyGateway(plan) : text;
  }

  private static String localGateways(ClusterPlan plan) {
    List<Address> plain =
        plan.nodes().stream()
            .filter(node -> !node.isMember())
            .map(node -> new Address(node.bind(), node.httpPort()))
            .toList();
    return """
          # The gateways serve plain HTTP, on loopback only.
          - targets: %s
            labels: {%s, __scheme__: http}
    """
        .formatted(list(plain), labels(plan));
  }

  /** The shared certificate names no machine, and only a job can expect another name. */
  private static String anyGateway(ClusterPlan plan) {
    return """
      # For each machine with any-gateway, set http.bind and http.tls as its gateway.conf says,
      # and add "IP-ADDRESS:%d" to these targets.
      - job_name: cartwheel-any-gateway
        scheme: https
        tls_config: {ca_file: %s, server_name: %s}
        basic_auth: %s
        static_configs:
          - targets: []
            labels: {%s}
    """
        .formatted(
            PlannedNode.ANY_GATEWAY.httpPort(),
            SettingsText.CA_FILE,
            PlannedNode.ANY_GATEWAY.host(),
            login(plan),
            labels(plan));
  }

  /**
   * The rules expect this job, also where a second cluster's needs another {@code job_name}. Most
   * clusters keep the default name, so an address tells them apart.
   */
  private static String labels(ClusterPlan plan) {
    return "job: cartwheel, ring: "
        + quoteString(plan.name() + "@" + plan.members().getFirst().address());
  }

  private static String login(ClusterPlan plan) {
    return "{username: default, password: " + quoteString(plan.password()) + "}";
  }

  private static String list(List<Address> targets) {
    return SettingsText.list(targets.stream().map(Address::toString).toList());
  }
}
