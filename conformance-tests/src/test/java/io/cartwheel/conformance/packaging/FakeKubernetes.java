package io.cartwheel.conformance.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.NullMarked;

/**
 * As much of an API server as a dry run of Helm needs: discovery, and reads of objects and lists of
 * pods.
 */
@NullMarked
final class FakeKubernetes implements AutoCloseable {
  private static final Map<String, List<String>> KINDS =
      Map.of(
          "v1",
          List.of(
              "ConfigMap",
              "PersistentVolumeClaim",
              "Pod",
              "ResourceQuota",
              "Secret",
              "Service",
              "ServiceAccount"),
          "apps/v1",
          List.of("DaemonSet", "StatefulSet"),
          "batch/v1",
          List.of("CronJob", "Job"),
          "policy/v1",
          List.of("PodDisruptionBudget"),
          "rbac.authorization.k8s.io/v1",
          List.of("Role", "RoleBinding"));

  private final Map<String, String> answers = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  FakeKubernetes() throws IOException {
    answers.put("/version", "{\"major\":\"1\",\"minor\":\"34\",\"gitVersion\":\"v1.34.0\"}");
    answers.put("/api", "{\"versions\":[\"v1\"]}");
    answers.put(
        "/apis",
        KINDS.keySet().stream()
            .filter(version -> version.contains("/"))
            .map(FakeKubernetes::group)
            .collect(joining(",", "{\"groups\":[", "]}")));
    KINDS.forEach((version, kinds) ->
        answers.put(
            root(version),
            kinds.stream()
                .map(FakeKubernetes::resource)
                .collect(
                    joining(",", "{\"groupVersion\":\"" + version + "\",\"resources\":[", "]}"))));
    server.createContext("/", this::answer);
    server.start();
  }

  private static String group(String version) {
    return "{\"name\":\"%s\",\"versions\":[{\"groupVersion\":\"%s\",\"version\":\"v1\"}]}"
        .formatted(version.replace("/v1", ""), version);
  }

  private static String resource(String kind) {
    return "{\"name\":\"%s\",\"kind\":\"%s\",\"namespaced\":true,\"verbs\":[\"get\"]}"
        .formatted(plural(kind), kind);
  }

  private static String root(String version) {
    return (version.contains("/") ? "/apis/" : "/api/") + version;
  }

  private static String plural(String kind) {
    return kind.toLowerCase(Locale.ROOT) + "s";
  }

  private static String path(Manifest object) {
    return "%s/namespaces/shop/%s/%s"
        .formatted(
            root(object.text("apiVersion")),
            plural(object.text("kind")),
            object.text("metadata.name"));
  }

  void put(Manifest object) {
    answers.put(path(object), object.tree().toString());
  }

  void delete(Manifest object) {
    answers.remove(path(object));
  }

  Path writeConfig(Path directory) throws IOException {
    return Files.writeString(
        directory.resolve("kubeconfig"),
        """
        clusters: [{name: fake, cluster: {server: "http://localhost:%d"}}]
        contexts: [{name: fake, context: {cluster: fake}}]
        current-context: fake
        """
            .formatted(server.getAddress().getPort()));
  }

  private String pods(String path) {
    return answers.entrySet().stream()
        .filter(answer -> answer.getKey().startsWith(path + "/"))
        .map(Map.Entry::getValue)
        .collect(joining(",", "{\"apiVersion\":\"v1\",\"kind\":\"PodList\",\"items\":[", "]}"));
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      String found = path.endsWith("/pods") ? pods(path) : answers.get(path);
      if (found == null) {
        exchange.sendResponseHeaders(404, -1);
      } else {
        byte[] body = found.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        // Without it, each small answer would wait for a delayed acknowledgement.
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
      }
    }
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
