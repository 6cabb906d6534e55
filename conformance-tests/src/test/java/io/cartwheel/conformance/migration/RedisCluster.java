package io.cartwheel.conformance.migration;

import static io.cartwheel.conformance.migration.MigrationKit.ask;

import io.cartwheel.conformance.kit.Await;
import io.cartwheel.conformance.kit.RealRedis;
import io.cartwheel.conformance.kit.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A Redis Cluster. The first three servers are masters, with no slots at first. */
final class RedisCluster implements AutoCloseable {
  /** A hash tag of each master, in the slots 3300, 7365 and 15495. */
  static final List<String> TAGS = List.of("{b}", "{c}", "{a}");

  private final List<RealRedis> servers = new ArrayList<>();

  RedisCluster(int size, Path directory, String... options) throws IOException {
    this(MigrationKit.DEBIAN, size, directory, options);
  }

  RedisCluster(String version, int size, Path directory, String... options) throws IOException {
    List<Integer> busPorts = TestCluster.freePorts(size);
    for (int i = 0; i < size; i++) {
      List<String> words = new ArrayList<>(List.of(options));
      words.addAll(List.of("--cluster-enabled", "yes", "--cluster-port", "" + busPorts.get(i)));
      words.addAll(List.of("--cluster-require-full-coverage", "no"));
      servers.add(
          MigrationKit.redis(
              version, directory.resolve("server" + i), words.toArray(String[]::new)));
      ask(
          server(i).port(),
          "CLUSTER SET-CONFIG-EPOCH " + (i + 1),
          "CLUSTER MEET 127.0.0.1 " + server(0).port() + " " + busPorts.get(0));
    }
  }

  /** Gives the masters all slots, but for slot 0 unless {@code coversAll}. */
  RedisCluster assignSlots(boolean coversAll) throws IOException {
    for (int i = 0; i < TAGS.size(); i++) {
      int first = i == 0 && coversAll ? 0 : 1 + i * 5461;
      ask(server(i).port(), "CLUSTER ADDSLOTSRANGE " + first + " " + (i + 1) * 5461);
    }
    awaitSlots(coversAll ? 16_384 : 16_383);
    return this;
  }

  void awaitSlots(int slots) {
    for (RealRedis server : servers) {
      Await.quietly(
          slots + " slots",
          MigrationKit.WAIT_MILLIS,
          () ->
              ask(server.port(), "CLUSTER INFO")
                  .contains("state:ok cluster_slots_assigned:" + slots));
    }
  }

  RealRedis server(int index) {
    return servers.get(index);
  }

  String idOf(int index) throws IOException {
    return ask(server(index).port(), "CLUSTER MYID").split(" ", 2)[1];
  }

  @Override
  public void close() {
    servers.forEach(RealRedis::close);
  }
}
