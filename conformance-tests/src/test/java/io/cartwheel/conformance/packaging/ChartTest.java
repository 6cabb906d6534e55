package io.cartwheel.conformance.packaging;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.packaging.Chart.Release;
import io.cartwheel.server.settings.SettingSources;
import io.cartwheel.server.settings.Settings;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Helm chart renders without a cluster. */
@NullMarked
@Tag("slow")
class ChartTest {
  private static final Path DEPLOY = LocalCluster.CHECKOUT.resolve("deploy");

  /** Other projects define these, so Kubernetes has no models of them. */
  private static final Set<String> CUSTOM_KINDS =
      Set.of("Certificate", "PodMonitor", "PrometheusRule");

  private static final String EVERYTHING =
      """
      image: {tag: 20270105, pullPolicy: Always, pullSecrets: [registry]}
      replicas: 6
      spread: machines
      persistence: {size: 1Ti, storageClass: fast}
      config: |
        cluster { name = "shop $(HOME)", partitions = 1024 }  # a } in a comment
        node.loops = 3
        keyspaces {
          default.consistency = linearizable
          "cache:{a}#" { consistency = eventual, max-size = 1GB }
        }
      javaOptions: -Xlog:gc
      extraEnv: [{name: CARTWHEEL_LOG_FORMAT, value: json}]
      nodeSelector: {pool: data}
      tolerations: [{key: data, operator: Exists}]
      priorityClassName: high
      podAnnotations: {team: shop}
      clusterDomain: example.internal
      auth: {existingSecret: redis, passwordKey: redis-password}
      service: {name: shop-redis-master}
      gateway: {config: maxclients = 500, javaOptions: -Xss1m, podAnnotations: {team: shop}}
      tls: {issuerRef: {name: ca, kind: ClusterIssuer}, clients: true}
      metrics: {podMonitor: true, rules: true, labels: {release: prometheus}}
      networkPolicy: {enabled: true, monitoring: [{namespaceSelector: {}}]}
      backup: {place: s3://backups/shop, existingSecret: s3, serviceAccountAnnotations: {role: a}}
      restore: {from: s3://backups/old, cluster: old, skip: [users, keyspaces]}
      """;

  private final Path scratch;
  private final Chart chart;

