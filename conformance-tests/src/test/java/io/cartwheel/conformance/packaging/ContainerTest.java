package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.manual.Example;
import io.cartwheel.conformance.manual.ManualPage;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The image alone, as the Compose file runs it, and as the StatefulSet does. */
@Tag("long")
@Tag("packaging")
class ContainerTest {
  private static final String PASSWORD = StatefulSet.PASSWORD;
  private static final long WAIT_MILLIS = 120_000;

  private static Image image;
  private Containers containers;

  @BeforeAll
  static void build(@TempDir Path directory) throws Exception {
    image = Image.build(directory);
  }

  @AfterAll
  static void deleteImage() throws Exception {
    if (image != null) {
      image.chroot().delete();
    }
  }

  @BeforeEach
  void makeNetwork(@TempDir Path directory) throws Exception {
    containers = new Containers(image, directory);
  }

  @AfterEach
  void removeContainers() throws Exception {
    containers.close();
  }

  @Test
  void nativeLibraries_areOnlyThoseOfLinux() throws Exception {
    Distribution.assertOnlyLinuxLibraries(image.chroot().file("/opt/cartwheel/lib"));
  }

  @Test
  void oneContainer_keepsItsDataUnderAnotherHostName() throws Exception {
    Map<String, String> environment = new HashMap<>(Map.of("CARTWHEEL_REQUIREPASS", PASSWORD));
    containers.start(single(environment, Map.of(), image.command("CMD"))).awaitOutput("serving");
    assertEquals("OK", redis("single", "SET key value"));
    assertTrue(redis("single", "INFO server").contains("multiplexing_api:epoll"));
    assertTrue(containers.stop("single").endsWith("stopped"));

    environment.put("HOSTNAME", "3f2a9c1b7e55");
    containers.start(single(environment, Map.of(), image.command("CMD"))).awaitOutput("serving");
    assertEquals("value", redis("single", "GET key"));
    // /sys is empty here, as if the kernel lacked huge pages. That must not add a warning to the
    // output.
    String version = Job.run(containers.exec("single", List.of("cartwheel", "--version")));
    assertTrue(version.startsWith("cartwheel "), version);
  }

  @Test
  void server_startsWithTheClassArchive() throws Exception {
    Map<String, String> environment = Map.of("CARTWHEEL_JAVA_OPTS", "-Xlog:class+load");
    containers
        .start(single(environment, Map.of(), List.of("server", "--help")))
        .awaitOutput("io.cartwheel.server.Main source: shared objects file");
  }

  @ParameterizedTest
  @CsvSource({
    "memory.max, 4294967296, '', -XX:MaxHeapSize=2147483648",
    "memory.max, 805306368, '', -XX:MaxHeapSize=268435456",
    "memory/memory.limit_in_bytes, 1073741824, '', -XX:MaxHeapSize=536870912",
    "memory.max, 536870912, '', the memory limit is 512 MiB",
    "memory.max, 536870912, -Xmx128m, -XX:MaxHeapSize=134217728",
    "memory.max, 4294967296, -XX:MaxRAM=1g, -XX:MaxHeapSize=268435456",
    "memory.max, max, '', usage: cartwheel server",
    "memory/memory.limit_in_bytes, 9223372036854771712, '', usage: cartwheel server"
  })
  void heap_followsTheMemoryLimit(String file, String limit, String options, String expected)
      throws Exception {
    Map<String, String> environment =
        Map.of("CARTWHEEL_JAVA_OPTS", options + " -XX:+PrintCommandLineFlags");
    containers
        .start(single(environment, Map.of(file, limit), List.of("server", "--help")))
        .awaitOutput(expected);
  }

  @ParameterizedTest
  @CsvSource({"268435456, -XX:MaxHeapSize=134217728", "134217728, a gateway needs 256 MiB"})
  void gatewaysHeap_followsASmallMemoryLimit(String limit, String expected) throws Exception {
    Map<String, String> environment = Map.of("CARTWHEEL_JAVA_OPTS", "-XX:+PrintCommandLineFlags");
    containers
        .start(single(environment, Map.of("memory.max", limit), List.of("gateway", "--help")))
        .awaitOutput(expected);
  }

  @Test
  void composeFile_formsACluster() throws Exception {
    composeUp("compose.yaml");

    SiblingsExample.run(
        containers.network(), options("node-1"), options("node-2"), options("node-3"));
    assertDoctorFindsAll("node-1");
  }

  @Test
  void recommendedComposeFile_servesThroughItsGateway() throws Exception {
    composeUp("compose.recommended.yaml");

    typeExamples("docs/operating/containers.md", "docker compose exec (\\S+) (.*)");
    assertRecommendedSetup("gateway", "node-1");
  }

