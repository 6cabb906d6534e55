package io.cartwheel.conformance.bench;

import io.cartwheel.conformance.bench.RedisBenchmark.Work;
import io.cartwheel.conformance.bench.load.Capacity;
import io.cartwheel.conformance.bench.load.Workload;
import io.cartwheel.conformance.bench.report.Figure;
import io.cartwheel.conformance.bench.report.Report;
import io.cartwheel.conformance.bench.report.Table;
import io.cartwheel.conformance.bench.server.Deployment;
import io.cartwheel.conformance.bench.server.Launcher;
import io.cartwheel.conformance.bench.server.Sandbox;
import io.cartwheel.conformance.bench.server.Servers;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reading and writing one path in documents of 1 KB, on one node and on Kvrocks. */
record JsonCosts(
    BenchOptions options, Sandbox sandbox, Launcher launcher, Consumer<String> progress)
    implements Experiment {
  /** The paths come last, which is the worst case for a server that scans the text. */
  private static final String DOCUMENT =
      IntStream.range(10, 26)
          .mapToObj(i ->
              "{\"sku\":\"item-%d\",\"count\":%d,\"price\":%d.5,\"tags\":[\"a\",\"bc\"]}"
                  .formatted(i, i, i))
          .collect(
              Collectors.joining(
                  ",",
                  "{\"items\":[",
                  "],\"user\":{\"name\":\"Ada\",\"city\":\"London\",\"visits\":0}}"));

  private static final List<String> COMMANDS =
      List.of(
          "JSON.SET key:__rand_int__ $.user.visits 1__rand_int__",
          "JSON.GET key:__rand_int__ $.user.city");

  @Override
  public List<String> run(Report report) throws IOException {
    report.section("JSON");
    report.text(
        "One path in each of "
            + Figure.whole(options.keys())
            + " documents of "
            + DOCUMENT.length()
            + " bytes."
            + (Launcher.hasKvrocks() ? "" : " Kvrocks is left out, because it is not installed."));
    Deployment node = new Deployment(1, "everysec");
    Map<Deployment, Servers> started = new LinkedHashMap<>();
    try {
      for (Deployment deployment :
          Launcher.hasKvrocks() ? List.of(Deployment.KVROCKS, node) : List.of(node)) {
        Servers servers = launcher.start(deployment);
        started.put(deployment, servers);
        int[] next = {0};
        Capacity.fill(
            servers.ports(),
            (connection, number, out) ->
                out.command("JSON.SET", Workload.key(next[0]++), "$", DOCUMENT),
            options.keys());
      }
      for (String command : COMMANDS) {
        for (int pipeline : List.of(1, 16)) {
          report.table(measure(new Work(command, 1, options.keys(), pipeline), started));
        }
      }
    } finally {
      started.values().forEach(Servers::close);
    }
    return List.of();
  }

  private Table measure(Work work, Map<Deployment, Servers> started) throws IOException {
    Turns turns =
        new Turns(work.command().split(" ", 2)[0] + ", P" + work.pipeline(), options, progress);
    for (Map.Entry<Deployment, Servers> one : started.entrySet()) {
      RedisBenchmark client = new RedisBenchmark(sandbox, one.getValue());
      turns.add(
          one.getKey().name(),
          one.getValue(),
          options.firstWarmUpMillis(one.getKey()),
          millis -> client.run(work, millis));
    }
    return turns.measure();
  }
}
