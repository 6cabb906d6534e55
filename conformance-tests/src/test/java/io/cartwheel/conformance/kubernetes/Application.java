package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.TreeMap;

/**
 * A pod that runs {@code counter.py}: ten times a second, it writes a new key and increments a
 * counter through the gateways' Service, with redis-py and without retries.
 */
record Application(Kubernetes kubernetes, String machine) {
  private static final String MANIFEST =
      """
      apiVersion: v1
      kind: Pod
      metadata: {name: %s, labels: {app.kubernetes.io/name: application}}
      spec:
        nodeName: %s
        restartPolicy: Never
        terminationGracePeriodSeconds: 1
        securityContext: {runAsNonRoot: true, runAsUser: 10001, seccompProfile: {type: RuntimeDefault}}
        volumes:
          - {name: code, configMap: {name: %1$s}}
          - {name: tls, secret: {secretName: cartwheel-tls, optional: true, items: [{key: ca.crt, path: ca.crt}]}}
        containers:
          - name: application
            image: localhost/application:test
            command: [python3, /code/counter.py, cartwheel-gateway%s]
            env: [{name: PASSWORD, valueFrom: {secretKeyRef: {name: cartwheel, key: password}}}]
            resources: {requests: {cpu: 500m}}
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
            volumeMounts: [{name: code, mountPath: /code}, {name: tls, mountPath: /tls}]
      """;

  /** What the application has seen since its last report. */
  record Report(int errorReplies, int connectionErrors, long longestPauseMillis, String text) {}

  void start(boolean hasTls) throws Exception {
    kubernetes.read(
        "kubectl create configmap %s --from-file '%s'\nkubectl create -f - <<'END'\n%sEND"
            .formatted(
                name(),
                Kubernetes.SCRIPTS.resolve("counter.py"),
                MANIFEST.formatted(name(), machine, hasTls ? ", /tls/ca.crt" : "")));
    kubernetes.await(name() + " starts", () -> keys() > 0);
    // The errors of its first moments, before the Service leads anywhere, do not count.
    report();
  }

  private String name() {
    return "application-" + machine;
  }

  /** The number of keys that were acknowledged. */
  int keys() throws Exception {
    return Integer.parseInt(ask("status").getOrDefault("keys", ""));
  }

  /** The address of the gateway's pod; empty while there is no connection. */
  String gatewayAddress() throws Exception {
    return ask("status").getOrDefault("server", "").replaceFirst(":\\d+$", "");
  }

  void reconnect() throws Exception {
    ask("reconnect");
  }

  void awaitWrite() throws Exception {
    // The second key's SET was sent after this call began, and the first key's INCR has succeeded.
    int before = keys();
    kubernetes.await(name() + " writes", () -> keys() >= before + 2);
  }

  /** Asserts that the application writes, and that its counter has only counted what it sent. */
  Report report() throws Exception {
    awaitWrite();
    Map<String, String> seen = ask("report");
    String text = name() + " " + seen;
    System.out.println(text);
    assertEquals("0", seen.get("miscounts"), text);
    return new Report(
        Integer.parseInt(seen.getOrDefault("errorReplies", "")),
        Integer.parseInt(seen.getOrDefault("connectionErrors", "")),
        Long.parseLong(seen.getOrDefault("longestPauseMillis", "")),
        text);
  }

  /** Reads the first keys that were acknowledged, through a Service. */
  void assertKeys(String service, int keys) throws Exception {
    assertTrue(keys > 0);
    Map<String, String> seen = ask("check?host=" + service + "&keys=" + keys);
    System.out.println(name() + " " + seen);
    assertEquals(Map.of("checked", Integer.toString(keys), "wrong", "0", "examples", "[]"), seen);
  }

  private Map<String, String> ask(String request) throws Exception {
    String script =
        """
        address=$(kubectl get pod %s -o 'jsonpath={.status.podIP}')
        curl --silent --show-error --fail "http://${address:?}:8080/%s"
        """;
    Map<String, String> answer = new TreeMap<>();
    kubernetes
        .read(script.formatted(name(), request))
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(pair -> answer.put(pair[0], pair[1]));
    return answer;
  }
}
