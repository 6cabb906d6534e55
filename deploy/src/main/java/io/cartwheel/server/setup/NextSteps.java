package io.cartwheel.server.setup;

import static io.cartwheel.server.setup.SettingsText.IDENTITY_FILE;
import static java.util.stream.Collectors.joining;

import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.Shell;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes the numbered steps that follow one run of {@code cartwheel init} or {@code rotate}. They
 * show no secret, because terminals and build logs are kept.
 */
final class NextSteps {
  private final Path root;
  private final ClusterPlan plan;
  private final String launcher =
      Shell.quote(System.getProperty("cartwheel-launcher", "cartwheel"));
  private final StringBuilder text = new StringBuilder();
  private int steps;

  NextSteps(Path root, ClusterPlan plan) {
    this.root = root;
    this.plan = plan;
  }

  String afterCreating(Instant expiry) {
    wrote(plan.nodes());
    start(plan.nodes(), null);
    check("When the nodes serve, check the cluster:");
    urls(plan.nodes());
    paragraph(
        """
        Keep this directory safe, and off the cluster's machines: it has the CA's key.
        The certificates expire on %s. Renew them with: %s init --renew --out %s\
        """
            .formatted(date(expiry), launcher, path("")));
    return text.toString();
  }

  String afterAdding(List<PlannedNode> added, @Nullable SitePlan site) {
    wrote(added);
    start(added, site);
    List<String> joins =
        withRole(added, Role.MEMBER).map(member -> "ring join " + member.folder()).toList();
    if (joins.isEmpty()) {
      check("When the gateways serve, check the cluster:");
    } else {
      step(
          "When the new members wait to join, give them their share of the data:",
          withTools(Stream.concat(joins.stream(), Stream.of("ring --wait commit", "doctor"))));
      remark("To replace a dead member, do not join, but plan: ring replace DEAD NEW");
    }
    urls(added);
    return text.toString();
  }

  String afterLinking(SitePlan site) {
    if (!plan.isLocal()) {
      firewall(site);
    }
    return forInstalling(plan.nodes());
  }

  String afterRenewing(Instant expiry) {
    paragraph("Renewed %s in each folder, until %s.".formatted(IDENTITY_FILE, date(expiry)));
    if (!plan.isLocal()) {
      update(plan.nodes());
      remark("Without the Debian package, replace the node's %s.".formatted(IDENTITY_FILE));
    }
    check("The nodes load the files within seconds, without a restart. Then check the cluster:");
    return text.toString();
  }

  String afterRemoving(List<PlannedNode> removed) {
    paragraph("Removed from %s: %s".formatted(root, listed(removed.stream(), node -> node)));
    if (removed.stream().anyMatch(PlannedNode::isMember) && !plan.isLocal()) {
      paragraph("The folders have the current seeds, which each node needs at its next start.");
      update(plan.nodes());
    }
    paragraph(
        "A removed machine still has the secret, the password and a certificate. Erase its disk, or"
            + " change\nall three with cartwheel rotate.");
    return text.toString();
  }

  String afterRecovering() {
    wrote(plan.nodes());
    paragraph(
        """
        The CA's key cannot be recovered, so the folders have no certificates yet.
        If others may have the lost directory, first rotate the secret, and then the password.\
        """);
    step(
        "Move this directory off the cluster's machines. Then change the CA, which begins with:",
        Stream.of(launcher + " rotate ca " + path("")));
    return text.toString();
  }

  String forInstalling(List<PlannedNode> nodes) {
    if (plan.isLocal()) {
      paragraph("The nodes load certificates by themselves. For the rest, restart those named.");
    } else {
      update(nodes);
    }
    return text.toString();
  }

  private void update(List<PlannedNode> nodes) {
    step("Copy the folders:", nodes.stream().map(this::copy));
    install(nodes);
  }

  private void wrote(List<PlannedNode> nodes) {
    paragraph("Wrote to %s: %s".formatted(root, listed(nodes.stream(), PlannedNode::folder)));
  }

