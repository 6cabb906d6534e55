package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.packaging.Job;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The members and gateways of one cluster in the current namespace.
 *
 * @param name that of the StatefulSet
 * @param selector the labels that tell its pods from another cluster's; may be empty
 */
record Installation(Kubernetes kubernetes, String name, String selector) {
  private static final long STOP_LIMIT_MILLIS = 120_000;

  static Installation ofRelease(Kubernetes kubernetes, String release) {
    return new Installation(kubernetes, release, ",app.kubernetes.io/instance=" + release);
  }

  static Installation ofManifests(Kubernetes kubernetes) {
    return new Installation(kubernetes, "cartwheel", "");
  }

  List<Pod> members() throws Exception {
    return Pod.list(kubernetes, "app.kubernetes.io/name=cartwheel" + selector);
  }

  Pod member(int ordinal) throws Exception {
    String wanted = name + "-" + ordinal;
    return members().stream().filter(pod -> pod.name().equals(wanted)).findFirst().orElseThrow();
  }

  List<Pod> gateways() throws Exception {
    return Pod.list(kubernetes, "app.kubernetes.io/name=cartwheel-gateway" + selector);
  }

  List<Pod> pods() throws Exception {
    return Pod.list(
        kubernetes, "app.kubernetes.io/name in (cartwheel, cartwheel-gateway)" + selector);
  }

  Pod gatewayOn(String machine) throws Exception {
    return gateways().stream()
        .filter(pod -> pod.machine().equals(machine))
        .findFirst()
        .orElseThrow();
  }

  /** Sends a command to a member, from within its pod. */
  String call(int ordinal, String command) throws Exception {
    String tls = "${CARTWHEEL_CLI_CACERT:+--tls --cacert $CARTWHEEL_CLI_CACERT}";
    return kubernetes.read(
        "kubectl exec %s-%d -- sh -c 'redis-cli -e %s %s'".formatted(name, ordinal, tls, command));
  }

  /**
   * Waits until all pods are up to date and ready, the ring consists of exactly these members, and
   * each of them has all its data.
   */
  void awaitSettled(int members) {
    List<String> names = IntStream.range(0, members).mapToObj(i -> name + "-" + i).toList();
    kubernetes.await(
        name + " has settled with " + members + " members",
        () -> {
          List<Pod> pods = members();
          require(pods.stream().map(Pod::name).toList().equals(names), pods);
          require(pods.stream().allMatch(Pod::isSteady), pods);
          kubernetes.read("kubectl rollout status --timeout 5s statefulset/" + name);
          kubernetes.read("kubectl rollout status --timeout 5s daemonset/" + name + "-gateway");
          pods = gateways();
          require(pods.size() == Kubernetes.MACHINES, pods);
          require(pods.stream().allMatch(Pod::isSteady), pods);
          List<String> ring = call(0, "RING NODES").lines().sorted().toList();
          require(ring.size() == members, ring);
          for (int i = 0; i < members; i++) {
            String settled = "name=%s .* status=member reachable=yes .* owned=[1-9].*";
            require(ring.get(i).matches(settled.formatted(names.get(i))), ring);
            String verdict = call(i, "RING OKTOSTOP");
            require(verdict.equals("OK"), verdict);
          }
          String transfers = call(0, "RING TRANSFERS");
          require(transfers.equals("partitions-to-move=0 nodes-to-leave=0"), transfers);
          return true;
        });
  }

  /** Unlike a result of false, the exception says what was seen when the waiting fails. */
  private static void require(boolean holds, Object seen) throws IOException {
    if (!holds) {
      throw new IOException(seen.toString());
    }
  }

  /**
   * Runs a script that stops pods. They must be gone within two minutes, and each must have ended
   * as {@code Completed}.
   */
  void assertStops(List<Pod> pods, String script) throws Exception {
    List<String> names = pods.stream().map(Pod::name).toList();
    String ending = "{.metadata.name} {.status.containerStatuses[0].state.terminated.reason}";
    try (Job watch =
        kubernetes.start("kubectl get pods --watch -o 'jsonpath=" + ending + "{\"\\n\"}'")) {
      watch.awaitOutput(names.get(0));
      long start = System.nanoTime();
      kubernetes.type(script);
      kubernetes.await(
          "the pods are gone",
          () ->
              kubernetes
                  .read("kubectl get pods --ignore-not-found " + String.join(" ", names))
                  .isEmpty());
      long tookMillis = (System.nanoTime() - start) / 1_000_000;
      System.out.println("the stop took " + tookMillis + " ms");
      assertTrue(tookMillis <= STOP_LIMIT_MILLIS, "the stop took " + tookMillis + " ms");

      Map<String, String> expected = new TreeMap<>();
      names.forEach(pod -> expected.put(pod, "Completed"));
      Map<String, String> endings = new TreeMap<>();
      watch
          .output()
          .lines()
          .map(line -> line.strip().split(" ", -1))
          .filter(row -> row.length == 2 && names.contains(row[0]))
          .forEach(row -> endings.putIfAbsent(row[0], row[1]));
      assertEquals(expected, endings);
    }
  }
}
