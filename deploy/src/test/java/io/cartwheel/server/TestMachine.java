package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.client.Logins;
import io.cartwheel.server.install.ConfigDirectory;
import io.cartwheel.server.install.Folder;
import io.cartwheel.server.install.InstallRequest;
import io.cartwheel.server.install.Installer;
import io.cartwheel.server.install.Machine;
import io.cartwheel.server.install.ServiceManager;
import io.cartwheel.server.process.DryRun;
import io.cartwheel.server.process.Server;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.settings.Settings;
import io.cartwheel.server.setup.PlannedNode.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A machine with one node below a temporary root, whose service is a server in this process. */
@NullMarked
final class TestMachine implements ServiceManager {
  /** The nodes share one heap and a busy processor. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "storage.engine", "memory",
          "node.loops", "1",
          "cluster.partitions", "16",
          "heartbeat.timeout", "10s",
          "request-timeout", "10s");

  final Role role;
  final int port;
  final Path etc;
  private final Path root;
  private @Nullable Server server;

  TestMachine(Path parent, Role role, int port) throws IOException {
    this.role = role;
    this.port = port;
    root = parent.resolve("machine-" + port);
    etc = Files.createDirectories(root.resolve("etc/cartwheel"));
    Files.createDirectory(root.resolve("run"));
  }

  String folder() {
    return "127.0.0.1-" + port;
  }

  /** Returns what the command has printed. */
  String install(Path folder, boolean replaces) throws IOException {
    StringBuilder printed = new StringBuilder();
    PosixFileAttributes own = Files.readAttributes(etc, PosixFileAttributes.class);
    ConfigDirectory config = new ConfigDirectory(etc, own.owner(), own.group());
    new Installer(
            new Machine(root, config, this, name -> false),
            line -> printed.append(line).append('\n'))
        .install(
            new InstallRequest(
                Folder.open(folder), List.of(role), replaces, false, Logins.DEFAULT_USER));
    return printed.toString();
  }

  Map<String, String> settings() {
    return read(etc.resolve(role.settingsFile()));
  }

  private Map<String, String> read(Path file) {
    Map<String, String> texts = FileSettings.read(file, warning -> fail(warning));
    texts.putAll(OPTIONS);
    texts.put("node.data-dir", root.resolve("data").toString());
    return texts;
  }

  void start() {
    server =
        Server.start(
            new Settings(settings()), etc.resolve(role.settingsFile()).toString(), this::settings);
  }

  void stop() {
    if (server != null) {
      server.close();
      server = null;
    }
  }

  @Override
  public boolean isActive(String unit) {
    return server != null && unit.equals(role.service() + ".service");
  }

  @Override
  public void check(Role of, Path settings, boolean isStopped) {
    DryRun.check(new Settings(read(settings)));
  }

  @Override
  public boolean listensAt(Role of, InetSocketAddress address) {
    return server != null && address.getPort() == port;
  }

  @Override
  public void reload() {}

  @Override
  public void start(List<String> units, InetSocketAddress clients) {
    start();
  }

  @Override
  public void stop(List<String> units) {
    stop();
  }

  @Override
  public boolean isEnabled(String unit) {
    return true;
  }

  @Override
  public void enable(List<String> units) {}

  @Override
  public void disable(List<String> units) {}
}
