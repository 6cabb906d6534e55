package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.codahale.metrics.Histogram;
import io.cartwheel.cluster.metric.Metric;
import io.cartwheel.cluster.metric.Metric.Type;
import io.cartwheel.resp.metrics.MetricTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class MetricTableTest {
  @Test
  @Timeout(30)
  void everyMetricOfANode_isDescribedOnce_andNothingElseIs(@TempDir Path directory)
      throws IOException, InterruptedException {
    Map<String, com.codahale.metrics.Metric> registered;
    try (OneNode node = new OneNode(directory);
        OneNode.Connection client = node.connect()) {
      client.line("GET");
      registered = node.server.metrics().getMetrics();
      while (!registered.containsKey("eviction.c.misses")) {
        // Refused until the new cluster has activated its version.
        client.line("RING KEYSPACE SET c MAX-SIZE 1mb");
        Thread.sleep(10);
      }
    }
    List<String> wrong = new ArrayList<>();
    registered.forEach((name, metric) -> {
      Type type = metric instanceof Histogram ? Type.HISTOGRAM : null;
      List<Metric> described =
          MetricTable.ALL.stream().filter(one -> describes(one, name)).toList();
      if (described.size() != 1 || (type == null) == (described.get(0).type() == Type.HISTOGRAM)) {
        wrong.add(name + " is described by " + described);
      }
    });
    for (Metric described : MetricTable.ALL) {
      if (registered.keySet().stream().noneMatch(name -> describes(described, name))) {
        wrong.add(described.name() + " is not registered");
      }
    }
    assertEquals(List.of(), wrong);
  }

  private static boolean describes(Metric metric, String name) {
    return name.matches(metric.name().replace(".", "\\.").replaceAll("<\\w+>", "[^.]+"));
  }
}
