package io.cartwheel.conformance.packaging;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cartwheel.conformance.manual.ManualPage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** The sudo user of the {@link Hosts}, who keeps init's directory "shop" on the first one. */
@NullMarked
final class Operator {
  static final String WITH_PASSWORD = ". shop/admin.env\n";

  /** The hosts whose members belong to the ring. */
  final SortedSet<Integer> members = new TreeSet<>(List.of(1, 2, 3));

  private final Hosts hosts;

  Operator(Hosts hosts) {
    this.hosts = hosts;
  }

  static ManualPage page(String name) throws IOException {
    return ManualPage.read("docs/operating/" + name + ".md");
  }

  /** The only code block of a page that contains a text. */
  static String manual(String page, String part) throws IOException {
    return page(page).codeBlockWith(part);
  }

  void installPackage(int host, String deb) throws Exception {
    hosts.on(
        host,
        """
        sudo apt-get update -qq
        sudo apt-get install -qy %s redis-tools >/dev/null
        # All hosts share this machine's processors.
        echo 'CARTWHEEL_JAVA_OPTS="-Xmx512m -XX:TieredStopAtLevel=1"' | sudo tee -a /etc/default/cartwheel
        echo 'CARTWHEEL_JAVA_OPTS=-XX:TieredStopAtLevel=1' | sudo tee /etc/default/cartwheel-gateway
        """
            .formatted(deb));
  }

  /**
   * Types, on the first host, those of a command's printed steps that contain one of some texts.
   * First sets up the firewall, if the steps have one.
   */
  String type(String steps, String... parts) throws Exception {
    List<String> commands =
        steps
            .lines()
            .filter(line -> line.startsWith("     ") && Stream.of(parts).anyMatch(line::contains))
            .toList();
    assertFalse(commands.isEmpty(), steps);
    enforce(Firewall.in(steps));
    return hosts.on(1, String.join("\n", commands).replace("EACH-APPLICATION-HOST", "10.0.0.1"));
  }

  private void enforce(Firewall firewall) throws Exception {
    if (firewall.rules().isEmpty()) {
      return;
    }
    firewall.assertIsTheManuals();
    List<String> first = List.of("10.0.0.1");
    // The first host also runs any-gateway.
    List<String> gateways = Stream.concat(planned("gateway").stream(), first.stream()).toList();
    hosts.filter(
        firewall.ruleset(
            Map.of(
                "members",
                planned("member"),
                "gateways",
                gateways,
                "operators",
                first,
                "Prometheus",
                List.of())));
  }

  private List<String> planned(String role) throws Exception {
    return Pattern.compile(role + " = \"([\\d.]+):")
        .matcher(hosts.on(1, "grep '^  { ' shop/cluster.conf"))
        .results()
        .map(node -> node.group(1))
        .toList();
  }

  /** Copies and installs the folders that a command has printed. */
  void installFolders(String steps) throws Exception {
    type(steps, "scp ");
    type(steps, "cartwheel install");
  }

  /** Runs redis-cli at a member, with the password of the directory. */
  String atMember(int host, String words) throws Exception {
    return hosts.on(1, WITH_PASSWORD + memberCli(Integer.toString(host)) + words);
  }

  static String memberCli(String host) {
    return "redis-cli --tls --cacert shop/ca.crt -p 6380 -h 10.0.0." + host + " ";
  }

  String atFirstGateway(String words) throws Exception {
    return atGateway(1, WITH_PASSWORD, words);
  }

  String atThirdGateway(String words) throws Exception {
    return atGateway(3, passwordFromSettings(), words);
  }

  private String atGateway(int host, String login, String words) throws Exception {
    hosts.await(host, login + "redis-cli INFO ring | grep -q ^state:ok");
    return hosts.on(host, login + "redis-cli " + words);
  }

  static String passwordFromSettings() {
    return """
    export REDISCLI_AUTH=$(sudo sed -n 's/^ *requirepass = "\\(.*\\)"/\\1/p' /etc/cartwheel/gateway.conf)
    """;
  }

  /** Waits until each member serves, and any one of them may stop. */
  void awaitWholeCluster() {
    hosts.await(
        1,
        WITH_PASSWORD
            + """
            for n in %s; do
              %2$s INFO ring | grep ^state:ok
              %2$s RING OKTOSTOP | grep -x OK
            done\
            """
                .formatted(
                    members.stream().map(String::valueOf).collect(joining(" ")), memberCli("$n")));
  }

  /** Waits until the doctor finds no failure, and none of the traces that a routine can leave. */
  void awaitContentDoctor() {
    awaitWholeCluster();
    hosts.await(
        members.last(),
        """
        sudo cartwheel doctor >report || { cat report; false; }
        ! grep -E '^(members|gateways|settings|security|backup) +WARNING' report | grep -v 'may open only'\
        """);
  }

  void stopMember(int host) throws Exception {
    awaitWholeCluster();
    hosts.on(host, "sudo systemctl stop cartwheel");
  }

  void startMember(int host) throws Exception {
    hosts.on(host, "sudo systemctl start cartwheel");
  }
}
