package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.packaging.Chart.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The chart in clusters with rules of their own, and under the tools that manage them. */
@Tag("slow")
class ChartPlatformTest {
  private static final String ALL_PODS = "backup: {place: s3://a/b}\nrestore: {from: s3://a/old}\n";

  private final Path scratch;
  private final Chart chart;

  ChartPlatformTest(@TempDir Path scratch) {
    this.scratch = scratch;
    chart = new Chart(scratch, "--kube-version=1.34.0");
  }

  @ParameterizedTest
  @CsvSource({
    "1.34.0, '', 0",
    "1.34.1-gke.2037000, '', 1",
    "1.34.1-gke.1, 'quota: false', 0",
    "1.34.0, 'quota: true', 1"
  })
  void aQuota_whichANamespacesAdminMayNotWrite_isMadeOnlyWhereNeeded(
      String version, String value, int quotas) throws Exception {
    Release release = chart.render("gateway: {" + value + "}", "--kube-version=" + version);

    assertEquals(quotas, release.all("ResourceQuota").size());
  }

  @Test
  void everyPod_runsOnLinux_withTheUsersLabelsAndSecurityContexts() throws Exception {
    Release release =
        chart.render(
            ALL_PODS
                + """
                podSecurityContext: {runAsNonRoot: true}
                containerSecurityContext: {allowPrivilegeEscalation: false}
                podLabels: {team: shop}
                nodeSelector: {pool: data}
                gateway: {podLabels: {team: shop}}
                """);

    assertEquals(5, release.pods().size());
    for (Manifest pod : release.pods()) {
      assertEquals("linux", pod.map("spec.nodeSelector").get("kubernetes.io/os").text());
      assertEquals("shop", pod.text("metadata.labels.team"));
      assertEquals(Manifest.parse("runAsNonRoot: true").get(0), pod.at("spec.securityContext"));
      assertFalse(pod.toString().contains("readOnlyRootFilesystem"));
    }
    assertEquals(
        "data", release.get("StatefulSet", "").text("spec.template.spec.nodeSelector.pool"));
  }

  @Test
  void extraVolumes_reachEveryContainerOfTheirPart() throws Exception {
    String extra =
        "extraVolumes: [{name: ca, configMap: {name: ca}}], extraVolumeMounts: [{name: ca, mountPath: /ca}]";
    Release release =
        chart.render(
            "{%s, auth: {generate: false}, gateway: {%1$s}, backup: {place: s3://a/b, %1$s}}"
                .formatted(extra));

    assertEquals(3, release.pods().size());
    for (Manifest pod : release.pods()) {
      assertEquals("ca", pod.list("spec.volumes").getLast().text("configMap.name"));
      List<Manifest> containers = new ArrayList<>(pod.list("spec.containers"));
      containers.addAll(
          pod.at("spec").has("initContainers") ? pod.list("spec.initContainers") : List.of());
      for (Manifest container : containers) {
        assertEquals("/ca", container.list("volumeMounts").getLast().text("mountPath"));
      }
    }
  }

  @Test
  void backupsAndScrapes_haveLoginsOfTheirOwn() throws Exception {
    Release release =
        chart.render(
            "{backup: {place: s3://a/b}, metrics: {podMonitor: true, existingSecret: scrape}}");
    Manifest member = release.get("StatefulSet", "").list("spec.template.spec.containers").get(0);
    Manifest gateway = release.get("DaemonSet", ".*").list("spec.template.spec.containers").get(0);
    List<Manifest> steps =
        release.get("CronJob", ".*").list("spec.jobTemplate.spec.template.spec.initContainers");
    Manifest endpoint = release.get("PodMonitor", "").list("spec.podMetricsEndpoints").get(0);

    assertEquals(1, steps.size());
    assertEquals(
        secretOf(member, "CARTWHEEL_ACL_BACKUP_PASSWORD"), secretOf(steps.get(0), "REDISCLI_AUTH"));
    assertEquals("scrape", endpoint.text("basicAuth.password.name"));
    assertEquals("scrape", secretOf(member, "CARTWHEEL_HTTP_METRICS_PASSWORD"));
    assertEquals("scrape", secretOf(gateway, "CARTWHEEL_HTTP_METRICS_PASSWORD"));
  }

