package io.cartwheel.resp.command.catalogue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.Console;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Where the commands of Redis 8.8 and Valkey 9.1 meet upgrades and keyspaces. The conformance tests
 * compare their replies with those servers.
 */
class NewerCommandsTest {
  private static final String LIBRARY =
      "#!lua name=lib\nserver.register_function('f', function() return 1 end)";

  private final Console console = new Console();

  @ParameterizedTest
  @CsvSource({
    "INCREX, INCREX k",
    "AGGREGATE_COUNT, ZUNIONSTORE k 1 z AGGREGATE COUNT",
    "AGGREGATE_COUNT, ZINTER 1 z WEIGHTS 2 aggregate count WITHSCORES",
    "HSETEX_NX_XX, HSETEX k EX 5 NX FIELDS 1 f v",
    "HSETEX_NX_XX, HSETEX k FIELDS 1 f v xx",
    "ZSCAN_NOSCORES, ZSCAN z 0 COUNT 5 NOSCORES"
  })
  void whatAnOlderCoordinatorCannotRun_isRefusedUntilVersion4(String feature, String line) {
    console.line("ZADD z 1 a");
    console.coordinator.clusterVersion = 3;

    String refusal = console.line(line);

    assertTrue(refusal.startsWith("-ERR " + feature + " needs cluster version 4"), refusal);
    assertEquals(":0\r\n", console.line("EXISTS k"));
    console.coordinator.clusterVersion = 4;
    assertSucceeds(line);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ZUNION 2 aggregate count AGGREGATE MAX",
        "HSETEX nx FIELDS 2 nx xx xx nx",
        "ZSCAN noscores 0 MATCH noscores",
        "CLIENT CAPA redirect"
      })
  void namesThatLookLikeNewOptions_workAtVersion3(String line) {
    console.coordinator.clusterVersion = 3;

    assertSucceeds(line);
  }

  @Test
  void libraryThatOlderNodesCannotRun_isStoredOnlyFromVersion4() {
    console.coordinator.clusterVersion = 3;
    String refusal = console.run("FUNCTION", "LOAD", LIBRARY);
    assertTrue(refusal.startsWith("-ERR LUA_SERVER needs cluster version 4"), refusal);

    console.coordinator.clusterVersion = 4;
    assertEquals("$3\r\nlib\r\n", console.run("FUNCTION", "LOAD", LIBRARY));
  }

  /** The keyspace has a default time to live of ten seconds. */
  @ParameterizedTest
  @CsvSource({"BYINT 1, 10", "EX 60, 60", "EX 60 ENX, 60", "PERSIST, -1"})
  void increx_givesANewKeyTheDefaultTtlUnlessItNamesOne(String options, int seconds) {
    console.line("INCREX brief:n " + options);

    assertEquals(":" + seconds + "\r\n", console.line("TTL brief:n"));
  }

  @Test
  void increxWithEnx_limitsARateInFixedWindows() {
    String request = "INCREX n UBOUND 2 PX 1000 ENX";
    console.line(request);
    console.clock.advance(900);
    assertEquals("*2\r\n:2\r\n:1\r\n", console.line(request));
    assertEquals("*2\r\n:2\r\n:0\r\n", console.line(request));

    console.clock.advance(101);

    assertEquals("*2\r\n:1\r\n:1\r\n", console.line(request));
  }

  @Test
  void increx_refusesSiblings() {
    console.conflict("k");

    assertTrue(console.line("INCREX k").startsWith("-CONFLICT"));
  }

  @Test
  void increxByFloat_answersDoublesInResp3() {
    assertEquals("*2\r\n,0.1\r\n,0.1\r\n", new Console(3).line("INCREX k BYFLOAT 0.1"));
  }

  private void assertSucceeds(String line) {
    String reply = console.line(line);
    assertFalse(reply.startsWith("-"), reply);
  }
}
