package io.cartwheel.server.install;

import io.cartwheel.server.setup.PlannedNode.Role;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** What an installation asks of systemd. Each call returns once its work is done. */
public interface ServiceManager {
  /**
   * Waits for a service that is starting, which counts only if it gets as far as opening a port.
   */
  boolean isActive(String unit) throws IOException;

  /**
   * Tests a settings file as the service's user, and with its environment.
   *
   * @param isStopped whether to test the ports and the data directory too
   * @throws UserError as a start would
   */
  void check(Role role, Path settings, boolean isStopped) throws IOException;

  /** Whether a connection to an address would reach the running node, and no other server. */
  boolean listensAt(Role role, InetSocketAddress address) throws IOException;

  /** Reads the units' files again. */
  void reload() throws IOException;

  /**
   * Starts units, and waits until the node accepts clients, whether or not its cluster has formed.
   *
   * @param units a socket if that is to start too, and then its service
   * @throws UserError if the node ends before that
   */
  void start(List<String> units, InetSocketAddress clients) throws IOException;

  void stop(List<String> units) throws IOException;

  boolean isEnabled(String unit) throws IOException;

  void enable(List<String> units) throws IOException;

  void disable(List<String> units) throws IOException;
}
