package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kubernetes.Application.Report;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The life of a cluster on a real Kubernetes, by the manual's commands and under two applications.
 * After each step, every key that was ever acknowledged must be there, and no counter may have lost
 * or doubled an increment.
 *
 * <p>The methods are steps on one Kubernetes. Each of the chart's steps can run right after {@code
 * install}, and the upgrade from 1.7.0 by itself.
 */
@Tag("long")
@Tag("kubernetes")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesTest {
  static final String NAMESPACE = "shop";

  /** Well beyond the 90 s after which the hook of 1.6.0 gave up. */
  private static final long HELD_UPDATE_MILLIS = 150_000;

  private static final long FALLBACK_LIMIT_MILLIS = 5_000;

  /** With so short a minReadySeconds, only the hook keeps an update from stopping two members. */
  private static final String VALUES =
      "--set tls.existingSecret=cartwheel-tls,tls.clients=true,networkPolicy.enabled=true,minReadySeconds=1";

  private final Kubernetes kubernetes = new Kubernetes();
  private final Installation release = Installation.ofRelease(kubernetes, "cartwheel");
  private final Applications applications = new Applications(kubernetes);
  private String obstacle = "";

  @BeforeAll
  void startKubernetes() throws Exception {
    obstacle = Kubernetes.obstacle();
    if (obstacle.isEmpty()) {
      kubernetes.powerOn();
    }
  }

  /** For each step, so that the reports list all of them with the reason. */
  @BeforeEach
  void skipWithoutKubernetes() {
    assumeTrue(obstacle.isEmpty(), obstacle);
  }

  @AfterAll
  void stopKubernetes() throws Exception {
    kubernetes.powerOff();
  }

  @Test
  @Order(1)
  void manifestsOf170_areUpgradedByTheNewOnes_whichScaleWithoutLoss() throws Exception {
    Installation cluster = Installation.ofManifests(kubernetes);
    kubernetes.enterNamespace("older");
    kubernetes.read("cp -RT '%s/deploy' old".formatted(Kubernetes.OLD_ARCHIVE));
    setImage("old", "1.7.0");
    type(Manual.blockWith("kubectl apply -k").replace("deploy/", "old/"));
    cluster.awaitSettled(3);
    applications.start(false);

    setImage("deploy", "test");
    String apply = "kubectl apply -k deploy/kubernetes-recommended";
    kubernetes.type(apply + "\nkubectl rollout status statefulset/cartwheel");
    cluster.awaitSettled(3);
    type(Manual.blockWith("upgrade finalize"));
    kubernetes.type("kubectl exec cartwheel-0 -- cartwheel doctor");
    applications.assertNoErrorReplies();

    kubernetes.type("kubectl scale statefulset/cartwheel --replicas=6");
    cluster.awaitSettled(6);
    applications.assertNoErrors();
    // This sets the replicas back to the manifests' three.
    kubernetes.type(apply);
    cluster.awaitSettled(3);
    applications.assertNoErrors();

    cluster.assertStops(cluster.pods(), "kubectl delete namespace --wait=false older");
  }

  @Test
  @Order(2)
  void install_givesTheRecommendedSetupWithTls() throws Exception {
    kubernetes.enterNamespace(NAMESPACE);
    type(Manual.blockWith("openssl req"));
    install(3);

    String plain = kubernetes.failureOf("kubectl exec cartwheel-0 -- redis-cli -e PING");
    assertTrue(plain.contains("this port requires TLS"), plain);
    String keyspaces = release.call(0, "RING KEYSPACE LIST");
    assertTrue(keyspaces.contains("transactional"), keyspaces);
    kubernetes.type("kubectl exec cartwheel-0 -- cartwheel doctor");
    applications.start(true);

    // An upgrade to the same image renders the same pods, and keeps the generated Secret.
    List<Pod> pods = release.pods();
    type(Manual.blockWith("--reset-then-reuse-values"));
    assertEquals(pods, release.pods());
    applications.assertNoErrors();
  }

  @Test
  @Order(3)
  void crashedGateway_isReplacedByAnotherMachinesWithinSeconds() throws Exception {
    Application application = applications.all().get(0);
    // The kubelet restarts the container at once, then after 10 s, then after 20 s.
    for (int crash = 0; crash < 3; crash++) {
      Pod gateway = release.gatewayOn(application.machine());
      kubernetes.await(
          "a new connection goes to the machine's own gateway",
          () -> {
            application.reconnect();
            application.awaitWrite();
            return application.gatewayAddress().equals(gateway.address());
          });
      kubernetes.crash(gateway);
      kubernetes.await(
          "the gateway is back",
          () -> {
            Pod now = release.gatewayOn(application.machine());
            return now.isSteady() && !now.container().equals(gateway.container());
          });

      Report seen = application.report();
      assertTrue(seen.connectionErrors() > 0, seen.text());
      assertTrue(seen.longestPauseMillis() <= FALLBACK_LIMIT_MILLIS, seen.text());
      assertNotEquals(gateway.address(), application.gatewayAddress());
    }
    applications.assertNoErrors();
  }

  @Test
  @Order(4)
  void updateBesideADrainedMachine_waitsUntilItsMemberIsBack() throws Exception {
    String drained = drainMachineOfFirstMember();
    Pod last = release.member(2);
    kubernetes.type("kubectl rollout restart statefulset/cartwheel");
    awaitHookWaitingForFirstMember();
    long end = System.nanoTime() + HELD_UPDATE_MILLIS * 1_000_000;
    kubernetes.await(
        "the hook has held the update",
        () -> {
          assertEquals(last.container(), release.member(2).container());
          return System.nanoTime() > end;
        });
    assertEquals("PONG", release.call(2, "PING"));
    applications.assertNoErrors();

    kubernetes.type("kubectl uncordon " + drained);
    release.awaitSettled(3);
    assertNotEquals(last.container(), release.member(2).container());
    applications.assertNoErrors();
  }

  @Test
  @Order(5)
  void stuckUpdate_canBeForced() throws Exception {
    String drained = drainMachineOfFirstMember();
    Pod last = release.member(2);
    kubernetes.type("kubectl delete pod cartwheel-2 --wait=false");
    awaitHookWaitingForFirstMember();

    type(Manual.blockWith("kill 1"));
    kubernetes.await(
        "the pod is replaced",
        () -> {
          Pod now = release.member(2);
          return !now.isTerminating() && !now.container().equals(last.container());
        });
    kubernetes.type("kubectl uncordon " + drained);
    release.awaitSettled(3);
    applications.assertNothingLost();
  }

  /** In the end, none of the volumes is left to which the earlier keys were written. */
  @Test
  @Order(6)
  void lostVolumes_areRefilled() throws Exception {
    for (int i = 0; i < 3; i++) {
      String volumeOf = "kubectl get pvc data-cartwheel-" + i + " -o 'jsonpath={.spec.volumeName}'";
      String volume = kubernetes.read(volumeOf);
      type(Manual.blockWith("kubectl delete pvc").replace("cartwheel-1", "cartwheel-" + i));
      release.awaitSettled(3);
      assertNotEquals(volume, kubernetes.read(volumeOf));
    }
    applications.assertNoErrors();
  }

  @Test
  @Order(7)
  void secret_isRotatedInTwoRestarts() throws Exception {
    String secretOf = "kubectl get secret cartwheel -o 'jsonpath={.data.cluster-secret}'";
    String secret = kubernetes.read(secretOf);
    int members = release.members().size();
    type(Manual.blockWith("old-cluster-secret"));
    release.awaitSettled(members);

    assertNotEquals(secret, kubernetes.read(secretOf));
    applications.assertNoErrorReplies();
  }

  /** The fourth member comes back on the volume with which it has left. */
  @Test
  @Order(8)
  void replicas_areAllThatChangesToGrowAndShrink() throws Exception {
    for (int replicas : List.of(6, 3, 4)) {
      type(upgrade("replicas=" + replicas));
      release.awaitSettled(replicas);
      applications.assertNoErrors();
    }
    assertEquals(6, kubernetes.read("kubectl get pvc -o name").lines().count());
    assertRefused("replicas=2", "a cluster needs 3 members");
    assertRefused("replicas=1", "a cluster needs 3 members");
    assertRefused("'config=cluster.partitions = 64'", "from 256 to 64");
  }

  @Test
  @Order(9)
  void backupOfTheCronJob_isRestoredIntoANewRelease() throws Exception {
    Application application = applications.all().get(0);
    Installation restored = Installation.ofRelease(kubernetes, "cartwheel-restored");
    try (ObjectStore s3 = ObjectStore.start(kubernetes)) {
      s3.createBucket("my-bucket");
      int keys = application.keys();
      type(
          Manual.blockWith("first-backup")
              .add(
                  "generic cartwheel-backup",
                  "--from-literal=AWS_ENDPOINT_URL=" + ObjectStore.ENDPOINT));
      type(
          Manual.blockWith("restore.from")
              .add("image.tag=test", "--set auth.existingSecret=cartwheel"));
      restored.awaitSettled(3);
      application.assertKeys("cartwheel-restored-gateway", keys);
    }
    restored.assertStops(restored.pods(), "helm uninstall cartwheel-restored");
    applications.assertNoErrors();
  }

  @Test
  @Order(10)
  void zeroReplicas_stopAllMembers_andTheFormerCountStartsThemAgain() throws Exception {
    List<Pod> members = release.members();
    release.assertStops(members, upgrade("replicas=0").script());
    type(upgrade("replicas=" + members.size()));
    release.awaitSettled(members.size());
    applications.assertNothingLost();
  }

  @Test
  @Order(11)
  void uninstall_stopsEverything_andKeepsTheData() throws Exception {
    int members = release.members().size();
    release.assertStops(release.pods(), "helm uninstall cartwheel");
    install(members);
    applications.assertNothingLost();

    // The members' hooks must not hold up the end of their namespace either.
    release.assertStops(release.pods(), "kubectl delete namespace --wait=false " + NAMESPACE);
  }

  private void type(Manual commands) throws Exception {
    kubernetes.type(commands.script());
  }

  private void install(int replicas) throws Exception {
    type(
        Manual.blockWith("helm install cartwheel ")
            .add("image.tag=test", VALUES + ",replicas=" + replicas));
    release.awaitSettled(replicas);
  }

  private static Manual upgrade(String value) throws Exception {
    return Manual.blockWith("replicas=6").replace("replicas=6", value);
  }

  private void assertRefused(String value, String reason) throws Exception {
    String output = kubernetes.failureOf(upgrade(value).script());
    assertTrue(output.contains(reason), output);
  }

  private void setImage(String deploy, String tag) throws Exception {
    kubernetes.type(
        """
        sed -i 's|newName: .*|newName: %s|; s|newTag: .*|newTag: "%s"|' %s/kubernetes-recommended/kustomization.yaml
        """
            .formatted(Kubernetes.REPOSITORY, tag, deploy));
  }

  /** The volume is local, so the evicted member stays pending. Returns the machine. */
  private String drainMachineOfFirstMember() throws Exception {
    String machine = release.member(0).machine();
    kubernetes.type(
        "kubectl drain %s --ignore-daemonsets --delete-emptydir-data --pod-selector app.kubernetes.io/name=cartwheel"
            .formatted(machine));
    return machine;
  }

  private void awaitHookWaitingForFirstMember() throws Exception {
    String log = Manual.blockWith("grep prestop").script();
    kubernetes.await(
        "the hook says why it waits",
        () -> kubernetes.read(log).contains("waiting: cartwheel-0 is unreachable"));
  }
}