  ChartTest(@TempDir Path scratch) {
    this.scratch = scratch;
    chart = new Chart(scratch, "--kube-version=1.34.0");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{replicas: 1, spread: none, auth: {generate: false}}",
        "{replicas: 0, backup: {place: s3://a/b, createUser: false, existingSecret: s3}}",
        "{tls: {existingSecret: mine}, backup: {place: /backups/shop, existingClaim: nfs}}",
        "{gateway: {enabled: false}, service: {name: redis}, restore: {from: s3://a/b, id: 2027Z}}",
        EVERYTHING
      })
  void values_giveObjectsThatKubernetesAndTheNodesAccept(String values) throws Exception {
    chart.lint(values);
    Release release = chart.render(values);

    for (Manifest object : release.objects()) {
      validate(object);
    }
    for (Manifest pod : release.pods()) {
      assertIsWhole(release, pod);
    }
    for (Manifest service : release.all("Service")) {
      assertEquals(1, selectedBy(release, service.at("spec.selector")), service.toString());
    }
    assertEquals("yes", member(release).text("cluster.auto-join"));
    if (!release.all("DaemonSet").isEmpty()) {
      Settings member = member(release);
      Settings gateway = gateway(release);
      assertEquals(member.text("cluster.name"), gateway.text("cluster.name"));
      assertEquals(member.number("cluster.partitions"), gateway.number("cluster.partitions"));
    }
  }

  @Test
  void validation_findsAMisspeltField() throws Exception {
    StatefulSet set = new StatefulSet();
    set.container.at("startupProbe").tree().getAsJsonObject().addProperty("periodSecond", 1);

    assertThrows(InvocationTargetException.class, () -> validate(set.manifest));
  }

  @Test
  void defaults_areTheRecommendedSetup() throws Exception {
    Release release = chart.render("");

    assertEquals("transactional", defaultLevel(member(release)));
    assertEquals("cluster", member(release).text("resp.pubsub-scope"));
    assertEquals(3, gateway(release).list("cluster.seeds").size());
  }

  @Test
  void config_reachesTheNodesAndOverridesTheChartsDefaults() throws Exception {
    Release release = chart.render(EVERYTHING);

    Settings member = member(release);
    assertEquals("linearizable", defaultLevel(member));
    assertEquals(3, member.loops());
    assertEquals(4, member.list("cluster.seeds").size(), "three pods and their Service");
    assertEquals("shop $(HOME)", gateway(release).text("cluster.name"));
    assertEquals(500, gateway(release).number("maxclients"));
    assertEquals("cartwheel:20270105", members(release).container.text("image"));
  }

  @Test
  void aChangedConfig_restartsThePods() throws Exception {
    Release one = chart.render("{config: timeout = 1, gateway: {config: timeout = 1}}");
    Release other = chart.render("{config: timeout = 2, gateway: {config: timeout = 2}}");

    for (String kind : List.of("StatefulSet", "DaemonSet")) {
      assertNotEquals(
          one.get(kind, ".*").at("spec.template"), other.get(kind, ".*").at("spec.template"));
    }
  }

  @Test
  void tls_keepsThePortsThatThePodsDeclare() throws Exception {
    Release release = chart.render(EVERYTHING);

    Settings member = member(release);
    assertEquals(
        List.of(0, 6379, 7379, 8379, 16379),
        List.of(
            member.number("resp.port"),
            member.number("tls-port"),
            member.tlsClusterPort(),
            member.httpPort(),
            member.peerPort()));
    assertEquals(8379, gateway(release).httpPort());
    String wildcard = release.get("Certificate", "").list("spec.dnsNames").get(0).text();
    for (Settings node : List.of(member, gateway(release))) {
      assertTrue(node.yes("tls-cluster"));
      assertEquals(wildcard, node.peerAnnounce().replaceFirst("[^.]+(.*):\\d+", "*$1"));
    }
  }

  @ParameterizedTest
  @CsvSource({"1.33.5, true, Local", "1.34.1-eks-4f2a, true, Cluster", "1.35.0, false, Local"})
  void gateways_fallBackWhereKubernetesCan(String version, boolean isWanted, String policy)
      throws Exception {
    Manifest service =
        chart
            .render("gateway: {fallback: " + isWanted + "}", "--kube-version=" + version)
            .get("Service", "-gateway")
            .at("spec");

    assertEquals(policy, service.text("internalTrafficPolicy"));
    assertEquals(policy.equals("Cluster"), service.has("trafficDistribution"));
  }

  @Test
  void aNetworkPolicyWithoutClients_admitsOnlyTheRelease() throws Exception {
    Manifest policy =
        chart.render("networkPolicy: {enabled: true, clients: []}").get("NetworkPolicy", "");

    for (Manifest rule : policy.list("spec.ingress")) {
      assertFalse(rule.list("from").isEmpty());
      for (Manifest peer : rule.list("from")) {
        assertTrue(peer.at("podSelector.matchLabels").has("app.kubernetes.io/instance"));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          image: {repository: ''}                           | image.repository is required
          replica: 3                                        | 'replica' not allowed
          replicas: 2                                       | a cluster needs 3 members
          {replicas: 4, config: 'keyspaces."a:" { n: 5 }'}  | a cluster needs 5 members
          config: storage.engine = memory                   | loses all keys
          config: node { data-dir = /tmp }                  | only the chart's directory
          config: cluster.seeds = ["a:1", "b:1"]            | sets cluster.seeds
          config: cartwheel { timeout = 1 }                 | leave out the surrounding
          config: 'timeout = 1 }'                           | a } without its {
          gateway: {config: requirepass = a}                | gateway.config sets requirepass
          extraEnv: [{name: CARTWHEEL_STORAGE_ENGINE}]      | set that in config
          backup: {place: /backups/a}                       | set backup.existingClaim
          backup: {place: /tmp/a}                           | /backup/place
          backup: {keep: 0}                                 | /backup/keep
          tls: {clients: true}                              | needs a certificate
          tls: {existingSecret: a, issuerRef: {name: b}}    | exclude each other
          podLabels: {app.kubernetes.io/name: a}            | selects its pods
          extraVolumes: [{name: data}]                      | one of the chart's volumes
          extraVolumeMounts: [{name: a, mountPath: /var/lib/cartwheel/data}] | would hide
          service: {name: shop-cartwheel}                   | it is for a second name
          """)
  void wrongValues_areRefusedWithTheReason(String values, String reason) throws Exception {
    chart.assertRefuses(values, reason);
  }

  @Test
  void chart_hasTheProjectsVersion() throws Exception {
    Manifest metadata = Manifest.read(Chart.DIRECTORY.resolve("Chart.yaml")).get(0);
    String pom = Files.readString(LocalCluster.CHECKOUT.resolve("pom.xml"));

    for (String field : List.of("version", "appVersion")) {
      assertTrue(pom.contains("\n  <version>" + metadata.text(field) + "</version>"), field);
    }
  }

  @Test
  void generatedFiles_areCurrent() throws Exception {
    Path fresh = scratch.resolve("fresh");
    Job.run(DEPLOY.resolve("bin/manifests").toString(), fresh.toString());

    List<Path> files;
    try (Stream<Path> found = Files.walk(fresh)) {
      files = found.filter(Files::isRegularFile).map(fresh::relativize).toList();
    }
    assertTrue(files.contains(Path.of("kubernetes/statefulset.yaml")));
    for (Path file : files) {
      assertEquals(
          Files.readString(fresh.resolve(file)),
          Files.readString(DEPLOY.resolve(file)),
          file + " is outdated; run deploy/bin/manifests");
    }
  }

  /** Kubernetes could not apply another selector or claim to a cluster of an earlier release. */
  @Test
  void kustomize_keepsItsImmutableFields() throws Exception {
    Manifest members = new StatefulSet().manifest;
    Manifest gateways =
        Manifest.ofKind(
            Manifest.read(DEPLOY.resolve("kubernetes-recommended/gateway.yaml")), "DaemonSet");

    assertEquals(
        Manifest.parse(
            """
            matchLabels: {app.kubernetes.io/name: cartwheel}
            ---
            matchLabels: {app.kubernetes.io/name: cartwheel-gateway}
            ---
            - metadata: {name: data}
              spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 50Gi}}}
            """),
        List.of(
            members.at("spec.selector"),
            gateways.at("spec.selector"),
            members.at("spec.volumeClaimTemplates")));
    assertEquals("cartwheel", members.text("metadata.name"));
    assertEquals("cartwheel-nodes", members.text("spec.serviceName"));
    assertEquals("cartwheel-gateway", gateways.text("metadata.name"));
  }

  /** The model of a kind refuses unknown fields, and the lack of required ones, at any depth. */
  private static void validate(Manifest object) throws Exception {
    String kind = object.text("kind");
    if (!CUSTOM_KINDS.contains(kind)) {
      Class.forName("io.kubernetes.client.openapi.models.V1" + kind)
          .getMethod("validateJsonElement", JsonElement.class)
          .invoke(null, object.tree());
    }
  }

  private static long selectedBy(Release release, Manifest selector) {
    return release.pods().stream()
        .filter(pod -> pod.at("metadata.labels").equals(selector))
        .count();
  }

  /** The pod's account and volumes exist, its variables are texts, and its scripts parse. */
  private static void assertIsWhole(Release release, Manifest pod) throws Exception {
    String account = pod.text("spec.serviceAccountName");
    if (!account.equals("default")) {
      release.get("ServiceAccount", account.substring(Chart.NAME.length()));
    }
    Set<String> volumes =
        items(pod.at("spec"), "volumes").stream().map(one -> one.text("name")).collect(toSet());
    List<Manifest> containers = new ArrayList<>(pod.list("spec.containers"));
    containers.addAll(items(pod.at("spec"), "initContainers"));
    for (Manifest container : containers) {
      assertEquals("false", container.text("securityContext.allowPrivilegeEscalation"));
      for (Manifest mount : items(container, "volumeMounts")) {
        String name = mount.text("name");
        assertTrue(name.equals("data") || volumes.contains(name), name);
      }
      List<Manifest> texts = new ArrayList<>(items(container, "args"));
      items(container, "env").stream()
          .filter(variable -> variable.has("value"))
          .forEach(variable -> texts.add(variable.at("value")));
      texts.forEach(text -> assertTrue(text.tree().getAsJsonPrimitive().isString(), "" + text));
      if (container.has("command")) {
        Job.run("sh", "-n", "-c", container.list("command").get(2).text());
      }
    }
  }

  private static List<Manifest> items(Manifest parent, String key) {
    return parent.has(key) ? parent.list(key) : List.of();
  }

  private static String defaultLevel(Settings member) {
    return member.keyspaces().inAllDatabases(new byte[] {'k'}).consistency().word();
  }

  private static StatefulSet members(Release release) {
    return new StatefulSet(release.get("StatefulSet", ""));
  }

  private Settings member(Release release) throws Exception {
    StatefulSet set = members(release);
    boolean hasFile = set.container.at("volumeMounts").toString().contains("\"/etc/cartwheel\"");
    String file =
        hasFile
            ? release.get("ConfigMap", "").map("data").get("cartwheel.conf").text()
            : Files.readString(DEPLOY.resolve("container/cartwheel.conf"));
    // The image's entry point exports both variables.
    return settings(
        file.replaceAll("\\$\\{(FIRST_)?HOSTNAME}", set.podName(0)), set.pod(0), "member");
  }

  private Settings gateway(Release release) throws Exception {
    Manifest container =
        release.get("DaemonSet", "-gateway").list("spec.template.spec.containers").get(0);
    String file = release.get("ConfigMap", "-gateway").map("data").get("gateway.conf").text();
    return settings(file, members(release).pod(0, container), "gateway");
  }

  private Settings settings(String file, Containers.Spec pod, String role) throws Exception {
    Map<String, String> environment = new HashMap<>(pod.environment());
    environment.keySet().removeAll(StatefulSet.SERVICE_LINKS.keySet());
    SettingSources sources = new SettingSources();
    sources.addFile(Files.writeString(scratch.resolve("node.conf"), file));
    sources.addEnvironment(environment);
    sources.addOverride("cartwheel.node.role=" + role);
    assertEquals(List.of(), sources.warnings());
    return new Settings(sources.texts());
  }
}
