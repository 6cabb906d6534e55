package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import io.cartwheel.conformance.packaging.Chart.Release;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the chart makes of the objects that an earlier installation or upgrade has left. */
@NullMarked
@Tag("slow")
class ChartUpgradeTest {
  private static final String UPGRADE = "--is-upgrade";
  private static final String RESTORE = "restore: {from: s3://backups/shop}";
  private static final Manifest CLAIM =
      Manifest.parse(
              "{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data-shop-cartwheel-0}}")
          .get(0);
  private static final Manifest BACKUP_USER =
      Manifest.parse("{apiVersion: v1, kind: Secret, metadata: {name: shop-cartwheel-backup-user}}")
          .get(0);

  private final FakeKubernetes kubernetes = new FakeKubernetes();
  private final Chart chart;

  ChartUpgradeTest(@TempDir Path scratch) throws Exception {
    chart =
        new Chart(
            scratch,
            "--kubeconfig=" + kubernetes.writeConfig(scratch),
            "--dry-run=server",
            "--disable-openapi-validation",
            "--take-ownership");
  }

  @AfterEach
  void stopKubernetes() {
    kubernetes.close();
  }

  @Test
  void aCluster_shrinksOnlyToItsCopies() throws Exception {
    apply("replicas: 6");

    refuses("replicas: 1", "a cluster needs 3 members");
    assertTrue(chart.notes("replicas: 4").contains("from shop-cartwheel-4 upward hand their data"));
    apply("replicas: 3", UPGRADE);
  }

  @Test
  void recoveryPoints_areOnForANewCluster_butAnOlderOneMustAsk() throws Exception {
    String variable = "CARTWHEEL_RECOVERY_POINTS_ENABLED";
    assertTrue(apply("replicas: 3").get("StatefulSet", "").tree().toString().contains(variable));
    Chart.Release upgraded = apply("replicas: 3", UPGRADE);
    assertTrue(upgraded.get("StatefulSet", "").tree().toString().contains(variable));

    Manifest record = upgraded.get("ConfigMap", "-record");
    record.at("data").tree().getAsJsonObject().remove("recovery-points");
    kubernetes.put(record);

    assertFalse(
        apply("replicas: 3", UPGRADE).get("StatefulSet", "").tree().toString().contains(variable));
  }

  @Test
  void aSingleNode_isUpgradedStoppedAndGrown() throws Exception {
    apply("replicas: 1");

    for (int replicas : List.of(1, 0, 1, 3)) {
      apply("replicas: " + replicas, UPGRADE);
    }
    refuses("replicas: 1", "a cluster needs 3 members");
  }

  @Test
  void aStoppedCluster_startsWithAllItsMembers() throws Exception {
    Manifest members = apply("replicas: 3").get("StatefulSet", "");
    // As by kubectl scale, of which the record knows nothing.
    members.at("spec").tree().getAsJsonObject().addProperty("replicas", 6);
    kubernetes.put(members);
    apply("replicas: 0", UPGRADE);
    apply("replicas: 0", UPGRADE);

    refuses("replicas: 3", "was stopped with 6 members");
    apply("replicas: 6", UPGRADE);
  }

  @Test
  void aClusterStoppedDuringAHandover_startsWithTheLeavingMembersToo() throws Exception {
    apply("replicas: 6");
    putWithStatus(apply("replicas: 3", UPGRADE).get("StatefulSet", ""), "{replicas: 6}");
    apply("replicas: 0", UPGRADE);

    refuses("replicas: 3", "was stopped with 6 members");
  }

  /** With a wrong image, the hook that makes the Secret fails before any other object exists. */
  @Test
  void anUpgradeOfAFailedInstallation_completesIt() throws Exception {
    Release release = chart.render(RESTORE, UPGRADE);

    assertEquals(2, release.all("Job").size());
    assertTrue(release.get("Job", "-secrets").toString().contains("cluster-secret"));
    assertTrue(gatewayPod(release).has("initContainers"));
    apply("replicas: 1", UPGRADE);
  }

  @Test
  void aNamespaceWithTheManifestsForKustomize_isRefused() throws Exception {
    Manifest.read(Chart.DIRECTORY.resolve("../../kubernetes/services.yaml"))
        .forEach(kubernetes::put);

    chart.assertRefuses("", "use another namespace");
  }

