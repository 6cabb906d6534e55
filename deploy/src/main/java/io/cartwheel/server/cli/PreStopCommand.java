package io.cartwheel.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.cartwheel.resp.acl.ServiceUser;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.kubernetes.ConnectedNode;
import io.cartwheel.server.kubernetes.HookLog;
import io.cartwheel.server.kubernetes.Pod;
import io.cartwheel.server.kubernetes.PreStop;
import io.cartwheel.server.kubernetes.ScaleApi;
import io.cartwheel.server.support.Address;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code cartwheel prestop}: the {@code preStop} hook of a member's pod. */
@NullMarked
@Command(
    name = "prestop",
    description = {
      "Wait until a member's pod on Kubernetes may end.",
      "A pod that its StatefulSet no longer wants hands its data over. Any other waits until the"
          + " cluster can do without it. The hook logs in by CARTWHEEL_CLUSTER_SECRET, or else with"
          + " the password in the environment variable REDISCLI_AUTH."
    })
final class PreStopCommand implements Callable<Integer> {
  @Mixin private NodeOptions node = new NodeOptions();

  @Option(
      names = "--pod",
      paramLabel = "NAME",
      description = "Name of the pod and of its node. Default: the variable CARTWHEEL_NODE_NAME.")
  private @Nullable String podName;

  @Option(
      names = "--log",
      paramLabel = "FILE",
      description =
          "Append the log to this file; kubectl logs shows /proc/1/fd/2. Default: standard error.")
  private @Nullable Path logFile;

  @Option(
      names = "--service-account",
      paramLabel = "DIR",
      description =
          "Directory with the pod's token, ca.crt and namespace. Default: where Kubernetes mounts them.")
  private Path account = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  @Override
  public Integer call() throws InterruptedException {
    PrintStream out = openLog();
    try {
      Pod pod = pod();
      ScaleApi api = new ScaleApi(apiServer(), account, pod.statefulSet(), InstantSource.system());
      node.pinToOneNode();
      HookLog log = new HookLog(out, InstantSource.system());
      PreStop.Ports ports = new PreStop.Ports(new SystemTimer(), new SplittableRandom(), log);
      new PreStop(pod, api::read, new ConnectedNode(this::connect), ports).run();
      return 0;
    } catch (UserError e) {
      if (!out.equals(System.err)) {
        out.println("prestop: " + e.getMessage());
      }
      throw e;
    }
  }

  /** Kubernetes stops the pod when its hook fails, so a log that cannot be opened is no error. */
  private PrintStream openLog() {
    try {
      return logFile == null
          ? System.err
          : new PrintStream(Files.newOutputStream(logFile, CREATE, APPEND), true, UTF_8);
    } catch (IOException e) {
      System.err.println("warning: cannot write " + logFile + "; logging to standard error");
      return System.err;
    }
  }

  /** For the same reason, a certificate that cannot be read only makes the hook wait. */
  private NodeClient connect() throws IOException {
    try {
      return logIn();
    } catch (UserError e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** The hook's own user works whatever has become of {@code default}. */
  private NodeClient logIn() throws IOException {
    String secret = variable("CARTWHEEL_CLUSTER_SECRET");
    if (secret.isEmpty()) {
      return node.connect();
    }
    ServiceUser user = ServiceUser.PRESTOP;
    try {
      return NodeClient.connect(
          node.url(node.address())
              .withUser(user.userName())
              .withPassword(user.passwordFrom(secret)));
    } catch (ErrorReplyException error) {
      if (!error.code().equals("WRONGPASS")) {
        throw error;
      }
      // The node lacks auto-join, or CONFIG SET has changed its secret.
      return node.connect();
    }
  }

  private Pod pod() {
    String name = podName != null ? podName : variable("CARTWHEEL_NODE_NAME");
    Pod pod = Pod.named(name);
    if (pod == null) {
      throw UserError.usage(
          "the pod's name is '%s'; allowed: STATEFULSET-ORDINAL, in --pod or CARTWHEEL_NODE_NAME"
              .formatted(name));
    }
    return pod;
  }

  private static Address apiServer() {
    String host = variable("KUBERNETES_SERVICE_HOST");
    String port = variable("KUBERNETES_SERVICE_PORT");
    Address server = Address.parse((host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    if (server == null) {
      throw UserError.usage(
          "prestop runs in a pod, where KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT name"
              + " the API server; elsewhere, use cartwheel ring --wait oktostop");
    }
    return server;
  }

  private static String variable(String name) {
    return System.getenv().getOrDefault(name, "");
  }

  private static final class SystemTimer implements PreStop.Timer {
    @Override
    public long millis() {
      return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void sleep(long millis) throws InterruptedException {
      Thread.sleep(millis);
    }
  }
}
