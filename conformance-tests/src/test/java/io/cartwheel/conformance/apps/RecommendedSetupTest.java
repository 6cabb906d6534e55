package io.cartwheel.conformance.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.cluster.kit.Tier;
import io.cartwheel.conformance.apps.InitCluster.Node;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.packaging.Job;
import io.cartwheel.conformance.packaging.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * BullMQ, Celery, sessions, a cache, a rate limiter, a lock and subscribers run together at two
 * gateways of a cluster from {@code cartwheel init}, while one member at a time fails. No
 * application may see an error, no worker may exit, and no job or message may be lost or doubled.
 * Each fault lasts until every application has made progress under it.
 */
@Tag("long")
@Tag("apps")
@Timeout(3_600)
class RecommendedSetupTest {
  /** Lets a process run for a fifth of the time. */
  private static final String THROTTLE =
      "while kill -STOP $0; do sleep 0.2; kill -CONT $0; sleep 0.05; done";

  @TempDir Path directory;

  private final List<Application> applications = new ArrayList<>();
  private int stepsPerPhase;
  private int phases;

  @AfterEach
  void stopApplications() throws IOException {
    for (Application application : applications) {
      application.close();
    }
  }

  /** The timeouts are longer, so that a stall of the test's machine is no second failure. */
  @Test
  @Tag("safety")
  void freezeAndKill_goUnnoticed() throws Exception {
    try (InitCluster cluster =
        new InitCluster(
            directory.resolve("cluster"),
            null,
            "-Drequest-timeout=15s",
            "-Dattempt-timeout=3s",
            "-Dheartbeat.timeout=4s")) {
      start(cluster, 1_000, 15);
      freeze(cluster, cluster.members.get(0));
      cluster.end(cluster.members.get(1), "KILL");
      awaitProgress("a member is dead");
      finish(cluster);
    }
  }

  @Test
  void everyFaultAndARollingRestart_goUnnoticed_withDefaultTimeouts() throws Exception {
    assumeTrue(Job.run("id", "-u").equals("0"), "needs root for network namespaces");
    try (Network hub = new Network();
        InitCluster cluster = new InitCluster(directory.resolve("cluster"), hub)) {
      start(cluster, 100_000, Tier.size(15, 40));
      List<Node> members = cluster.members;
      for (int round = 0; round < Tier.size(1, 6); round++) {
        int first = Math.floorMod(Tier.firstSeed(0) + round, 3);
        restart(cluster, members.get(first), "KILL");
        freeze(cluster, members.get((first + 1) % 3));
        cutOff(cluster, members.get((first + 2) % 3), hub);
        slowDown(cluster, members.get(first));
      }
      for (Node member : members) {
        restart(cluster, member, "TERM");
      }
      awaitProgress("all members have restarted");
      finish(cluster);
    }
  }

  private void start(InitCluster cluster, int otherKeys, int steps) throws Exception {
    stepsPerPhase = steps;
    cluster.start();
    Node first = cluster.gateways.get(0);
    Map<String, String> variables =
        Map.of(
            "GATEWAY_URLS",
            cluster.url(first) + "," + cluster.url(cluster.gateways.get(1)),
            "OTHER_KEYS",
            Integer.toString(otherKeys));
    for (String script : List.of("node/web-shop.js", "python/celery_steady.py")) {
      Path own = Files.createTempDirectory(directory, "application");
      applications.add(new Application(script, first.port(), variables, own, first::enter));
    }
    awaitProgress("all is well");
    cluster.awaitWhole();
  }

  private void restart(InitCluster cluster, Node member, String signal) throws Exception {
    cluster.end(member, signal);
    awaitProgress("a member is down after SIG" + signal);
    cluster.startMember(member);
    cluster.awaitWhole();
  }

  private void freeze(InitCluster cluster, Node member) throws Exception {
    cluster.signal(member, "STOP");
    awaitProgress("a member is frozen");
    cluster.signal(member, "CONT");
    cluster.awaitWhole();
  }

  private void cutOff(InitCluster cluster, Node member, Network hub) throws Exception {
    hub.setAttached(member.network(), false);
    awaitProgress("a member is cut off");
    cluster.awaitReply(member, "(?s).*members_reachable:1.*", "INFO", "ring");
    hub.setAttached(member.network(), true);
    cluster.awaitWhole();
  }

  private void slowDown(InitCluster cluster, Node member) throws Exception {
    try (Job throttle = new Job(List.of("bash", "-c", THROTTLE, "" + cluster.pid(member)))) {
      awaitProgress("a member is slow");
      assertEquals("", throttle.output());
    }
    cluster.signal(member, "CONT");
    cluster.awaitWhole();
  }

  private void awaitProgress(String situation) throws IOException {
    phases++;
    for (Application application : applications) {
      assertTrue(application.isAlive(), "ended before " + situation + "\n" + application.output());
      application.send(Integer.toString(stepsPerPhase));
    }
    Await.until("progress while " + situation, 600_000, () -> haveProgressed(situation));
  }

  private boolean haveProgressed(String situation) throws IOException {
    boolean haveAll = true;
    for (Application application : applications) {
      assertTrue(application.isAlive(), "ended while " + situation + "\n" + application.output());
      haveAll &= application.output().lines().filter("progress"::equals).count() == phases;
    }
    return haveAll;
  }

  private void finish(InitCluster cluster) throws Exception {
    for (Application application : applications) {
      application.awaitSuccess();
      System.out.print(application.output().replace("progress\n", ""));
    }
    // A library could have hidden an error by a retry. NOSCRIPT is how libraries load scripts.
    for (Node gateway : cluster.gateways) {
      String errors = cluster.ask(gateway, "INFO", "errorstats");
      assertEquals("# Errorstats", errors.replaceFirst("errorstat_NOSCRIPT.*", "").strip());
    }
  }
}
