package io.cartwheel.server.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.admin.DrainAdmin;
import io.cartwheel.cluster.state.Condition;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each case spoils one thing in a healthy cluster, and expects exactly one finding. */
class DoctorTest {
  private static final String HEALTHY_INFO =
      "state=ok cartwheel_version=1 max_file_descriptors=65536 connected_clients=1 maxclients=10000"
          + " storage_disk_free=50000000000 heap_max=2000000000 heap_after_gc=500000000"
          + " memory_limit=8000000000 backup_age_seconds=-1";

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, String> silent = new TreeMap<>();

  private static final class Node {
    final Map<String, String> ring = pairs("status=member reachable=yes weight=1 bytes=1000");
    final Map<String, String> info = pairs(HEALTHY_INFO + " members=3 members_reachable=3");
    final Map<String, String> settings =
        pairs("clock.tolerance=5000ms reap.floor=60000ms timeout=0");
    final Map<String, String> hints = new HashMap<>();
  }

  DoctorTest() {
    List.of("a", "b", "c").forEach(this::add);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          info     | state=no-quorum               | members FAILURE b cannot serve all requests: no-quorum
          info     | reason_drained=why            | members WARNING b is drained
          info     | members_reachable=2           | members FAILURE b reaches only 2 of 3
          info     | cartwheel_version=2           | members WARNING the versions differ: '1' on a, c; '2' on b
          info     | upgrade_pending=1             | members WARNING an upgrade is not finalized
          ring     | clock-ahead-ms=1500           | clocks WARNING the clock of b is 1500 ms ahead
          ring     | clock-ahead-ms=-6000          | clocks FAILURE the clock of b is 6000 ms behind
          info     | max_file_descriptors=1024     | descriptors WARNING b may open only 1024 files
          info     | connected_clients=9500        | descriptors WARNING b has 9500 of at most 10000
          info     | reason_disk_low=why           | disk FAILURE b why
          info     | storage_disk_free=900000000   | disk WARNING b has only 858 MiB of disk free
          ring     | bytes=60000000000             | disk WARNING b has only 46 GiB of disk free, beside 55 GiB
          info     | reason_storage_stalled=why    | disk FAILURE b why
          info     | reason_storage_unreachable=why | disk FAILURE b why
          info     | heap_max=268435456            | heap WARNING b has a heap of only 256 MiB
          info     | heap_after_gc=1800000000      | heap WARNING b still uses 1716 MiB
          info     | memory_limit=2200000000       | heap FAILURE b has a heap of 1907 MiB in 2098 MiB
          info     | memory_limit=3000000000       | heap WARNING b has a heap of 1907 MiB in 2861 MiB
          settings | reap.floor=5000ms             | settings FAILURE reap.floor differs: '5000ms' on b; '60000ms' on a, c
          settings | timeout=30                    | settings WARNING timeout differs
          settings | keyspaces."import:"=n=3       | settings WARNING keyspaces."import:" differs
          hints    | target=c count=7 paused=yes oldest-ms=0 | hints WARNING b holds 7 hints for c, the oldest for 0 s, and delivery is paused
          hints    | target=c oldest-ms=90000      | hints WARNING b holds 0 hints for c, the oldest for 90 s, although
          info     | hints_dropped=5 ring_partitions_not_current=1 | hints WARNING b has dropped 5 hints
          info     | reason_keys_blocked=why       | linearizable FAILURE b why
          info     | reason_without_vote=why       | linearizable WARNING b why
          info     | tls_certificate_expiry=86400000 | security WARNING the certificate of b, or one of its issuers, expires at 1970-01-02
          info     | tls_certificate_expiry=1000 server_time_usec=2000000 | security FAILURE the certificate of b, or one of its issuers, has expired
          info     | tls_reload_failing=1          | security FAILURE the TLS files of b have changed
          info     | settings_unusable=1           | settings FAILURE the settings of b have changed, and would not start it
          info     | transport_unsaved_secret=1    | security WARNING b would restart with its former cluster.secret
          info     | transport_old_secret=1        | security WARNING b still accepts the former cluster.secret
          info     | import_stalled=1 import_lag_seconds=9 | import FAILURE the import is stalled 9 s behind
          info     | import_state=following import_lag_seconds=61 | import WARNING the import is 61 s behind
          info     | reason_site_lagging=why       | sites WARNING b why
          info     | backup_age_seconds=108001     | backup WARNING the latest complete backup is 30 hours old
          info     | backup_age_seconds=-1 uptime_in_seconds=172801 | backup WARNING the cluster has recorded no backup
          info     | refused_peer0=host=::1,name=g,role=gateway | gateways WARNING gateway g at ::1 is locked out: its handshakes with b fail
          info     | refused_peer0=host=::1,name=d,role=member | members WARNING node d at ::1 is locked out
          info     | refused_peer0=host=::1        | gateways WARNING a gateway or other node at ::1 is locked out
          ring     | rack=x                        | racks WARNING no rack is set on a, c
          """)
  void oneFault_givesOneFinding(String source, String change, String expected) {
    Node node = nodes.get("b");
    Map.of("info", node.info, "ring", node.ring, "settings", node.settings, "hints", node.hints)
        .get(source)
        .putAll(pairs(change));
    assertFindings(expected);
  }

  @Test
  void nodeThatWarmsUp_isNotTakenForDrained() {
    nodes.get("b").info.putAll(Map.of("state", DrainAdmin.WARMING_UP, "reason_warming_up", "why"));

    assertFindings("members WARNING b is warming up");
  }

  @ParameterizedTest
  @EnumSource(Condition.class)
  void everyCondition_givesOneFinding(Condition condition) {
    nodes
        .get("b")
        .info
        .putAll(Map.of("health", condition.severity().word(), "reason_" + condition.code(), "why"));
    assertFindings(
        switch (condition) {
          case SITE_FILLING, SITE_INCOMPLETE, SITE_REMOVED, SITE_OUTDATED ->
              "sites FAILURE b cannot serve all requests: why";
          case KEYS_WITHOUT_QUORUM -> "members FAILURE b why";
          case SETTINGS_DIFFER -> "settings WARNING b why";
          default -> "";
        });
  }

  @Test
  void settingThatTheNodesReportToo_givesOneFinding() {
    nodes
        .values()
        .forEach(node -> node.info.putAll(pairs("health=warning reason_settings_differ=why")));
    nodes.get("b").settings.put("reap.floor", "5000ms");
    assertFindings("settings FAILURE reap.floor differs");
  }

  @ParameterizedTest
  @CsvSource({"timeout, true", "hints.max-age, false"})
  void settingThatDiffers_isAlignedByOneCommand_ifItIsLive(String name, boolean isLive) {
    nodes.get("a").settings.put(name, "20");
    nodes.get("b").settings.put(name, "30");

    String advice = ClusterChecks.settings(survey(), Set.of()).get(0).advice();

    assertEquals(isLive, advice.contains("cartwheel config set " + name), advice);
  }

  @Test
  void settingThatAnEarlierReleaseLacks_givesNoFinding() {
    nodes.get("b").settings.put("resp.redis-version", "7.4.0");
    assertFindings();
  }

  @Test
  void passwordsThatDiffer_areNamedWithoutTheirFingerprints() {
    nodes.get("a").info.put("password_fingerprint", "1f");
    nodes.get("b").info.put("password_fingerprint", "");
    assertFindings();

    nodes.get("c").info.put("password_fingerprint", "0e");
    assertFindings(
        "security WARNING the nodes' files have different passwords: one on a; one on c");
  }

  @Test
  void whatIsNormal_givesNoFinding() {
    Node node = nodes.get("b");
    node.settings.putAll(pairs("node.name=b resp.cluster-port=1 peer.bind=::1 row-cache-size=9"));
    node.info.putAll(pairs("hints_dropped=5 storage_disk_free=-1"));
    node.info.keySet().removeAll(Set.of("max_file_descriptors", "memory_limit", "heap_after_gc"));
    node.hints.putAll(pairs("target=c count=3 oldest-ms=200"));
    assertFindings();
  }

  @Test
  void workThatWaitsForOneNode_isReportedOnce() {
    String reason = "cannot purge deleted data: waiting for c (storage stalled)";
    for (String name : List.of("a", "b")) {
      nodes.get(name).info.putAll(Map.of("health", "warning", "reason_purge_waiting", reason));
    }
    assertFindings("progress WARNING a, b " + reason);
  }

  @Test
  void deadMember_isReportedOnce_withItsHints() {
    nodes.get("c").ring.put("reachable", "no");
    silent.put("c", "refused");
    nodes.values().forEach(node -> node.info.put("members_reachable", "2"));
    nodes.get("a").hints.putAll(pairs("target=c count=3"));
    assertFindings("members FAILURE c is down", "hints WARNING a holds 3 hints for c");
  }

  @ParameterizedTest
  @CsvSource({
    "db-0 db-1 db-2 db-3 db-4 db-5, db-3 db-4 db-5, true, true",
    "db-0 db-1 db-2 db-3,           db-3,           true, false",
    "db-0 db-1 db-2 db-3,           db-1,           false, false",
    "db-1 db-2 db-3 db-4,           db-3 db-4,      false, false",
    "a b c d,                       b c d,          false, true"
  })
  void missingMembers_shareAFinding_whoseAdviceFitsTheirNamesAndNumber(
      String all, String missing, boolean mayBeScaledDown, boolean mayHoldAllCopies) {
    nodes.clear();
    List.of(all.split(" ", -1)).forEach(this::add);
    for (String name : missing.split(" ", -1)) {
      nodes.get(name).ring.put("reachable", "no");
      silent.put(name, "unknown host");
    }

    List<Finding> findings = ClusterChecks.members(survey());

    assertEquals(1, findings.size(), findings.toString());
    Finding found = findings.get(0);
    assertTrue(found.problem().startsWith(missing.replace(" ", ", ") + " "), found.problem());
    assertTrue(found.problem().contains(silent.size() + " of " + nodes.size() + " members"));
    assertEquals(mayBeScaledDown, found.advice().contains("replicas back to " + nodes.size()));
    assertEquals(mayHoldAllCopies, found.advice().contains("can lose them"));
  }

  @Test
  void membersWhoseSeedsHaveAllLeft_shareAFinding() {
    add("d").ring.putAll(pairs("status=leaving"));
    nodes.forEach((name, node) -> node.ring.put("rack", name));
    nodes.values().forEach(node -> node.settings.put("cluster.seeds", "d:1,e:1"));
    nodes.values().forEach(node -> node.info.put("seed_nodes", "d"));
    nodes.get("c").info.put("seed_nodes", "a,d");
    assertFindings("members WARNING no member stays at the seeds of a, b: d:1,e:1");

    nodes.get("c").ring.put("peer", "c:1");
    nodes.get("a").info.put("saved_seeds", "c:1,e:1");
    assertFindings("members WARNING no member stays at the seeds of b: d:1,e:1");
  }

  @Test
  void founderWithoutSeeds_isNamed() {
    nodes.get("a").settings.put("cluster.seeds", "");
    assertFindings("members WARNING a has no other member among its seeds");
  }

  @Test
  void clusterWithTheDefaultsOfAnEarlierRelease_isToldTheCure() {
    nodes
        .values()
        .forEach(node -> {
          node.info.put("defaults", "eventual");
          node.settings.put(
              "keyspaces.default", "n=3 r=2 w=2 conflicts=siblings default-ttl=0ms fsync=everysec");
        });

    Finding finding = Doctor.examineKeyspaces(survey()).getFirst();

    assertEquals(Finding.Severity.WARNING, finding.severity());
    String advice = finding.advice();
    assertTrue(
        advice.endsWith("set default consistency transactional conflicts tokens fsync always"),
        advice);
  }

  @Test
  void memberThatDoesNotTellWhoItsSeedsAre_givesNoFinding() {
    nodes.get("b").settings.put("cluster.seeds", "gone:1");
    assertFindings();
  }

  @Test
  void backup_isAsOldAsTheBestInformedNodeSays() {
    nodes.get("a").info.putAll(pairs("backup_age_seconds=-1 uptime_in_seconds=999999"));
    nodes.get("b").info.put("backup_age_seconds", "999999");
    nodes.get("c").info.put("backup_age_seconds", "108000");
    assertFindings();
  }

  @Test
  void backupLimits_areThoseOfTheAlerts() throws IOException {
    String rules = Files.readString(Path.of("monitoring/alerts.yml")).replaceAll("\\s+", " ");
    for (String rule :
        List.of(
            "(cartwheel_backup_age_seconds >= 0) > " + BackupCheck.MAX_AGE.toHours() + " * 3600 ",
            "(cartwheel_backup_age_seconds) < 0 for: " + BackupCheck.MAX_WITHOUT.toDays() + "d ")) {
      assertTrue(rules.contains(rule), rule);
    }
  }

  @Test
  void memberThatOnlyTheDoctorCannotReach_isAWarning() {
    silent.put("c", "refused");
    assertFindings("members WARNING c is up, but could not be checked (refused)");
  }

  @Test
  void waitingNode_doesNotCountAsACopy() {
    nodes.get("c").ring.put("status", "waiting");
    assertFindings("members WARNING c waits to join", "members WARNING keys should have 3 copies");
  }

  @ParameterizedTest
  @CsvSource({
    "x y z, ''",
    "x y z x y z, ''",
    "w x y z, ''",
    "x x y, racks WARNING 3 copies of each key share",
    "x y z x, racks WARNING the racks have uneven weights",
    "- - - -, racks WARNING no node has a rack"
  })
  void racks(String racks, String expected) {
    char name = 'a';
    for (String rack : racks.split(" ", -1)) {
      add(String.valueOf(name++)).ring.put("rack", rack.replace("-", ""));
    }
    assertFindings(expected.isEmpty() ? new String[0] : new String[] {expected});
  }

  private Node add(String name) {
    Node node = new Node();
    node.ring.put("name", name);
    node.info.put("node_name", name);
    node.settings.put("keyspaces.default", "n=3 r=2 w=2");
    node.settings.put("cluster.seeds", "a:1,b:1,c:1");
    nodes.put(name, node);
    return node;
  }

  private Survey survey() {
    List<Fields> ring = new ArrayList<>();
    List<NodeReport> reports = new ArrayList<>();
    nodes.forEach((name, node) -> {
      ring.add(new Fields(node.ring));
      if (!silent.containsKey(name)) {
        List<Fields> hints = node.hints.isEmpty() ? List.of() : List.of(new Fields(node.hints));
        reports.add(
            new NodeReport(new Fields(node.info), new Fields(node.settings), hints, List.of()));
      }
    });
    return new Survey(ring, reports, silent, GatewaySurvey.NONE);
  }

  private void assertFindings(String... beginnings) {
    List<String> found = new ArrayList<>();
    Doctor.examine(survey(), Set.of("reap.floor"))
        .forEach((check, findings) ->
            findings.forEach(one -> found.add(check + " " + one.severity() + " " + one.problem())));

    assertEquals(beginnings.length, found.size(), found.toString());
    for (int i = 0; i < beginnings.length; i++) {
      assertTrue(found.get(i).startsWith(beginnings[i]), found.get(i));
    }
  }

  private static Map<String, String> pairs(String line) {
    return Replies.pairs(line).get(0);
  }
}
