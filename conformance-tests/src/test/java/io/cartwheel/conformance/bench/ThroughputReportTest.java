package io.cartwheel.conformance.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.server.Deployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThroughputReportTest {
  private static final Work SET = new Work("SET", 100, 1000, 1);
  private static final Work GET = new Work("GET", 100, 1000, 1);

  private final Map<Deployment, Findings> findings = new LinkedHashMap<>();

  private Findings add(Deployment deployment, double setsPerSecond, double redisPerSecond) {
    Findings found = new Findings(1, 10 << 20);
    found.of(SET).add(setsPerSecond, 7, redisPerSecond);
    findings.put(deployment, found);
    return found;
  }

  @Test
  void clusters_areComparedWithTheRedisThatSyncsAsOftenInTheSameRound() {
    add(Deployment.REDIS, 1000, 1000);
    add(Deployment.redisWithLog("always"), 400, 1000);
    add(new Deployment(1, "always"), 100, 1000).of(SET).addAlike(200);
    add(new Deployment(1, "no"), 900, 1000);
    assertEquals(
        """
        |                      | SET P1 | GET P1 |
        |----------------------|-------:|-------:|
        | 1 node, fsync always |   0.50 |      - |
        """,
        new ThroughputReport(findings).ratiosOfAlike(List.of(SET, GET)).toString());
  }

  @Test
  @Tag("long") // The plot needs fonts, which only this group installs.
  @Tag("bench")
  void page_hasRatesRatiosAndPlot(@TempDir Path directory) throws IOException {
    add(Deployment.REDIS, 1000, 1000);
    add(new Deployment(3, "everysec"), 123, 1000).onLoadEnded(20 << 20);
    Report report = new Report(directory, "test");
    ThroughputReport throughput = new ThroughputReport(findings);
    throughput.write(report, "throughput", 100, List.of(SET, GET));
    report.table(throughput.memory());
    String page = report.page();
    assertTrue(page.contains("| 3 nodes, fsync everysec      |    123 |      - |"), page);
    assertTrue(page.contains("| 3 nodes, fsync everysec      |   0.12 |      - |"), page);
    assertTrue(
        page.contains("| 3 nodes, fsync everysec      |         1 |              10 |"), page);
    assertTrue(page.contains("](throughput-100.png)"), page);
    assertTrue(Files.size(directory.resolve("throughput-100.png")) > 0);
  }
}
