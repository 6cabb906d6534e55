package io.cartwheel.server.cli;

import java.util.List;

/** Starts a node in this process. The node's threads keep the process alive until it is stopped. */
@FunctionalInterface
public interface NodeStarter {
  /**
   * @param configFile the settings file, or empty
   * @param overrides {@code key=value} each; they win over the file and the environment
   */
  void start(String configFile, List<String> overrides);
}
