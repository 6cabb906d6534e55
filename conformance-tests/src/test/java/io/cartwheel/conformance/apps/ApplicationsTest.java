package io.cartwheel.conformance.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.cartwheel.conformance.kit.RawClient;
import io.cartwheel.conformance.kit.TestCluster;
import io.cartwheel.conformance.kit.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Job queues, caches and rate limiters that were written for a standalone Redis, with their default
 * settings and without hash tags. Each script checks its own results. {@code
 * -Dcartwheel.apps=REGEX} selects scripts by their paths.
 */
@Tag("long")
@Tag("apps")
class ApplicationsTest {
  private static final List<String> SCRIPTS =
      List.of(
          "node/bull.js",
          "node/bullmq.js",
          "php/laravel-cache.php",
          "php/laravel-queue.php",
          "python/app_celery.py",
          "python/app_django_redis.py",
          "python/app_flask_limiter.py",
          "python/app_huey.py",
          "python/app_redis_py.py",
          "python/app_rq.py",
          "ruby/rails-cache.rb",
          "ruby/sidekiq.rb");

  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> onThreeNodes_runUnchanged() {
    return scenarios(TestCluster.start(3));
  }

  /** No node owns every key. */
  @TestFactory
  Stream<DynamicTest> onFiveNodes_runUnchanged() {
    return scenarios(TestCluster.start(5));
  }

  @TestFactory
  Stream<DynamicTest> onEventualKeys_runUnchanged() {
    return scenarios(TestCluster.start(3, TestCluster.EVENTUAL));
  }

  @TestFactory
  Stream<DynamicTest> throughAGateway_runUnchanged() {
    TestCluster cluster = TestCluster.start(3);
    return scenarios(cluster, cluster.add().startAsGateway());
  }

  private Stream<DynamicTest> scenarios(TestCluster cluster) {
    return scenarios(cluster, cluster.node(0));
  }

  private Stream<DynamicTest> scenarios(TestCluster cluster, TestNode node) {
    String selected = ".*(" + System.getProperty("cartwheel.apps", "") + ").*";
    return SCRIPTS.stream()
        .filter(script -> script.matches(selected))
        .map(script -> dynamicTest(script, () -> run(script, node)))
        .onClose(cluster::close);
  }

  private void run(String script, TestNode node) throws Exception {
    try (RawClient client = new RawClient(node.port())) {
      assertEquals("+OK", client.ask("FLUSHALL"));
      assertEquals("+OK", client.ask("SCRIPT", "FLUSH"));
    }
    Path own = Files.createDirectories(directory.resolve(script));
    try (Application application = new Application(script, node.port(), Map.of(), own)) {
      application.awaitSuccess();
      assertTrue(application.output().contains("SCENARIO OK"), application.output());
    }
  }
}
