package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.packaging.Distribution;
import io.cartwheel.conformance.packaging.Job;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Kubernetes with the machines n1 to n6 in three zones, which reach only each other. They have
 * this build's image as {@code localhost/cartwheel:test}, and that of 1.7.0. Scripts run in the
 * cluster's network, in a directory with a copy of the archive's {@code deploy}.
 */
final class Kubernetes {
  static final int MACHINES = 6;
  static final String REPOSITORY = "localhost/cartwheel";
  static final Path SCRIPTS = Path.of("src/test/kubernetes").toAbsolutePath();

  /** The unpacked archive of 1.7.0. */
  static final Path OLD_ARCHIVE =
      Distribution.CHECKOUT.resolve(".cartwheel/kubernetes/release/cartwheel");

  private static final long AWAIT_MILLIS = 300_000;

  /** One script can wait for several rolling updates. */
  private static final long SCRIPT_MILLIS = 900_000;

  private static final String CLUSTER = SCRIPTS.resolve("cluster.sh").toString();

  /** The logs stay here after the test. */
  private static final Path DIRECTORY = Path.of("target/kubernetes").toAbsolutePath();

  private static final Path WORK = DIRECTORY.resolve("state/work");

  private record Ended(int code, String output) {}

  /** Null until this object has started the cluster. */
  private @Nullable Job holder;

  /** Why this machine cannot run the cluster; empty if it can. */
  static String obstacle() throws Exception {
    return Job.run(CLUSTER, "obstacle");
  }

  /**
   * With the property {@code cartwheel.kubernetes.running}, uses a cluster that was started by
   * hand, so that single steps can be repeated.
   */
  void powerOn() throws Exception {
    if (!Boolean.getBoolean("cartwheel.kubernetes.running")) {
      Job.run("rm", "-rf", "--one-file-system", DIRECTORY.toString());
      Job.run(
          SCRIPTS.resolve("images.sh").toString(),
          DIRECTORY.toString(),
          "1.7.0=" + OLD_ARCHIVE,
          "test=" + Distribution.unpacked());
      holder = new Job(List.of(CLUSTER, "start", DIRECTORY.toString(), Integer.toString(MACHINES)));
      holder.awaitOutput("all machines are ready");
    }
    Files.createDirectories(WORK);
    read("cp -R '%s/deploy' .".formatted(Distribution.unpacked()));
  }

  /** Makes a namespace under the strictest Pod Security Standard, and uses it from now on. */
  void enterNamespace(String name) throws Exception {
    type(
        """
        kubectl create namespace %1$s
        kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
        kubectl config set-context --current --namespace %1$s
        """
            .formatted(name));
  }

  /** Runs a script and prints it with its output. Every command of it must succeed. */
  String type(String script) throws Exception {
    Ended ended = typed(script);
    assertEquals(0, ended.code, script + "\n" + ended.output);
    return ended.output;
  }

  /** Runs a script that must fail, and returns its output. */
  String failureOf(String script) throws Exception {
    Ended ended = typed(script);
    assertNotEquals(0, ended.code, script + "\n" + ended.output);
    return ended.output;
  }

  /** Runs a script without printing it. If it fails, {@link #await} tries again. */
  String read(String script) throws Exception {
    Ended ended = run(script);
    if (ended.code != 0) {
      throw new IOException(script + "\n" + ended.output);
    }
    return ended.output;
  }

  /** Starts a script that runs until the job is closed. */
  Job start(String script) throws IOException {
    String inWork = "cd '" + WORK + "'\n" + script;
    return new Job(
        List.of(CLUSTER, "run", DIRECTORY.toString(), "bash", "-eo", "pipefail", "-c", inWork));
  }

  void await(String what, Await.Condition condition) {
    Await.until(
        what,
        AWAIT_MILLIS,
        () -> {
          // Each try starts processes, which would starve the pods that it waits for.
          Thread.sleep(1_000);
          return condition.holds();
        });
  }

  /** Kills a container's process behind the kubelet's back, as a crash would. */
  void crash(Pod pod) throws Exception {
    Job.run(
        CLUSTER,
        "on",
        DIRECTORY.toString(),
        pod.machine().substring(1),
        "sh",
        "-c",
        "ctr -n k8s.io task kill -s KILL " + pod.container());
  }

  private Ended typed(String script) throws Exception {
    System.out.printf("%tT $ %s%n", LocalTime.now(ZoneOffset.UTC), script.strip());
    Ended ended = run(script);
    System.out.println(ended.output);
    return ended;
  }

  private Ended run(String script) throws Exception {
    try (Job job = start(script)) {
      return new Ended(job.exitCode(SCRIPT_MILLIS), job.output());
    }
  }

  /** Ends all processes of the cluster, and deletes its disks and images. */
  void powerOff() throws Exception {
    if (holder == null) {
      return;
    }
    try (Job cluster = holder) {
      assertEquals(0, cluster.endInput(), cluster.output());
    } finally {
      Job.run("rm", "-rf", DIRECTORY.resolve("images").toString());
    }
  }
}
