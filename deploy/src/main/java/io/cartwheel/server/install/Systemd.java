package io.cartwheel.server.install;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** This machine's systemd, through its commands. */
final class Systemd implements ServiceManager {
  static final String LAUNCHER = "/usr/bin/cartwheel";

  /** Allows for the recovery of a member that has data. */
  private static final Duration START_LIMIT = Duration.ofMinutes(30);

  private static final Duration POLL = Duration.ofMillis(250);
  private static final int PROBE_MILLIS = 1_000;

  private record Ended(int code, String output) {}

  @Override
  public boolean isActive(String unit) throws IOException {
    return run(List.of("systemctl", "is-active", "--quiet", unit)).code == 0
        && (unit.equals(Units.SOCKET) || comesToListen(unit));
  }

  /** To systemd, a node is also active while it fails again and again on a port that is taken. */
  private static boolean comesToListen(String service) throws IOException {
    String process = mainProcess(service);
    if (process.equals("0")) {
      return false;
    }
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    try {
      while (!ProcessSockets.listens(Long.parseLong(process))) {
        if (System.nanoTime() - deadline > 0) {
          throw new UserError(
              UserError.OTHER, service + " runs, but opens no port; see journalctl -u " + service);
        }
        LockSupport.parkNanos(POLL.toNanos());
      }
      return true;
    } catch (IOException endedOrHidden) {
      // Some containers hide the descriptors of other users even from root.
      LockSupport.parkNanos(POLL.toNanos());
      return process.equals(mainProcess(service));
    }
  }

  @Override
  public void check(Role role, Path settings, boolean isStopped) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("systemd-run", "--quiet", "--pipe", "--collect"));
    Stream.of(
            "User=" + Machine.USER,
            "EnvironmentFile=-/etc/default/" + role.service(),
            "LimitNOFILE=65536",
            "CacheDirectory=cartwheel")
        .forEach(property -> command.add("--property=" + property));
    command.addAll(List.of(LAUNCHER, role.subcommand(), "--config", settings.toString()));
    command.add(isStopped ? "--check-start" : "--check");
    Ended ended = run(command);
    if (ended.code != 0) {
      throw new UserError(
          ended.code <= UserError.ENVIRONMENT ? ended.code : UserError.OTHER,
          ended.output.replaceAll("(?m)^cartwheel: ", ""));
    }
  }

  /** Goes by the sockets' owner, which also shows where a process's descriptors are hidden. */
  @Override
  public boolean listensAt(Role role, InetSocketAddress address) throws IOException {
    long process = Long.parseLong(mainProcess(Units.service(role)));
    if (process == 0) {
      return false;
    }
    Set<Long> owners = ProcessSockets.ownersOfListeners(process, address);
    return owners.equals(Set.of(ProcessSockets.userOf(process)))
        || (role == Role.GATEWAY && owners.equals(Set.of(0L)) && socketUnitHas(address));
  }

  private boolean socketUnitHas(InetSocketAddress address) throws IOException {
    List<String> listed =
        systemctl(List.of("show", "--value", "--property=Listen"), List.of(Units.SOCKET))
            .lines()
            .toList();
    return isActive(Units.SOCKET)
        && Stream.of(NetUtil.toAddressString(address.getAddress()), "0.0.0.0", "::")
            .anyMatch(host -> listed.contains(new Address(host, address.getPort()) + " (Stream)"));
  }

  @Override
  public void reload() throws IOException {
    systemctl(List.of("daemon-reload"), List.of());
  }

  @Override
  public void start(List<String> units, InetSocketAddress clients) throws IOException {
    String service = units.get(units.size() - 1);
    String since = "--since=@" + System.currentTimeMillis() / 1_000;
    // The service may be waiting to fail again, and a socket cannot start after its service.
    stop(units);
    for (String unit : units) {
      systemctl(List.of("start"), List.of(unit));
    }
    boolean isBehindSocket = service.equals(Units.service(Role.GATEWAY)) && isActive(Units.SOCKET);
    // A unit that fails is soon active again, so only its process tells.
    String process = mainProcess(service);
    long deadline = System.nanoTime() + START_LIMIT.toNanos();
    boolean hasAnswered = false;
    while (!process.equals("0")
        && process.equals(mainProcess(service))
        && System.nanoTime() - deadline < 0) {
      if (hasAnswered) {
        return;
      }
      LockSupport.parkNanos(POLL.toNanos());
      hasAnswered = accepts(clients, isBehindSocket);
    }
    String log = run(List.of("journalctl", "-o", "cat", "-n", "10", since, "-u", service)).output;
    throw new UserError(UserError.OTHER, "it has not opened its port. Its log ends with:\n" + log);
  }

  private static String mainProcess(String service) throws IOException {
    return systemctl(List.of("show", "--value", "--property=MainPID"), List.of(service));
  }

  /** Where systemd accepts the connection, only a reply shows that the node is there. */
  private static boolean accepts(InetSocketAddress address, boolean needsReply) {
    try (Socket socket = new Socket()) {
      socket.connect(address, PROBE_MILLIS);
      if (needsReply) {
        socket.setSoTimeout(PROBE_MILLIS);
        socket.getOutputStream().write("PING\r\n".getBytes(US_ASCII));
        return socket.getInputStream().read() >= 0;
      }
      return true;
    } catch (IOException notYet) {
      return false;
    }
  }

  @Override
  public void stop(List<String> units) throws IOException {
    systemctl(List.of("stop"), units);
  }

  @Override
  public void enable(List<String> units) throws IOException {
    systemctl(List.of("enable", "--quiet"), units);
  }

  @Override
  public boolean isEnabled(String unit) throws IOException {
    return run(List.of("systemctl", "is-enabled", "--quiet", unit)).code == 0;
  }

  @Override
  public void disable(List<String> units) throws IOException {
    systemctl(List.of("disable", "--quiet"), units);
  }

  private static String systemctl(List<String> words, List<String> units) throws IOException {
    List<String> command =
        Stream.of(List.of("systemctl"), words, units).flatMap(List::stream).toList();
    Ended ended = run(command);
    if (ended.code != 0) {
      throw new IOException(String.join(" ", command) + " has failed: " + ended.output);
    }
    return ended.output;
  }

  private static Ended run(List<String> command) throws IOException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    try {
      return new Ended(process.waitFor(), output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException(command.get(0) + " was interrupted");
    }
  }
}