  @Test
  void anInstallationOnOldVolumes_mustFitThem() throws Exception {
    kubernetes.delete(apply("replicas: 4").get("StatefulSet", ""));

    chart.assertRefuses("replicas: 3", "was stopped with 4 members");
    chart.assertRefuses("replicas: 1", "a cluster needs 3 members");
    chart.assertRefuses("{replicas: 4, " + RESTORE + "}", "fills only a new release");
    kubernetes.delete(CLAIM);
    apply("{replicas: 1, config: cluster.name = other}");
  }

  @Test
  void settingsOfTheVolumes_cannotChange() throws Exception {
    apply("config: cluster.partitions = 64");

    refuses("", "cluster.partitions from 64 to 256");
    refuses("config: 'cluster { partitions = 64, name = b }'", "cluster.name from cartwheel to b");
    refuses(
        "config: 'cluster.partitions = 64, storage { engine: bdb }'",
        "storage.engine from rocksdb to bdb");
    apply("config: 'cluster { partitions: \"64\" }, timeout = 5 # cluster.name = b'", UPGRADE);
  }

  @Test
  void volumes_growOnlyUnderANewStatefulSet() throws Exception {
    Manifest members = apply("").get("StatefulSet", "");

    refuses("persistence: {storageClass: fast}", "storageClass cannot change");
    refuses("persistence: {size: 80Gi}", "--cascade=orphan");
    kubernetes.delete(members);
    apply("persistence: {size: 80Gi}", UPGRADE);
  }

  @Test
  void tls_isTurnedOnAndOffInTwoSteps() throws Exception {
    String required = "tls: {existingSecret: mine}";
    String optional = "tls: {existingSecret: mine, peers: false}";
    putSecret("password");
    apply("");

    refuses(required, "tls.peers=false");
    apply(optional, UPGRADE);
    apply(required, UPGRADE);
    refuses("", "tls.peers=false");
  }

  @Test
  void theSecondStepOfTls_waitsForEveryPodOfTheFirst() throws Exception {
    String required = "tls: {existingSecret: mine}";
    String optional = "tls: {existingSecret: mine, peers: false}";
    putSecret("password");
    startPods(apply(""), "StatefulSet", "DaemonSet");
    Release first = apply(optional, UPGRADE);

    refuses(required, "has yet to replace");
    startPods(first, "StatefulSet");
    refuses(required, "has yet to replace daemonset-0,");
    startPods(first, "DaemonSet");
    startPods(apply(required, UPGRADE), "StatefulSet");

    apply(optional, UPGRADE);
    refuses("", "has yet to replace statefulset-0,");
  }

  @Test
  void generatedCertificate_isMadeOnce_andGivesWayToAnotherOnlyInSteps() throws Exception {
    String optional = "tls: {existingSecret: mine, peers: false}";
    Release installed = apply("");
    assertTrue(installed.get("Job", "-secrets").toString().contains("openssl"));
    putSecret("tls-cluster");
    startPods(installed, "StatefulSet", "DaemonSet");

    assertFalse(apply("", UPGRADE).objects().toString().contains("openssl"));
    refuses(optional, "first upgrade with tls.peers=false alone");
    Release plain = apply("tls: {peers: false}", UPGRADE);
    refuses(optional, "wait until it has replaced all pods");
    startPods(plain, "StatefulSet", "DaemonSet");
    apply(optional, UPGRADE);
  }

  @Test
  void releaseWithoutACertificate_getsNoneByAnUpgrade() throws Exception {
    putSecret("password");
    apply("");

    Release upgraded = apply("", UPGRADE);

    assertEquals("off", upgraded.get("ConfigMap", "-record").text("data.tls"));
    assertFalse(upgraded.objects().toString().contains("openssl"));
    assertFalse(
        chart.render("auth: {generate: false}").objects().toString().contains("TLS_CLUSTER"));
  }

  private void putSecret(String key) {
    String yaml =
        "{apiVersion: v1, kind: Secret, metadata: {name: shop-cartwheel}, data: {%s: eWVz}}";
    kubernetes.put(Manifest.parse(yaml.formatted(key)).getFirst());
  }