  private void start(List<PlannedNode> nodes, @Nullable SitePlan site) {
    if (plan.isLocal()) {
      step("Start the nodes:", nodes.stream().map(this::startHere));
      return;
    }
    firewall(site);
    step(
        "Install Cartwheel's package on each machine, and copy the folders:",
        nodes.stream().map(this::copy));
    install(nodes);
    remark("Where Redis still has a gateway's port, install that gateway at the cut-over.");
    remark("Without the Debian package, set node.data-dir at the members, and run in each folder:");
    remark(
        nodes.stream()
            .map(PlannedNode::role)
            .distinct()
            .map(role -> "cartwheel %s --config %s".formatted(role.subcommand, role.settingsFile))
            .collect(joining(", or ")));
  }

  private void firewall(@Nullable SitePlan site) {
    step(
        "In the firewalls of all the cluster's machines, admit these TCP connections:",
        Stream.of());
    remark(FirewallRules.of(plan, site));
  }

  private void install(List<PlannedNode> nodes) {
    step(
        "Install each folder on its machine:",
        nodes.stream().map(node -> asRoot(node, "install --delete-folder " + node.folder())));
  }

  private void check(String instruction) {
    if (plan.isLocal()) {
      step(instruction, withTools(Stream.of("doctor")));
    } else {
      step(instruction, Stream.of(asRoot(plan.members().get(0), "doctor")));
      remark("Or on this machine: " + withTools(Stream.of("doctor")).collect(joining("; ")));
    }
  }

  /** With a terminal, sudo can ask for a password. */
  private static String asRoot(PlannedNode node, String words) {
    return "ssh -t %s sudo cartwheel %s".formatted(host(node), words);
  }

  private String startHere(PlannedNode node) {
    return "%s%s %s --config %s >>%s 2>&1 &"
        .formatted(
            node.isMember() ? "CARTWHEEL_JAVA_OPTS=-Xmx512m " : "",
            launcher,
            node.role().subcommand,
            path(node.folder() + "/" + node.role().settingsFile),
            path(node.folder() + "/" + node.role().word() + ".log"));
  }

  private String copy(PlannedNode node) {
    String host = host(node);
    return "scp -rp %s %s"
        .formatted(
            path(node.folder()), Shell.quote((host.contains(":") ? "[" + host + "]" : host) + ":"));
  }

  private static String host(PlannedNode node) {
    return node.isLoopback() ? "EACH-APPLICATION-HOST" : node.host();
  }

  private Stream<String> withTools(Stream<String> subcommands) {
    return Stream.concat(
        Stream.of(". " + path(AdminEnvironment.FILE)),
        subcommands.map(words -> launcher + " " + words));
  }

  private void urls(List<PlannedNode> nodes) {
    String urls =
        withRole(nodes, Role.GATEWAY)
            .map(node ->
                "\n  redis://default:$REDISCLI_AUTH@" + new Address(node.bind(), node.port()))
            .distinct()
            .collect(joining());
    if (!urls.isEmpty()) {
      paragraph(
          "Applications use the gateway on their machine, with the password from %s:%s"
              .formatted(AdminEnvironment.FILE, urls));
    }
  }

  private void step(String instruction, Stream<String> commands) {
    paragraph(++steps + ". " + instruction);
    commands.distinct().forEach(command -> text.append(command.indent(5)));
  }

  private void remark(String line) {
    text.append(line.indent(3));
  }

  private void paragraph(String lines) {
    text.append(text.isEmpty() ? "" : "\n").append(lines).append('\n');
  }

  private String path(String relative) {
    return Shell.quote(root.resolve(relative).toString());
  }

  private static Stream<PlannedNode> withRole(List<PlannedNode> nodes, Role role) {
    return nodes.stream().filter(node -> node.role() == role);
  }

  private static String listed(Stream<PlannedNode> nodes, Function<PlannedNode, Object> property) {
    return nodes.map(property).map(Object::toString).distinct().collect(joining(", "));
  }

  private static LocalDate date(Instant time) {
    return LocalDate.ofInstant(time, ZoneOffset.UTC);
  }
}
