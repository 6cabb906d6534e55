package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.client.TargetSite;
import io.cartwheel.server.migration.file.FileImport;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.OnConflict;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.settings.FileSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two sites of one node each, in this process. */
@Timeout(120)
@Tag("slow")
class LinkedNodesTest extends BackupFixture {
  private static final int SITE_OFFSET = 11_000;

  private OneNode start(String name, int port, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("resp.port", "" + port);
    settings.put("site.port", "" + (port + SITE_OFFSET));
    settings.put("site.name", name);
    settings.put("node.name", name);
    settings.putIfAbsent("keyspaces.default.consistency", "eventual");
    return new OneNode(temporary.resolve(name), settings);
  }

  private static String seedOf(OneNode node) {
    return "127.0.0.1:" + (node.port() + SITE_OFFSET);
  }

  private static void await(RedisConnection node, String command, String part) throws Exception {
    while (!ask(node, command).contains(part)) {
      Thread.sleep(20);
    }
  }

  private static void link(
      OneNode first, RedisConnection east, OneNode second, RedisConnection west) throws Exception {
    String id = ask(west, "RING SITE STATUS").replaceFirst("(?s).*? id=(\\w+).*", "$1");
    run(east, "RING SITE ADD west " + id + " " + seedOf(second));
    run(west, "RING SITE JOIN " + seedOf(first));
    await(west, "RING SITE STATUS", "state=active local");
    await(east, "RING SITE STATUS", "state=active nodes");
  }

  @Test
  void eventualPrefixOfInit_isReplicated_andCanHaveAHomeOfItsOwn() throws Exception {
    Path out = temporary.resolve("init");
    CliRun.of("init --members 127.0.0.1,127.0.0.2,127.0.0.3 --eventual session:", "--out", out)
        .text();
    Map<String, String> keyspaces =
        FileSettings.read(out.resolve("127.0.0.1/cartwheel.conf"), warning -> fail(warning));
    keyspaces.keySet().removeIf(name -> !name.startsWith("keyspaces."));
    OneNode first = start("east", OneNode.freePort(), keyspaces);
    RedisConnection east = connect(first);
    OneNode second = start("west", OneNode.freePort(), keyspaces);
    RedisConnection west = connect(second);
    link(first, east, second, west);

    run(east, "SET session:1 ada");
    await(west, "GET session:1", "ada");
    assertTrue(ask(west, "SET session:2 bob").contains("READONLY"));

    await(east, "RING SITE HOME session: west", "OK");
    await(west, "SET session:2 bob", "OK");
    await(east, "GET session:2", "bob");
    run(east, "SET order:1 open");
    assertTrue(ask(west, "SET order:2 open").contains("READONLY"));
  }

  @Test
  void flushRestoreAndImport_besideAForeignHome_changeNothing() throws Exception {
    OneNode first = start("east", OneNode.freePort(), Map.of());
    RedisConnection east = connect(first);
    OneNode second = start("west", OneNode.freePort(), Map.of());
    RedisConnection west = connect(second);
    link(first, east, second, west);
    run(
        east,
        "RING KEYSPACE SET jobs: CONFLICTS newest",
        "RING SITE HOME jobs: east",
        "SET jobs:1 a",
        "SET user:1 old");
    create(east);
    run(east, "SET user:1 new", "RING SITE WAIT 1 0");
    await(west, "RING SITE STATUS", "home=east");

    String reason =
        "keys with the prefix 'jobs:' are read-only here: the home of this keyspace is site east";
    assertFails("READONLY nothing was deleted, because " + reason, () -> run(west, "FLUSHALL"));
    assertFails(reason, () -> restore(west, Mode.REPLACE));
    assertFails(reason, () -> run(west, "RING IMPORT START redis://127.0.0.1:" + first.port()));
    RedisConnection importer = connect(second);
    run(importer, "ACL SETUSER importer on >pw ~* +@read +@write", "AUTH importer pw");
    assertFails(reason, () -> checkImportOf("jobs:2", importer));
    assertEquals("new", ask(west, "GET user:1"));

    checkImportOf("user:2", west);
    restore(west, restoreOptions(Mode.REPLACE, bytes("user:"), only(), Set.of(), false));
    assertEquals("old", ask(west, "GET user:1"));
    run(west, "RING KEYSPACE SET jobs: FLUSH keep", "FLUSHALL");
    assertEquals("[jobs:1]", ask(west, "KEYS *"), "a key that is skipped need not be writable");
    run(west, "RING KEYSPACE DEL jobs:", "SET user:1 new");
    run(east, "DEL jobs:1", "RING SITE WAIT 1 0");
    run(west, "FLUSHALL");
    assertEquals("0", ask(west, "DBSIZE"));
    assertTrue(ask(west, "RING SITE HOME jobs: west FORCE").matches(".*; lag-seconds=\\d.*"));
  }

