package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A copy of the minimal Debian system that {@code deploy/bin/test} makes. */
record Chroot(Path root) {
  private static final Path ORIGINAL = Distribution.CHECKOUT.resolve(".cartwheel/debian-root");
  private static final String PATH = "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  /**
   * How a process is started.
   *
   * @param user as {@code chroot --userspec} takes it
   * @param setup shell commands that run first, as root in the new namespaces; {@code $root} is set
   */
  record Context(String user, String directory, Map<String, String> environment, String setup) {
    static final Context ROOT = of("0:0", Map.of());

    static Context of(String user, Map<String, String> environment) {
      return new Context(user, "/", environment, "");
    }
  }

  static Chroot fresh(Path directory) throws Exception {
    assumeTrue(
        Job.run("id", "-u").equals("0") && Files.isDirectory(ORIGINAL),
        "needs root, and the system that deploy/bin/test --only packaging makes");
    Path root = directory.resolve("root");
    // The copy of a symbolic link would let the test change the original.
    Job.run("cp", "-a", "--reflink=auto", ORIGINAL.toRealPath().toString(), root.toString());
    return new Chroot(root);
  }

  /** JUnit's own cleanup would log a warning for every symbolic link. */
  void delete() throws Exception {
    Job.run("rm", "-rf", "--one-file-system", root.toString());
  }

  /** Where a path of the chroot is on this machine. */
  Path file(String path) {
    return root.resolve(path.substring(1));
  }

  /** Runs a script as root; every command of it must succeed. */
  String shell(String script) throws Exception {
    return Job.run(command(Context.ROOT, List.of("sh", "-ec", script)));
  }

  /** The command line that runs a program here, as the first process of new namespaces. */
  List<String> command(Context context, List<String> program) {
    String script =
        """
        root=$1; shift
        mount --bind "$root" "$root"
        mount -t proc proc "$root/proc"
        mount --rbind /dev "$root/dev"
        %s
        exec chroot --userspec=%s "$root" "$@"
        """
            .formatted(context.setup, context.user);
    List<String> line =
        new ArrayList<>(
            List.of("unshare", "--mount", "--uts", "--pid", "--fork", "sh", "-ec", script, "-"));
    line.addAll(List.of(root.toString(), "env", "-i", "-C", context.directory, PATH));
    context.environment.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(program);
    return line;
  }
}
