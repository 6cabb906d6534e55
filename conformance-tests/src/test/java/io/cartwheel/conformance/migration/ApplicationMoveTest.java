package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.WAIT_MILLIS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.apps.Application;
import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.KeyspaceAdmin;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestNode;
import io.cartwheel.conformance.manual.ManualPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves a running BullMQ application from Redis and back, by typing the steps of the manual. */
@Tag("long")
@Tag("migration")
class ApplicationMoveTest extends MigrationFixture {
  private static final String SCRIPT = "node/bullmq-move.js";

  @Test
  void bullMq_runsEveryJobOnce_acrossTheMove() throws Exception {
    ManualPage page = ManualPage.read("docs/operating/migration.md");
    String section = page.text().split("### Move an application", 2)[1].split("\n##", 2)[0];
    Iterator<String> steps = new ManualPage(page.name(), section).codeLines("sh").iterator();
    try (RealRedis source = MigrationKit.redis(MigrationKit.DEBIAN, directory)) {
      try (Application before = new Application(SCRIPT, source.port(), Map.of(), directory)) {
        awaitMoreJobs();
        type(steps.next(), source);
        type(steps.next(), source);
        String status = steps.next();
        Await.until("following", WAIT_MILLIS, () -> type(status, source).contains("following"));
        awaitMoreJobs();
        before.awaitSuccess();
      }
      type(steps.next(), source);
      type(steps.next(), source);
      assertFalse(steps.hasNext(), "the manual has a further step");
    }
    assertTrue(jobs("worked").size() < jobs("queued").size(), "no job was left to be moved");

    try (Application after =
        new Application(SCRIPT, cluster.node(1).port(), Map.of("DRAIN", "1"), directory)) {
      after.awaitSuccess();
    }

    assertEquals(jobs("queued"), jobs("worked"));
  }

  @Test
  void bullMq_losesNoJob_onTheWayThereAndBack_thoughTheExportsNodeDies() throws Exception {
    WayBack.letScansSpareANode(cluster);
    KeyspaceAdmin.set(cluster.nodes(), "bull:", "CONSISTENCY", "transactional");
    try (RealRedis redis = MigrationKit.redis(MigrationKit.DEBIAN, directory)) {
      try (Application before = new Application(SCRIPT, redis.port(), Map.of(), directory)) {
        cartwheel("import --detach " + MigrationKit.url(redis)).expect(0);
        new ImportControl(cluster.node(0)).awaitFollowing();
        awaitMoreJobs();
        before.awaitSuccess();
      }
      cartwheel("import stop --wait").expect(0);

      TestNode victim = cluster.node(2);
      try (WayBack export = new WayBack(victim, redis, directory);
          Application moved =
              new Application(
                  SCRIPT, cluster.node(1).port(), Map.of("FIRST", "1000000"), directory)) {
        export.awaitFollowing();
        awaitMoreJobs();
        victim.kill();
        awaitMoreJobs();
        moved.awaitSuccess();
        export.finish(cluster.node(0), redis);
      } finally {
        if (!victim.process().isAlive()) {
          victim.start().awaitServing();
        }
      }
      assertFalse(jobs("worked").containsAll(jobs("queued")), "no job was left to be moved back");

      try (Application back =
          new Application(SCRIPT, redis.port(), Map.of("DRAIN", "1"), directory)) {
        back.awaitSuccess();
      }
    }

    // BullMQ runs a job again if the node's death has cost its completion.
    assertEquals(jobs("queued"), jobs("worked").stream().distinct().toList());
  }

  /** Requires success, and returns what was printed. */
  private String type(String step, RealRedis source) throws IOException, InterruptedException {
    String command = step.replace("old-redis", "127.0.0.1").replace("6379", "" + source.port());
    if (command.startsWith("cartwheel ")) {
      return cartwheel(command.substring("cartwheel ".length())).expect(0).out();
    }
    String printed =
        new String(
            new ProcessBuilder(command.split(" ")).start().getInputStream().readAllBytes(), UTF_8);
    assertEquals("OK", printed.strip(), command);
    return printed;
  }

  private void awaitMoreJobs() throws IOException {
    int goal = jobs("worked").size() + 20;
    Await.until(goal + " jobs", WAIT_MILLIS, () -> jobs("worked").size() >= goal);
  }

  private List<String> jobs(String list) throws IOException {
    Path file = directory.resolve(list + ".txt");
    return Files.exists(file) ? Files.readAllLines(file).stream().sorted().toList() : List.of();
  }
}
