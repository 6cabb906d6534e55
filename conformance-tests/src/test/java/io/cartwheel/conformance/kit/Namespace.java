package io.cartwheel.conformance.kit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Another machine, as far as the network can tell: a network namespace of Linux with an address of
 * its own, from which this machine is {@link #OUR_ADDRESS}.
 */
public final class Namespace implements AutoCloseable {
  public static final String OUR_ADDRESS = "10.213.77.1";
  private static final String THEIR_ADDRESS = "10.213.77.2";

  /** Names that no other run of the tests has; those of links are short. */
  private static final long PROCESS = ProcessHandle.current().pid();

  private static final String NAME = "cartwheel-test-" + PROCESS;
  private static final String OUR_LINK = "cw" + PROCESS + "a";
  private static final String THEIR_LINK = "cw" + PROCESS + "b";

  private Namespace() {}

  /** Null where this user or system cannot make one. */
  public static Namespace create() {
    Namespace namespace = new Namespace();
    namespace.close();
    boolean made =
        run("ip", "netns", "add", NAME).succeeded
            && run("ip", "link", "add", OUR_LINK, "type", "veth", "peer", "name", THEIR_LINK)
                .succeeded
            && run("ip", "link", "set", THEIR_LINK, "netns", NAME).succeeded
            && run("ip", "addr", "add", OUR_ADDRESS + "/24", "dev", OUR_LINK).succeeded
            && run("ip", "link", "set", OUR_LINK, "up").succeeded
            && inside("ip", "addr", "add", THEIR_ADDRESS + "/24", "dev", THEIR_LINK).succeeded
            && inside("ip", "link", "set", THEIR_LINK, "up").succeeded;
    if (!made) {
      namespace.close();
      return null;
    }
    return namespace;
  }

  /** What redis-cli prints there. */
  public String redisCli(String host, int port, String... words) {
    List<String> command =
        new ArrayList<>(List.of("redis-cli", "-h", host, "-p", Integer.toString(port)));
    command.addAll(List.of(words));
    return inside(command.toArray(String[]::new)).output.strip();
  }

  @Override
  public void close() {
    run("ip", "link", "del", OUR_LINK);
    run("ip", "netns", "del", NAME);
  }

  private record Ran(boolean succeeded, String output) {}

  private static Ran inside(String... words) {
    List<String> command = new ArrayList<>(List.of("ip", "netns", "exec", NAME));
    command.addAll(List.of(words));
    return run(command.toArray(String[]::new));
  }

  private static Ran run(String... words) {
    try {
      Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
      process.getOutputStream().close();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Ran(process.waitFor() == 0, output);
    } catch (IOException e) {
      return new Ran(false, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new Ran(false, e.toString());
    }
  }
}
