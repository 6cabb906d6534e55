package io.cartwheel.server.cli;

import java.util.List;

/** Checks a node's settings without starting it. */
@FunctionalInterface
public interface SettingsCheck {
  /**
   * Takes the arguments of {@link NodeStarter#start}, and throws what that would for bad settings.
   *
   * @param isStopped whether to test the ports and the data directory too
   * @return the warnings that a start would log
   */
  List<String> check(String configFile, List<String> overrides, boolean isStopped);

  /** Runs the check for {@code --check}, and prints its outcome. */
  default void print(String configFile, List<String> overrides, boolean isStopped) {
    check(configFile, overrides, isStopped).forEach(text -> System.err.println("warning: " + text));
    System.out.println("The settings are valid.");
  }
}
