package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.command.Migrations;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.FakeMigrations;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MigrationCommandsTest {
  @Test
  void sync_sendsTheSnapshotWithoutALineEnd_butOnlyToAClientThatWantsNoMore() throws IOException {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      assertTrue(client.ask("SYNC").startsWith("-ERR Cartwheel has no replicas"));
      assertTrue(client.ask("REPLCONF", "listening-port", "1").startsWith("-ERR"));
      client.call("REPLCONF", "capa", "eof", "rdb-only", "1").expect("+OK\r\n");

      client.call("SYNC").call("PING").expect("$9\r\n" + FakeMigrations.SNAPSHOT + "+PONG\r\n");

      assertEquals(List.of("release"), server.process.migrations.calls);
    }
  }

  @Test
  void slowLog_showsNoUrl_evenInPlaceOfTheAction() throws IOException {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      server.config.slowLogMicros = 0;
      client.ask("RING", "IMPORT", "START", "redis://:sesame@h", "AUTH", "sesame");
      client.ask("RING", "IMPORT", "redis://:sesame@h");

      String log = client.ask("SLOWLOG", "GET");

      assertTrue(log.contains("(redacted)") && !log.contains("sesame"), log);
    }
  }

  @Test
  void ringImport_passesItsOptionsOn_andRefusesOthers() {
    Console console = new Console();
    for (String wrong :
        List.of(
            "START",
            "START u DB",
            "START u DB -1",
            "START u MODE sync",
            "START u SPOOL 0",
            "START u FORCE",
            "STOP now",
            "GO")) {
      assertTrue(console.line("RING IMPORT " + wrong).startsWith("-ERR"), wrong);
    }

    console.line(
        "RING IMPORT START u auth p cacert c cert k db 3 db 1 replace once rate 7 spool 2 command xsync");
    console.line("RING IMPORT STOP DRAIN");

    List<Object> calls = console.process.migrations.calls;
    Migrations.ImportRequest request = (Migrations.ImportRequest) calls.get(0);
    assertEquals(
        List.of(
            new Migrations.ImportRequest(
                "u",
                "p",
                "c",
                "k",
                request.match(),
                List.of(),
                Set.of(1, 3),
                Set.of(Migrations.ImportFlag.REPLACE, Migrations.ImportFlag.ONCE),
                7,
                "xsync",
                2 << 20),
            "drain"),
        calls);
  }

  @Test
  void replicaOf_startsAndStopsAnImport_butNotInATransaction() throws IOException {
    try (TestServer server = new TestServer();
        RawClient client = server.client()) {
      assertEquals("-ERR Invalid master port", client.ask("REPLICAOF", "h", "x").strip());
      assertEquals("-ERR Invalid master host", client.ask("REPLICAOF", "u:p@h", "1").strip());
      client.call("SLAVEOF", "::1", "6380").expect("+OK\r\n");
      client.call("REPLICAOF", "no", "one").expect("+OK\r\n");
      client.call("MULTI").expect("+OK\r\n");
      assertTrue(client.ask("SLAVEOF", "h", "1").startsWith("-ERR"));

      List<Object> calls = server.process.migrations.calls;
      assertEquals("redis://[::1]:6380", ((Migrations.ImportRequest) calls.get(0)).url());
      assertEquals(List.of("stop"), calls.subList(1, calls.size()));
    }
  }
}