  private static String secretOf(Manifest container, String variable) {
    return container.list("env").stream()
        .filter(one -> one.text("name").equals(variable))
        .findAny()
        .orElseThrow()
        .text("valueFrom.secretKeyRef.name");
  }

  /**
   * A rollback runs the same Job again. Files stand for the claims, of which the third is missing.
   */
  @Test
  void theRestoresJob_restoresUntilItHasSucceededOnce() throws Exception {
    Manifest container =
        chart
            .render(ALL_PODS)
            .get("Job", "-restore-.*")
            .list("spec.template.spec.containers")
            .get(0);
    Files.createFile(scratch.resolve("data-shop-cartwheel-0"));
    Files.createFile(scratch.resolve("data-shop-cartwheel-1"));
    program("redis-cli", "");
    program("cartwheel", "echo \"$1 $2\" >>runs; test -e reachable");
    program(
        "curl",
        """
        while [ $# -gt 0 ]; do
          case $1 in https://*) claim=${1##*/} ;; -o) out=$2 ;; -d) patch=$2 ;; esac
          shift
        done
        [ -e "$claim" ] || { echo 404; exit; }
        echo "$patch" >>"$claim" && cp "$claim" "$out" && echo 200
        """);

    assertEquals(1, exitCodeOf(container));
    Files.createFile(scratch.resolve("reachable"));
    assertEquals(0, exitCodeOf(container));
    Files.delete(scratch.resolve("data-shop-cartwheel-0"));
    assertEquals(0, exitCodeOf(container));

    assertEquals("restore s3://a/old\n".repeat(2), Files.readString(scratch.resolve("runs")));
    assertTrue(Files.readString(scratch.resolve("data-shop-cartwheel-1")).contains("restored"));
  }

  @Test
  void secretsJob_makesACertificateThatItsCaSignsForAllPods() throws Exception {
    Manifest container =
        new Chart(scratch)
            .render("{}")
            .get("Job", "-secrets")
            .list("spec.template.spec.containers")
            .getFirst();
    program(
        "curl",
        "[ -e %1$s/request ] && cat >/dev/null || cat >%1$s/request; printf 201"
            .formatted(scratch));

    assertEquals(0, exitCodeOf(container));

    Manifest secret =
        Manifest.parse(Files.readString(scratch.resolve("request"))).getFirst().at("stringData");
    assertEquals("yes", secret.text("tls-cluster"));
    assertEquals(64, secret.text("cluster-secret").length());
    String request = Files.readString(scratch.resolve("request"));
    for (String file : List.of("ca.crt", "tls.crt", "tls.key")) {
      String pem = Files.readString(scratch.resolve(file)).replace("\n", "\\n");
      assertTrue(request.contains("\"%s\":\"%s\"".formatted(file, pem)), file);
    }
    Job.run(
        "env",
        "-C",
        "" + scratch,
        "openssl",
        "verify",
        "-CAfile",
        "ca.crt",
        "-verify_hostname",
        "shop-cartwheel-7.shop-cartwheel-nodes.shop.svc.cluster.local",
        "tls.crt");
  }

  private void program(String name, String body) throws IOException {
    Path file = Files.writeString(scratch.resolve(name), "#!/bin/sh\n" + body + "\n");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
  }

  private int exitCodeOf(Manifest container) throws Exception {
    List<String> line =
        new ArrayList<>(
            List.of("env", "-C", "" + scratch, "PATH=" + scratch + ":" + System.getenv("PATH")));
    for (String field : Stream.of("command", "args").filter(container::has).toList()) {
      for (Manifest word : container.list(field)) {
        line.add(
            word.text()
                .replace("cd /tmp", ":")
                .replace("/tmp/claim", "answer")
                .replace("/var/run/secrets/", "secrets/"));
      }
    }
    try (Job job = new Job(line)) {
      return job.exitCode();
    }
  }
}
