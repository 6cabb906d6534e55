package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.LocalCluster;
import io.cartwheel.conformance.packaging.Job;
import io.cartwheel.conformance.packaging.Network;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes a cluster with the configuration that {@code cartwheel init} writes.
 */
@Tag("long")
@Tag("console")
class InitScrapeTest {
  private static final String LAUNCHER =
      LocalCluster.CHECKOUT.resolve("deploy/bin/cartwheel").toString();
  private static final String PROMETHEUS = "127.0.0.1:9090";

  private final Deque<AutoCloseable> running = new ArrayDeque<>();
  private Network network;

  @TempDir Path out;

  @BeforeEach
  void makeNetwork() throws Exception {
    assumeTrue(Job.run("id", "-u").equals("0"), "needs root for a network namespace");
    network = new Network();
    running.push(network);
    run("ip", "address", "add", "10.9.0.254/24", "dev", "lo");
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable one : running) {
      one.close();
    }
  }

  @Test
  void members_aNamedGateway_andAnyGateway_areScrapedOverHttps() throws Exception {
    run(LAUNCHER, "init", "--members=10.9.0.1,10.9.0.2,10.9.0.3", "--out=" + out);
    run(LAUNCHER, "init", "--add", "--gateways=10.9.0.50:6400", "--out=" + out);
    edit("any-gateway/gateway.conf", "# http.", "http.");
    edit("prometheus.yml", "targets: []", "targets: [\"10.9.0.51:8379\"]");

    startMembers("10.9.0.");
    startNode("gateway", "10.9.0.50/gateway.conf");
    startNode("gateway", "any-gateway/gateway.conf");

    awaitScrapesOf(5);
  }

  @Test
  void clusterOnOneMachine_isScrapedWithItsGateway() throws Exception {
    run(LAUNCHER, "init", "--members=127.0.0.1,127.0.0.2,127.0.0.3", "--out=" + out);

    startMembers("127.0.0.");
    startNode("gateway", "any-gateway/gateway.conf");

    awaitScrapesOf(4);
  }

  private void awaitScrapesOf(int nodes) throws Exception {
    Path config = out.resolve("prometheus.yml");
    run("promtool", "check", "config", config.toString());
    edit("prometheus.yml", "scrape_configs:", "global: {scrape_interval: 5s}\nscrape_configs:");
    start(
        "prometheus",
        "--config.file=" + config,
        "--storage.tsdb.path=" + out.resolve("tsdb"),
        "--web.listen-address=" + PROMETHEUS);
    List<String> query =
        List.of("promtool", "query", "instant", "http://" + PROMETHEUS, "up{job='cartwheel'} == 1");
    Await.quietly(
        nodes + " nodes are up",
        180_000,
        () -> {
          // Each try starts a process, which would starve the nodes that it waits for.
          Thread.sleep(1_000);
          try (Job job = new Job(network.enter(query))) {
            if (job.exitCode() != 0 || job.output().split("instance=", -1).length != nodes + 1) {
              throw new IOException(job.output());
            }
            return true;
          }
        });
  }

  private void startMembers(String prefix) throws IOException {
    for (int i = 1; i <= 3; i++) {
      startNode("server", prefix + i + "/cartwheel.conf");
    }
  }

  private void startNode(String role, String file) throws IOException {
    Path settings = out.resolve(file);
    start(
        "env",
        "CARTWHEEL_JAVA_OPTS=-Xmx512m -XX:TieredStopAtLevel=1",
        LAUNCHER,
        role,
        "--config=" + settings,
        "-Dnode.data-dir=" + settings.resolveSibling("data"));
  }

  private void start(String... command) throws IOException {
    running.push(new Job(network.enter(List.of(command))));
  }

  private void run(String... command) throws Exception {
    Job.run(network.enter(List.of(command)).toArray(String[]::new));
  }

  private void edit(String file, String text, String replacement) throws IOException {
    Path path = out.resolve(file);
    Files.writeString(path, Files.readString(path).replace(text, replacement));
  }
}