  @Test
  void forcedMoveOfAHome_namesTheKeyspacesThatStay() throws Exception {
    OneNode first = start("east", OneNode.freePort(), Map.of());
    RedisConnection east = connect(first);
    OneNode second = start("west", OneNode.freePort(), Map.of());
    RedisConnection west = connect(second);
    link(first, east, second, west);
    run(east, "RING KEYSPACE SET jobs: FLUSH keep", "RING SITE HOME jobs: east FORCE");
    run(west, "RING KEYSPACE SET jobs: FLUSH keep");
    await(west, "RING SITE STATUS", "home=east");

    String reply = ask(west, "RING SITE HOME default west FORCE");

    assertTrue(reply.contains("keep their homes: jobs: (at east); lag-seconds="), reply);
    assertFalse(ask(west, "RING SITE HOME jobs: west FORCE").contains("keep their homes"));
  }

  /** The file is a snapshot of two strings, without a checksum. */
  private void checkImportOf(String key, RedisConnection target) throws IOException {
    String snapshot =
        "REDIS0009\0\1k\1v\0" + (char) key.length() + key + "\1v\377" + "\0".repeat(8);
    Path file =
        Files.writeString(temporary.resolve("dump.rdb"), snapshot, StandardCharsets.ISO_8859_1);
    new FileImport(
            new FileImport.Options(
                file, Selection.ALL, OnConflict.REPLACE, TargetLimits.DEFAULTS, temporary),
            null,
            new Report(problem -> {}, notes::add))
        .requireWritable(TargetSite.readOnlyKeys(target));
  }

  @Test
  void resetAndLogout_madeDuringACut_surviveABackupAndRestore() throws Exception {
    Map<String, String> durable = Map.of("storage.engine", "rocksdb");
    OneNode first = start("east", OneNode.freePort(), durable);
    RedisConnection east = connect(first);
    OneNode second = start("west", OneNode.freePort(), durable);
    RedisConnection west = connect(second);
    link(first, east, second, west);
    run(east, "SET stock 5", "SET login ada EX 600", "RING SITE WAIT 1 0");

    second.close();
    run(east, "SET stock 100", "PEXPIRE login 1");
    await(east, "EXISTS login", "0");
    run(east, "EXPIRE login 0");
    first.close();
    west = connect(start("west", second.port(), durable));
    run(west, "INCR stock", "EXPIRE login 900");
    east = connect(start("east", first.port(), durable));
    run(west, "RING SITE WAIT 1 0");
    assertEquals("100", ask(east, "GET stock"));
    assertEquals("0", ask(east, "EXISTS login"));

    create(east);
    restore(east, Mode.REPLACE);
    assertEquals("100", ask(east, "GET stock"));
    assertEquals("1", ask(east, "DBSIZE"));
  }

  @Test
  void link_returnsByTheOperatorsSeeds_ifAnnouncedAddressesLeadNowhere() throws Exception {
    try (Socket unreachable = new Socket()) {
      unreachable.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      Map<String, String> behindNat =
          Map.of(
              "site.announce",
              "127.0.0.1:" + unreachable.getLocalPort(),
              "storage.engine",
              "rocksdb");
      OneNode first = start("east", OneNode.freePort(), behindNat);
      RedisConnection east = connect(first);
      OneNode second = start("west", OneNode.freePort(), behindNat);
      link(first, east, second, connect(second));

      second.close();
      await(east, "RING SITE STATUS", "down=west reason=no node answers at");
      connect(start("west", second.port(), behindNat));

      assertEquals("1", ask(east, "RING SITE WAIT 1 30000"));
    }
  }
}