  @Test
  void recommendedManifests_serveThroughAGateway() throws Exception {
    String directory = "deploy/kubernetes-recommended/";
    String pods = "spec.template.spec.containers";
    StatefulSet set = new StatefulSet();
    Manifest gateways = Manifest.ofKind(Manifest.read(directory + "gateway.yaml"), "DaemonSet");
    Manifest gateway = gateways.list(pods).get(0);
    Manifest template = gateways.at("spec.template");
    assertEquals("system-node-critical", template.text("spec.priorityClassName"));
    Containers.Spec spec = set.pod(3, gateway);
    String name = spec.hostname();
    String settings = gateway.list("volumeMounts").get(0).text("mountPath");
    containers.mount(name, directory + "gateway.conf", Path.of(settings, "gateway.conf"));
    containers.start(spec);
    Await.until("the gateway starts", WAIT_MILLIS, () -> probe(name, gateway, "startupProbe"));
    assertTrue(probe(name, gateway, "livenessProbe"));
    assertFalse(probe(name, gateway, "readinessProbe"), "ready without a member");

    Manifest patch = Manifest.read(directory + "members.yaml").get(0).list(pods).get(0);
    for (int pod = 0; pod < 3; pod++) {
      Containers.Spec member = set.pod(pod);
      patch
          .list("env")
          .forEach(one -> member.environment().put(one.text("name"), one.text("value")));
      containers.start(member);
    }
    awaitMembers(set, 3);

    Await.until("the gateway is ready", WAIT_MILLIS, () -> probe(name, gateway, "readinessProbe"));
    assertRecommendedSetup(name, set.podName(0));
    assertTrue(containers.stop(name).endsWith("stopped"));
  }

  private void assertRecommendedSetup(String gateway, String member) throws Exception {
    Await.until(
        "the gateway reaches all",
        WAIT_MILLIS,
        () -> redis(gateway, "INFO ring").contains("members_reachable:3"));
    Await.until(
        "the members are in sync", WAIT_MILLIS, () -> redis(member, "RING OKTOSTOP").equals("OK"));
    assertTrue(redis(member, "RING POLICY visits").contains("consistency=transactional"));
    String anonymous = "redis-cli -h " + containers.address(gateway) + " PING";
    assertTrue(containers.network().shell(anonymous).startsWith("NOAUTH"));
    assertEquals("1", redis(gateway, "INCR visits"));
    containers.kill(member);
    assertEquals("2", redis(gateway, "INCR visits"));
  }

  private void assertDoctorFindsAll(String hostname) throws Exception {
    String report = Job.run(containers.exec(hostname, List.of("cartwheel", "doctor")));
    assertTrue(report.contains("3 of 3 nodes answered"), report);
  }

  private void composeUp(String file) throws Exception {
    Map<String, Manifest> services =
        Manifest.read("deploy/container/" + file).get(0).map("services");
    for (Map.Entry<String, Manifest> entry : services.entrySet()) {
      Manifest service = entry.getValue();
      Map<String, String> environment = new HashMap<>();
      service
          .map("environment")
          .forEach((name, value) ->
              environment.put(name, value.text().replaceAll("\\$\\{.*}", PASSWORD)));
      String[] volume = service.list("volumes").get(0).text().split(":", -1);
      if (volume[0].startsWith("./")) {
        containers.mount(
            service.text("hostname"), "deploy/container/" + volume[0], Path.of(volume[1]));
      }
      containers.start(
          new Containers.Spec(
              service.text("hostname"),
              entry.getKey(),
              environment,
              Map.of("memory.max", "" + service.bytes("mem_limit")),
              service.has("command")
                  ? service.list("command").stream().map(Manifest::text).toList()
                  : image.command("CMD")));
    }
    for (String name : services.keySet()) {
      Await.until(
          name + " is healthy",
          WAIT_MILLIS,
          () -> succeeds(containers.exec(name, image.command("HEALTHCHECK"))));
    }
  }

