package io.cartwheel.conformance.packaging;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** A network namespace without a route to this machine. It lives as long as the test's process. */
public final class Network implements AutoCloseable {
  private static final String PREFIX = "10.244.0.";

  private final Job holder;
  private String address = "127.0.0.1";
  private int hosts;

  public Network() throws Exception {
    holder =
        new Job(
            List.of("unshare", "--net", "sh", "-c", "ip link set lo up && echo up && exec cat"));
    holder.awaitOutput("up");
  }

  /** A new namespace that is connected to this one by a bridge, at an address never used before. */
  public Network addHost() throws Exception {
    if (hosts == 0) {
      shell("ip link add hub up type bridge; ip address add " + PREFIX + "254/24 dev hub");
    }
    hosts++;
    Network host = new Network();
    host.address = PREFIX + hosts;
    shell(
        "ip link add host%d up master hub type veth peer name eth0 netns %d"
            .formatted(hosts, host.holder.pid()));
    host.shell("ip address add " + host.address + "/24 dev eth0; ip link set eth0 up");
    return host;
  }

  /** Attaches a host to the bridge, or detaches it, so that its packets vanish without an error. */
  public void setAttached(Network host, boolean isAttached) throws Exception {
    String link = "host" + host.address.substring(PREFIX.length());
    shell("ip link set " + link + (isAttached ? " master hub" : " nomaster"));
  }

  public String address() {
    return address;
  }

  /** The command line that runs a command in this namespace. */
  public List<String> enter(List<String> command) {
    List<String> line = new ArrayList<>(List.of("nsenter", "--net", "--target", "" + holder.pid()));
    line.addAll(command);
    return line;
  }

  /** Runs a script with this machine's programs; every command of it must succeed. */
  String shell(String script) throws Exception {
    return Job.run(enter(List.of("bash", "-ec", script)));
  }

  @Override
  public void close() throws IOException {
    holder.close();
  }
}
