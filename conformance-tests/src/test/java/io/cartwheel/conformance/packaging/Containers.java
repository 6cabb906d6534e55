package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.packaging.Chroot.Context;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Containers of one image on one network. Each has a read-only root, a volume that outlives it, and
 * a new address at every start. A shared hosts file stands for DNS, and a plain file for the memory
 * limit of a cgroup, which is therefore read but not enforced.
 */
final class Containers implements AutoCloseable {
  private final Image image;
  private final Path directory;
  private final Path hosts;
  private final Network network = new Network();
  private final Map<String, Running> running = new HashMap<>();
  private final Map<String, String> mounts = new HashMap<>();

  /**
   * @param dnsName by which the others find it
   * @param cgroup files below /sys/fs/cgroup, with their contents
   */
  record Spec(
      String hostname,
      String dnsName,
      Map<String, String> environment,
      Map<String, String> cgroup,
      List<String> arguments) {}

  private record Running(Spec spec, Network host, Job job) {}

  Containers(Image image, Path directory) throws Exception {
    this.image = image;
    this.directory = directory;
    hosts = directory.resolve("hosts");
    publishNames();
    Job.run("chmod", "644", hosts.toString());
  }

  /** The network of the machine that runs them, which reaches them all. */
  Network network() {
    return network;
  }

  String address(String hostname) {
    return running.get(hostname).host.address();
  }

  /** Gives a container a file of the distribution, in a directory that holds nothing else. */
  void mount(String hostname, String file, Path target) throws IOException {
    mounts.put(
        hostname,
        "mount -t tmpfs tmpfs \"$root%s\"\ninstall -m 444 '%s' \"$root%s\"\n"
            .formatted(target.getParent(), Distribution.unpacked().resolve(file), target));
  }

  Job start(Spec spec) throws Exception {
    Path volume = volume(spec);
    if (!Files.exists(volume)) {
      Job.run("cp", "-a", image.chroot().file(image.text("VOLUME")).toString(), volume.toString());
    }
    Network host = network.addHost();
    List<String> program = new ArrayList<>(image.command("ENTRYPOINT"));
    program.addAll(spec.arguments);
    Job job = new Job(host.enter(image.chroot().command(context(spec), program)));
    running.put(spec.hostname, new Running(spec, host, job));
    publishNames();
    return job;
  }

  /** The command line that runs a program with a container's network, files and variables. */
  List<String> exec(String hostname, List<String> program) {
    Running container = running.get(hostname);
    return container.host.enter(image.chroot().command(context(container.spec), program));
  }

  /** Sends SIGTERM, after which a container must exit with 0, and returns the log. */
  String stop(String hostname) throws Exception {
    Job job = running.get(hostname).job;
    int code = job.terminate();
    String log = job.output();
    kill(hostname);
    assertEquals(0, code, log);
    return log;
  }

  void kill(String hostname) throws IOException {
    Running container = running.remove(hostname);
    container.job.close();
    container.host.close();
    publishNames();
  }

  private Context context(Spec spec) {
    StringBuilder setup =
        new StringBuilder(
            """
            hostname %s
            mount --bind '%s' "$root/etc/hosts"
            mount --bind '%s' "$root%s"
            mount -t tmpfs tmpfs "$root/tmp"
            mount -t tmpfs tmpfs "$root/sys"
            mkdir -p "$root/sys/fs/cgroup/memory"
            mount -o remount,bind,ro "$root"
            """
                .formatted(spec.hostname, hosts, volume(spec), image.text("VOLUME")));
    setup.append(mounts.getOrDefault(spec.hostname, ""));
    spec.cgroup.forEach((file, text) ->
        setup.append("echo %s >\"$root/sys/fs/cgroup/%s\"\n".formatted(text, file)));
    Map<String, String> environment = new HashMap<>(image.environment());
    environment.put("HOME", "/nonexistent");
    environment.putAll(spec.environment);
    return new Context(image.text("USER"), image.text("WORKDIR"), environment, setup.toString());
  }

  private Path volume(Spec spec) {
    return directory.resolve("volume-" + spec.hostname);
  }

  /** Writes in place, because the containers have mounted this very file. */
  private void publishNames() throws IOException {
    StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
    for (Running one : running.values()) {
      String name = one.spec.dnsName;
      // The name of a headless Service stands for all pods of its StatefulSet.
      boolean isInService = name.contains(".") && one.spec.arguments.contains("server");
      String service = isInService ? " " + name.substring(name.indexOf('.') + 1) : "";
      text.append(one.host.address() + " " + name + service + "\n");
    }
    Files.writeString(hosts, text);
  }

  @Override
  public void close() throws IOException {
    for (String hostname : List.copyOf(running.keySet())) {
      System.out.println("== " + hostname + "\n" + running.get(hostname).job.output());
      kill(hostname);
    }
    network.close();
  }
}
