package io.cartwheel.server.install;

import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.ManagedSettings;
import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Installs the nodes of a folder. All checks come first, on a staged copy of the settings. Then a
 * node that runs gets its secret, and its files. Any other gets its files, is enabled, and starts,
 * so that no interruption leaves a node that would be missing after the next boot. If it does not
 * start, its changes are undone. A run that is cut short is completed by the next.
 */
public final class Installer {
  private interface Undo {
    void run() throws IOException;
  }

  private static final String IN_USE = "the port is in use";

  private final Machine machine;
  private final ConfigDirectory config;
  private final ServiceManager services;
  private final Consumer<String> output;

  public Installer(Machine machine, Consumer<String> output) {
    this.machine = machine;
    this.config = machine.config();
    this.services = machine.services();
    this.output = output;
  }

  /**
   * @throws UserError if a check fails, or a node does not start
   */
  public void install(InstallRequest request) throws IOException {
    if (Files.isSameFile(request.folder().path(), config.path())) {
      throw UserError.usage(
          config.path() + " is the target; allowed: a folder from cartwheel init");
    }
    List<FilePlan> plans = new ArrayList<>();
    for (Role role : request.roles()) {
      plans.add(FilePlan.of(machine, request, role));
    }
    check(plans);
    for (FilePlan plan : plans) {
      apply(plan, request);
    }
  }

  private void check(List<FilePlan> plans) throws IOException {
    Map<String, String> changes = new LinkedHashMap<>();
    plans.forEach(plan -> changes.putAll(plan.files()));
    Path scratch = Files.createTempDirectory(machine.resolve("/run"), "cartwheel-install-");
    try {
      Path staged = config.stage(scratch, changes).path();
      for (FilePlan plan : plans) {
        Role role = plan.role();
        try {
          services.check(role, staged.resolve(role.settingsFile()), activeUnits(role).isEmpty());
        } catch (UserError e) {
          String reason =
              String.valueOf(e.getMessage()).replace(staged.toString(), config.path().toString());
          throw new UserError(
              e.exitCode(),
              "nothing was installed, because the %s would not start: %s"
                  .formatted(role.word(), withAdvice(role, reason, plans.size() > 1)));
        }
        if (plan.files().containsKey(Role.GATEWAY.settingsFile())
            && services.isActive(Units.SOCKET)) {
          requireSocketToFit(settingsIn(staged, Role.GATEWAY));
        }
      }
    } finally {
      ConfigDirectory.unstage(scratch);
    }
  }

  /**
   * An open socket unit keeps its addresses. At the gateway's next start, a port that its settings
   * lack would fail it, and an address that they lack would stay open.
   */
  private void requireSocketToFit(Settings next) throws IOException {
    List<Address> dropped;
    try {
      dropped = new ArrayList<>(Units.addresses(settingsIn(config.path(), Role.GATEWAY)));
    } catch (UserError beingReplaced) {
      return;
    }
    dropped.removeAll(Units.addresses(next));
    if (!dropped.isEmpty()) {
      throw new UserError(
          UserError.OTHER,
          ("nothing was installed, because the gateway's socket unit would keep %s open; first run:"
                  + " sudo systemctl stop %s %s")
              .formatted(dropped.get(0), Units.SOCKET, Role.GATEWAY.service()));
    }
  }

  private static Settings settingsIn(Path directory, Role role) {
    Map<String, String> texts =
        FileSettings.read(directory.resolve(role.settingsFile()), warning -> {});
    if (role == Role.GATEWAY) {
      texts.put("node.role", "gateway");
    }
    return new Settings(texts);
  }

  private static String withAdvice(Role role, String reason, boolean hasMember) {
    int at = reason.indexOf(IN_USE);
    if (role != Role.GATEWAY || at < 0) {
      return reason;
    }
    // The node's own advice is to stop what has the port.
    return reason.substring(0, at + IN_USE.length())
        + ".\nIf a Redis has the port, leave it running, and install the gateway at the cut-over; see"
        + " /usr/share/doc/cartwheel/docs/operating/migration.md."
        + (hasMember ? " Until then, give --only member." : "");
  }

