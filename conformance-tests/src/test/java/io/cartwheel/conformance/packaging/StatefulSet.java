package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.conformance.kit.LocalCluster;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The pods that Kubernetes would make of the shipped StatefulSet. */
final class StatefulSet {
  static final String PASSWORD = "007-password";

  private static final String NAMESPACE = "shop";
  private static final Map<String, String> SECRET =
      Map.of("cluster-secret", "a secret", "password", PASSWORD, "redis-password", PASSWORD);

  /** What Kubernetes injects for the Service "cartwheel" unless service links are off. */
  static final Map<String, String> SERVICE_LINKS =
      Map.of(
          "CARTWHEEL_SERVICE_HOST", "10.96.0.7",
          "CARTWHEEL_SERVICE_PORT", "6379",
          "CARTWHEEL_SERVICE_PORT_RESP", "6379",
          "CARTWHEEL_PORT", "tcp://10.96.0.7:6379",
          "CARTWHEEL_PORT_6379_TCP", "tcp://10.96.0.7:6379",
          "CARTWHEEL_PORT_6379_TCP_ADDR", "10.96.0.7");

  final Manifest manifest;
  final Manifest container;

  StatefulSet() throws IOException {
    this(Manifest.read(LocalCluster.CHECKOUT.resolve("deploy/kubernetes/statefulset.yaml")).get(0));
  }

  StatefulSet(Manifest manifest) {
    this.manifest = manifest;
    container = manifest.list("spec.template.spec.containers").get(0);
  }

  String podName(int ordinal) {
    return manifest.text("metadata.name") + "-" + ordinal;
  }

  Containers.Spec pod(int ordinal) {
    return pod(ordinal, container);
  }

  /** A pod that runs another container, with the same namespace and Secret. */
  Containers.Spec pod(int ordinal, Manifest running) {
    Map<String, String> environment = new HashMap<>(SERVICE_LINKS);
    for (Manifest variable : running.list("env")) {
      if (lacksOptionalKey(variable)) {
        continue;
      }
      environment.put(
          variable.text("name"),
          variable.has("value")
              ? expand(variable.text("value"), environment)
              : resolve(variable.at("valueFrom"), ordinal));
    }
    long limit = running.bytes("resources.limits.memory");
    return new Containers.Spec(
        podName(ordinal),
        "%s.%s.%s.svc.cluster.local"
            .formatted(podName(ordinal), manifest.text("spec.serviceName"), NAMESPACE),
        environment,
        Map.of("memory.max", Long.toString(limit)),
        running.list("args").stream().map(Manifest::text).toList());
  }

  /** The number of a port that a container has named. */
  static String port(Manifest container, String name) {
    List<Manifest> ports = container.list("ports");
    return ports.stream()
        .filter(port -> port.text("name").equals(name))
        .findFirst()
        .orElseThrow()
        .text("containerPort");
  }

  private static boolean lacksOptionalKey(Manifest variable) {
    return variable.has("valueFrom")
        && variable.at("valueFrom").has("secretKeyRef")
        && variable.at("valueFrom.secretKeyRef").has("optional")
        && !SECRET.containsKey(variable.text("valueFrom.secretKeyRef.key"));
  }

  /** Only variables that stand earlier in the list are known. */
  private static String expand(String text, Map<String, String> earlier) {
    return Pattern.compile("\\$\\$|\\$\\((\\w+)\\)")
        .matcher(text)
        .replaceAll(name ->
            Matcher.quoteReplacement(name.group(1) == null ? "$" : earlier.get(name.group(1))));
  }

  private String resolve(Manifest source, int ordinal) {
    if (source.has("secretKeyRef")) {
      return Objects.requireNonNull(SECRET.get(source.text("secretKeyRef.key")));
    }
    if (source.has("resourceFieldRef")) {
      return container.text("resources." + source.text("resourceFieldRef.resource"));
    }
    return switch (source.text("fieldRef.fieldPath")) {
      case "metadata.name" -> podName(ordinal);
      case "metadata.namespace" -> NAMESPACE;
      case "metadata.labels['topology.kubernetes.io/zone']" -> "zone-" + ordinal % 3;
      default -> fail("unknown field " + source);
    };
  }
}
