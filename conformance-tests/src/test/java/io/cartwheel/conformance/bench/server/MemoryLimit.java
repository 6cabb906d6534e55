package io.cartwheel.conformance.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A control group of Linux that limits the memory of processes, with what the system caches of
 * their files. It lies inside the group of this process, whose limits so hold for them as before.
 */
public final class MemoryLimit {
  private static final Pattern VERSION_1 = Pattern.compile("(?m)^\\d+:memory:/(.*)$");
  private static final Pattern VERSION_2 = Pattern.compile("(?m)^0::/(.*)$");

  /** The file that holds the limit, in the directory of the group. */
  private final Path limit;

  private MemoryLimit(Path limit) {
    this.limit = limit;
  }

  /**
   * Limits what servers take from now on. The group goes with the sandbox.
   *
   * @throws IOException where this process may not
   */
  public static void impose(Sandbox sandbox, Servers servers, long bytes) throws IOException {
    MemoryLimit group =
        inside(Path.of("/sys/fs/cgroup"), Files.readString(Path.of("/proc/self/cgroup")));
    Path directory = Files.createDirectory(group.limit.getParent());
    sandbox.atEnd(() -> directory.toFile().delete());
    group.confine(servers.pids(), bytes);
  }

  /**
   * @param root where groups are mounted
   * @param memberships of this process, as the system lists them
   */
  static MemoryLimit inside(Path root, String memberships) throws IOException {
    String name = "cartwheel-bench-" + ProcessHandle.current().pid();
    Matcher old = VERSION_1.matcher(memberships);
    if (old.find()) {
      Path own = root.resolve("memory").resolve(old.group(1));
      return new MemoryLimit(own.resolve(name).resolve("memory.limit_in_bytes"));
    }
    Matcher unified = VERSION_2.matcher(memberships);
    if (unified.find()) {
      return new MemoryLimit(root.resolve(unified.group(1)).resolve(name).resolve("memory.max"));
    }
    throw new IOException("this process is in no control group for memory");
  }

  Path limit() {
    return limit;
  }

  private void confine(List<Long> pids, long bytes) throws IOException {
    Files.writeString(limit, Long.toString(bytes));
    for (long pid : pids) {
      Files.writeString(limit.resolveSibling("cgroup.procs"), Long.toString(pid));
    }
  }
}
