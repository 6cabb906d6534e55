package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.state.Condition;
import io.cartwheel.server.backup.BackupJob;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.doctor.Doctor;
import io.cartwheel.server.doctor.Survey;
import io.cartwheel.server.migration.live.LiveCopy;
import io.cartwheel.server.migration.live.Shard;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.RdbFileSink;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** All readers of a node's state agree on a site that is filled, serves, and is removed. */
@Tag("slow")
class SiteStateTest extends BackupFixture {
  private static final int SITE_PORT_OFFSET = 11_000;
  private static final int SENTINEL_PORT_OFFSET = 3_000;

  private record Site(String name, OneNode node, RedisConnection client) {
    String seed() {
      return "127.0.0.1:" + (node.port() + SITE_PORT_OFFSET);
    }

    String get(String path) throws IOException {
      return HttpCall.get(node.httpPort(), path).body();
    }
  }

  private Site start(String name) throws IOException {
    return start(name, OneNode.freePort(), "memory");
  }

  private Site start(String name, int port, String engine) throws IOException {
    OneNode node = launch(name, port, engine);
    return new Site(name, node, connect(node));
  }

  private OneNode launch(String name, int port, String engine) throws IOException {
    return new OneNode(
        temporary.resolve(name),
        Map.of(
            "resp.port",
            "" + port,
            "site.port",
            "" + (port + SITE_PORT_OFFSET),
            "sentinel.port",
            "" + (port + SENTINEL_PORT_OFFSET),
            "storage.engine",
            engine,
            "site.name",
            name,
            "node.loops",
            "1",
            "cluster.partitions",
            "4",
            "keyspaces.default.consistency",
            "eventual",
            "keyspaces.default.conflicts",
            "newest"));
  }

  private static void link(Site old, Site added) throws IOException {
    String id = Replies.infoFields(ask(added.client, "INFO ring")).get("cluster_id");
    old.client.call("RING", "SITE", "ADD", added.name, id, added.seed());
    added.client.call("RING", "SITE", "JOIN", old.seed());
  }

  private static void await(String part, Callable<String> text) throws Exception {
    Retries retries = new Retries();
    for (String seen = text.call(); !seen.contains(part); seen = text.call()) {
      retries.awaitRetry(new IOException("no '" + part + "' in " + seen));
    }
  }

  private static void assertNotReady(Site site, Condition condition) throws Exception {
    await("reason_" + condition.code(), () -> ask(site.client, "INFO ring"));
    Map<String, String> info = Replies.infoFields(ask(site.client, "INFO"));
    String reason = info.get("reason_" + condition.code());
    assertEquals(reason, info.get("state"));
    assertEquals("unavailable", info.get("health"));
    assertEquals(condition == Condition.SITE_FILLING ? "1" : "0", info.get("loading"));
    assertEquals(503, HttpCall.get(site.node.httpPort(), "/health/ready").status());
    assertEquals("ok\n", site.get("/health/live"));
    assertTrue(site.get("/metrics").contains("\ncartwheel_ready 0.0\n"));
    await("This node cannot serve all requests: " + reason, () -> site.get("/api/cluster"));
    await("null", () -> master(site));
    Survey survey =
        Survey.take(
            new Address("127.0.0.1", site.node.port()),
            address -> NodeClient.connect(site.client.url()));
    assertTrue(Doctor.examine(survey, Set.of()).get("sites").get(0).problem().endsWith(reason));
  }

  private static String master(Site site) throws IOException {
    try (RedisConnection sentinel =
        RedisConnection.open(
            site.client.url().at("127.0.0.1", site.node.port() + SENTINEL_PORT_OFFSET))) {
      return ask(sentinel, "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
    }
  }

  private Path export(Site site) throws IOException {
    Path file = temporary.resolve("dump.rdb");
    Report report = new Report(problem -> {}, warning -> {});
    Shard.Options reading = new Shard.Options(Selection.ALL, 1 << 20, false, 0);
    new LiveCopy(
            new LiveCopy.Options(site.client.url(), reading, OnConflict.REPLACE, false, false),
            report,
            () -> true)
        .run(() -> new RdbFileSink(file, report));
    return file;
  }

  @Test
  void fillingOrRemovedSite_isNotReady_andOnlyTheFillingOneRefusesCopies() throws Exception {
    Site east = start("east");
    Site north = start("north");
    Site west = start("west");
    run(east.client, "SET greeting hello", "RING KEYSPACE SET queue: CONFLICTS newest");
    link(east, north);
    await(
        "north state=active",
        () -> ask(east.client, "RING SITE STATUS").replaceAll(" id=\\w+", ""));
    run(east.client, "RING SITE HOME queue: east");
    // A new site waits for the data of all others.
    north.node.close();
    link(east, west);

    assertNotReady(west, Condition.SITE_FILLING);
    try (Repository repository = open(Store.Use.ADD)) {
      assertFails(
          "the data is incomplete",
          () -> new BackupJob(repository, west.client.url(), listener).run(Duration.ZERO));
    }
    assertFails("the data is incomplete", () -> export(west));
    assertFalse(Files.exists(temporary.resolve("dump.rdb")));
    assertFails("the data is incomplete", () -> run(west.client, "REPLCONF RDB-ONLY 1", "SYNC"));
    assertFails("the data is incomplete", () -> run(west.client, "SAVE"));
    assertFails("the data is incomplete", () -> run(west.client, "BGSAVE"));

    run(east.client, "RING SITE REMOVE north FORCE");
    await("health:ok", () -> ask(west.client, "INFO ring"));
    await("" + west.node.port(), () -> master(west));
    await(
        "{'name':'west','state':'active','homes':[{'database':null,'prefix':'queue:','site':'east',",
        () -> west.get("/api/cluster").replace('"', '\''));

    run(east.client, "RING SITE REMOVE west");
    assertNotReady(west, Condition.SITE_REMOVED);
    assertTrue(Files.readString(export(west), ISO_8859_1).contains("greeting"));
    create(west.client);
    RedisConnection restored = node();
    restore(restored, RestoreOptions.Mode.EMPTY);
    assertEquals("hello", ask(restored, "GET greeting"));
  }

  @Test
  void siteRemovedWhileItWasDown_isNotReadyOnceItIsRefused() throws Exception {
    Site east = start("east");
    Site west = start("west", OneNode.freePort(), "memory-log");
    link(east, west);
    await(
        "west state=active", () -> ask(east.client, "RING SITE STATUS").replaceAll(" id=\\w+", ""));
    west.node.close();
    run(east.client, "RING SITE REMOVE west FORCE");

    OneNode again = launch("west", west.node.port(), "memory-log");
    assertNotReady(new Site("west", again, connectAtOnce(again)), Condition.SITE_REMOVED);
  }
}
