package io.cartwheel.conformance.apps;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A job queue's producer and worker run while every node in turn is killed and restarted. They find
 * a live node through the Sentinel ports. Jobs record in a file that they have run.
 */
@Tag("long")
@Tag("apps")
class JobQueueFailoverTest {
  private static final int JOBS = 2_000;
  private static final int NODES = 3;

  /** Celery looks for jobs whose visibility timeout has passed only every 100 seconds. */
  private static final long PROGRESS_MILLIS = 240_000;

  @TempDir Path directory;

  @Test
  void bullMq_losesNoJob() throws Exception {
    workThroughKills("node/bullmq-failover.js", 0);
  }

  /** Its worker has one BRPOP in flight, whose reply a kill can lose, as with Redis. */
  @Test
  void celery_losesOnlyThePopsInFlight() throws Exception {
    workThroughKills("python/celery_failover.py", 1);
  }

  private void workThroughKills(String script, int lossesPerKill) throws Exception {
    try (TestCluster cluster = TestCluster.startWithSentinels(NODES)) {
      String ports = cluster.nodes().stream().map(n -> "" + n.sentinelPort()).collect(joining(","));
      try (Application application =
          new Application(
              script, cluster.node(0).port(), Map.of("SENTINEL_PORTS", ports), directory)) {
        int share = JOBS / NODES;
        for (int i = 0; i < NODES; i++) {
          application.send(Integer.toString(JOBS * (i + 1) / NODES));
          awaitWorked(i * share + share / 4, application);
          cluster.node(i).kill();
          awaitWorked(i * share + share / 2, application);
          cluster.node(i).start().awaitServing();
        }
        awaitWorked(JOBS - NODES * lossesPerKill, application);
        application.awaitSuccess();
        List<String> runs = runs();
        System.out.println(new HashSet<>(runs).size() + " jobs ran " + runs.size() + " times");
      }
    }
  }

  private void awaitWorked(int jobs, Application application) throws IOException {
    try {
      Await.until(jobs + " jobs", PROGRESS_MILLIS, () -> new HashSet<>(runs()).size() >= jobs);
    } catch (AssertionError late) {
      fail(new HashSet<>(runs()).size() + " jobs have run\n" + application.output(), late);
    }
  }

  private List<String> runs() throws IOException {
    Path worked = directory.resolve("worked.txt");
    return Files.exists(worked) ? Files.readAllLines(worked) : List.of();
  }
}