  @Test
  void aQuotaThatTheReleaseHas_stays() throws Exception {
    apply("gateway: {quota: true}");

    assertEquals(1, apply("", UPGRADE).all("ResourceQuota").size());
    assertEquals(List.of(), apply("gateway: {quota: false}", UPGRADE).all("ResourceQuota"));
  }

  @Test
  void anUpgrade_neverMakesTheClustersSecret() throws Exception {
    String backups = "backup: {place: s3://backups/shop}";
    assertTrue(apply(backups).get("Job", "-secrets").toString().contains("cluster-secret"));

    assertFalse(
        apply(backups, UPGRADE).get("Job", "-secrets").toString().contains("cluster-secret"));
  }

  @Test
  void aRestore_holdsTheGatewaysBackUntilItHasSucceeded() throws Exception {
    Manifest first = apply("restore: {from: s3://backups/typo}").get("Job", "-restore-.*");

    Release corrected = apply(RESTORE, UPGRADE);
    Manifest job = corrected.get("Job", "-restore-.*");
    assertNotEquals(first.text("metadata.name"), job.text("metadata.name"));
    assertTrue(gatewayPod(corrected).toString().contains("/jobs/" + job.text("metadata.name")));

    putWithStatus(job, "{succeeded: 1}");
    kubernetes.put(BACKUP_USER);
    for (int upgrade = 0; upgrade < 2; upgrade++) {
      Release later = apply(RESTORE, UPGRADE);
      assertEquals(List.of(), later.all("Job"));
      assertFalse(gatewayPod(later).has("initContainers"));
    }
    chart.assertRefuses(RESTORE, "fills only a new release");
  }

  @Test
  void aFailedRestore_isRepeatedByAnUpgrade() throws Exception {
    Manifest failed = apply(RESTORE).get("Job", "-restore-.*");
    putWithStatus(failed, "{conditions: [{type: Failed, status: 'True'}]}");

    Manifest next = apply(RESTORE, UPGRADE).get("Job", "-restore-.*");

    assertNotEquals(failed.text("metadata.name"), next.text("metadata.name"));
  }

  @Test
  void aRestoreWhoseJobWasDeleted_doesNotCountAsDone() throws Exception {
    kubernetes.delete(apply(RESTORE).get("Job", "-restore-.*"));

    refuses(RESTORE, "cannot tell whether the restore is complete");
    apply("", UPGRADE);
  }

  @Test
  void aRunningRelease_isNotRestored() throws Exception {
    apply("");

    refuses(RESTORE, "fills only a new release");
  }

  @Test
  void notes_nameTheServiceThePasswordAndWhatIsUnsafe() throws Exception {
    String notes =
        chart.notes(
            "{auth: {existingSecret: redis, passwordKey: redis-password}, tls: {existingSecret: a}}");

    assertTrue(notes.contains("shop-cartwheel-gateway.shop.svc.cluster.local:6379. "), notes);
    assertTrue(notes.contains("secret redis -o go-template='{{index .data \"redis-pass"), notes);
    assertTrue(notes.contains("tls.clients=true"), notes);
  }

  /** Replaces the one pod of each of some workloads by one from its present template. */
  private void startPods(Release release, String... kinds) {
    for (String kind : kinds) {
      Manifest pod =
          Manifest.parse(release.get(kind, ".*").at("spec.template").tree().toString()).get(0);
      pod.tree().getAsJsonObject().addProperty("apiVersion", "v1");
      pod.tree().getAsJsonObject().addProperty("kind", "Pod");
      pod.at("metadata")
          .tree()
          .getAsJsonObject()
          .addProperty("name", kind.toLowerCase(Locale.ROOT) + "-0");
      kubernetes.put(pod);
    }
  }

  private static Manifest gatewayPod(Release release) {
    return release.get("DaemonSet", "-gateway").at("spec.template.spec");
  }

  private void putWithStatus(Manifest object, String status) {
    object.tree().getAsJsonObject().add("status", JsonParser.parseString(status));
    kubernetes.put(object);
  }

  private void refuses(String values, String reason) throws Exception {
    chart.assertRefuses(values, reason, UPGRADE);
  }

  private Release apply(String values, String... options) throws Exception {
    Release release = chart.render(values, options);
    release.objects().forEach(kubernetes::put);
    kubernetes.put(CLAIM);
    return release;
  }
}