  @Test
  void statefulSet_formsMovesAndScales() throws Exception {
    StatefulSet set = new StatefulSet();
    containers.start(set.pod(0));
    awaitProbe(set, 0, "startupProbe");
    assertTrue(probe(set, 0, "livenessProbe"));
    assertFalse(probe(set, 0, "readinessProbe"), "ready without its peers");
    containers.start(set.pod(1));
    containers.start(set.pod(2));
    awaitMembers(set, 3);
    SiblingsExample.run(
        containers.network(),
        options("cartwheel-0"),
        options("cartwheel-1"),
        options("cartwheel-2"));
    assertTrue(redis("cartwheel-0", "RING NODES").matches("(?s).*zone-0.*zone-1.*zone-2.*"));
    typeExamples("docs/operating/kubernetes.md", "kubectl exec (\\S+) -- (.*)");

    // One pod is rescheduled, then all at once. Each returns at another address.
    assertTrue(containers.stop("cartwheel-1").endsWith("stopped"));
    assertEquals("OK", redis("cartwheel-0", "SET missed yes"));
    containers.start(set.pod(1));
    awaitMembers(set, 3);
    for (int pod = 0; pod < 3; pod++) {
      containers.kill(set.podName(pod));
    }
    for (int pod = 0; pod < 4; pod++) {
      containers.start(set.pod(pod));
    }
    awaitMembers(set, 3);
    assertEquals("book,lamp,pen", redis("cartwheel-2", "GET basket"));

    awaitProbe(set, 3, "livenessProbe");
    awaitMembers(set, 4);
    Await.until(
        "the new pod has its data",
        WAIT_MILLIS,
        () -> redis("cartwheel-0", "RING OKTOSTOP").equals("OK"));
    assertEquals("yes", redis("cartwheel-3", "GET missed"));

    Job.run(containers.exec("cartwheel-0", List.of("cartwheel", "ring", "leave", "cartwheel-3")));
    Job.run(containers.exec("cartwheel-0", List.of("cartwheel", "ring", "--wait", "commit")));
    containers.stop("cartwheel-3");
    awaitMembers(set, 3);
    assertEquals("yes", redis("cartwheel-1", "GET missed"));
  }

  @Test
  void servicesAndBudget_fitTheStatefulSet() throws Exception {
    StatefulSet set = new StatefulSet();
    Manifest labels = set.manifest.at("spec.template.metadata.labels");
    List<Manifest> services = Manifest.read("deploy/kubernetes/services.yaml");
    for (Manifest service : services) {
      assertEquals(labels, service.at("spec.selector"));
      service
          .list("spec.ports")
          .forEach(port ->
              assertEquals(
                  port.text("port"), StatefulSet.port(set.container, port.text("targetPort"))));
    }
    assertEquals(set.manifest.text("spec.serviceName"), services.get(0).text("metadata.name"));
    assertEquals("true", services.get(0).text("spec.publishNotReadyAddresses"));
    assertEquals(
        labels,
        Manifest.read("deploy/kubernetes/disruption-budget.yaml")
            .get(0)
            .at("spec.selector.matchLabels"));
    Manifest security = set.manifest.at("spec.template.spec.securityContext");
    assertEquals(
        image.text("USER"), security.text("runAsUser") + ":" + security.text("runAsGroup"));
    assertEquals(image.text("VOLUME"), set.container.list("volumeMounts").get(0).text("mountPath"));
  }

  /**
   * @param exec matches each command of the page, and captures the container and the program
   */
  private void typeExamples(String page, String exec) throws Exception {
    List<Example> examples = Example.allOf(ManualPage.read(page));
    assertFalse(examples.isEmpty(), page);
    for (Example example : examples) {
      Matcher command = Pattern.compile(exec).matcher(example.command());
      assertTrue(command.matches(), example.command());
      String printed =
          Job.run(containers.exec(command.group(1), List.of("sh", "-c", command.group(2))));
      assertTrue(example.shows(printed.lines().toList()), example + " printed " + printed);
    }
  }

  private static Containers.Spec single(
      Map<String, String> environment, Map<String, String> cgroup, List<String> arguments) {
    return new Containers.Spec("single", "single", environment, cgroup, arguments);
  }

  private void awaitMembers(StatefulSet set, int members) {
    for (int pod = 0; pod < members; pod++) {
      String name = set.podName(pod);
      awaitProbe(set, pod, "readinessProbe");
      Await.until(
          name + " reaches all",
          WAIT_MILLIS,
          () -> redis(name, "INFO ring").contains("members_reachable:" + members));
    }
  }

  private void awaitProbe(StatefulSet set, int pod, String probe) {
    Await.until(probe + " of pod " + pod, WAIT_MILLIS, () -> probe(set, pod, probe));
  }

  private boolean probe(StatefulSet set, int pod, String probe) throws Exception {
    return probe(set.podName(pod), set.container, probe);
  }

  /** As the kubelet does it: from outside, by address, and without a password. */
  private boolean probe(String pod, Manifest container, String probe) throws Exception {
    Manifest get = container.at(probe + ".httpGet");
    String url =
        "http://"
            + containers.address(pod)
            + ":"
            + StatefulSet.port(container, get.text("port"))
            + get.text("path");
    return succeeds(
        containers.network().enter(List.of("curl", "--noproxy", "*", "-fsm", "3", url)));
  }

  private static boolean succeeds(List<String> command) throws Exception {
    try (Job job = new Job(command)) {
      if (job.exitCode() == 0) {
        return true;
      }
    }
    // Each try starts processes, which would starve the nodes that it waits for.
    Thread.sleep(300);
    return false;
  }

  private String options(String hostname) {
    return "--no-auth-warning -a " + PASSWORD + " -h " + containers.address(hostname);
  }

  private String redis(String hostname, String command) throws Exception {
    return containers.network().shell("redis-cli " + options(hostname) + " " + command);
  }
}