  private List<String> activeUnits(Role role) throws IOException {
    List<String> active = new ArrayList<>();
    if (services.isActive(Units.service(role))) {
      active.add(Units.service(role));
    }
    if (role == Role.GATEWAY && services.isActive(Units.SOCKET)) {
      active.add(Units.SOCKET);
    }
    return active;
  }

  private void apply(FilePlan plan, InstallRequest request) throws IOException {
    Role role = plan.role();
    boolean wasRunning = services.isActive(Units.service(role));
    List<String> notes = new ArrayList<>(plan.notes());
    Optional<ManagedSettings> updated = plan.updated();
    // Before the files, so that a refusal leaves them as they are.
    if (wasRunning && updated.isPresent()) {
      notes.addAll(0, updateRunning(role, request, updated.get()));
    }
    Deque<Undo> undo = new ArrayDeque<>();
    try {
      for (Map.Entry<String, String> file : plan.files().entrySet()) {
        write(file.getKey(), file.getValue(), undo);
      }
      if (!wasRunning) {
        start(role, undo);
      }
    } catch (IOException | UserError e) {
      for (Undo step : undo) {
        step.run();
      }
      throw new UserError(
          UserError.OTHER, "the %s is not installed: %s".formatted(role.word(), e.getMessage()));
    }
    List<String> running = activeUnits(role);
    if (!running.contains(Units.service(role))) {
      throw new UserError(
          UserError.OTHER,
          "the %s has ended; see journalctl -u %s".formatted(role.word(), role.service()));
    }
    services.enable(running);
    if (!plan.files().isEmpty()) {
      output.accept(
          "Wrote to %s: %s".formatted(config.path(), String.join(", ", plan.files().keySet())));
    }
    output.accept(
        "The %s %s, and starts at boot."
            .formatted(role.word(), wasRunning ? "keeps running" : "runs"));
    notes.forEach(output);
  }

  private List<String> updateRunning(Role role, InstallRequest request, ManagedSettings next)
      throws IOException {
    Settings present;
    try {
      present = settingsIn(config.path(), role);
    } catch (UserError beingReplaced) {
      // The plan asks for a restart.
      return List.of();
    }
    return new RunningNode(machine, request, role, present).update(next);
  }

  private void write(String name, String text, Deque<Undo> undo) throws IOException {
    Optional<String> before = config.read(name);
    config.write(name, text);
    undo.push(
        before.isPresent() ? () -> config.write(name, before.get()) : () -> config.delete(name));
  }

  private void start(Role role, Deque<Undo> undo) throws IOException {
    Settings settings = settingsIn(config.path(), role);
    List<String> units = new ArrayList<>(List.of(Units.service(role)));
    // A socket unit that is open already keeps its addresses.
    if (Units.canUseSocket(settings) && !services.isActive(Units.SOCKET)) {
      writeDropIn(Units.socketDropIn(settings), undo);
      units.add(0, Units.SOCKET);
    }
    for (String unit : units) {
      if (!services.isEnabled(unit)) {
        undo.push(() -> services.disable(List.of(unit)));
      }
    }
    services.enable(units);
    undo.push(() -> services.stop(units));
    services.start(
        units, new InetSocketAddress(settings.hosts("resp").get(0), settings.mainPort()));
  }

  private void writeDropIn(String text, Deque<Undo> undo) throws IOException {
    Path file = machine.resolve(Units.SOCKET_DROP_IN);
    Optional<String> before =
        Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    undo.push(() -> {
      if (before.isPresent()) {
        Files.writeString(file, before.get());
      } else {
        Files.deleteIfExists(file);
      }
      services.reload();
    });
    Files.createDirectories(Objects.requireNonNull(file.getParent()));
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    services.reload();
  }
}
