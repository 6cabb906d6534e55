package io.cartwheel.resp.command.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.fake.Console;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceCommandTest {
  private static final String DEFAULT =
      "keyspace=default db=all n=3 r=2 w=2 conflicts=siblings default-ttl=0ms fsync=everysec"
          + " durable-replicas=all";

  private final Console console = new Console();

  private List<String> lines(String command) {
    return console.line(command).lines().skip(1).filter(line -> !line.isEmpty()).toList();
  }

  private void ok(String words) {
    assertEquals("+OK\r\n", console.line("RING KEYSPACE " + words));
  }

  @Test
  void newKeyspace_keepsWhatItsKeysHad_butForWhatIsNamed() {
    ok("SET a: conflicts NEWEST default-ttl 30m fsync always durable-replicas 1");
    ok("set a:\\b DB 1 N 5 W 4");

    assertEquals(
        List.of(
            DEFAULT,
            "keyspace=a: db=all n=3 r=2 w=2 conflicts=newest default-ttl=1800000ms fsync=always"
                + " durable-replicas=1",
            "keyspace=a:\\x5cb db=1 n=5 r=2 w=4 conflicts=newest default-ttl=1800000ms fsync=always"
                + " durable-replicas=1"),
        lines("RING KEYSPACE LIST"));
    ok("DEL a:");
    ok("DEL a:\\b DB 1");
    assertEquals(List.of(DEFAULT), lines("RING KEYSPACE LIST"));
  }

  @Test
  void status_namesStepAndSource() {
    assertEquals(
        List.of(
            "change=0 step=done partitions-left=0 waiting-for= forced=no source=files"
                + " own-file=same"),
        lines("RING KEYSPACE STATUS"));
    ok("SET default W 3");
    ok("FORCE");
    assertEquals(
        List.of(
            "change=1 step=prepare partitions-left=0 waiting-for= forced=yes source=commands"
                + " own-file=differs"),
        lines("RING KEYSPACE STATUS"));
  }

  @Test
  void newPrefix_mayNotAlterUnnamedSettingsOfADatabase() {
    ok("SET default DB 1 CONSISTENCY transactional");

    assertEquals(
        "-ERR this would also change conflicts, consistency for the keys with this prefix in database 1;"
            + " first set the prefix with DB 1, or name those settings\r\n",
        console.line("RING KEYSPACE SET lock: DEFAULT-TTL 30s"));
    ok("SET lock: DB 1 DEFAULT-TTL 30s");
    ok("SET lock: DEFAULT-TTL 30s");
    ok("SET job: CONSISTENCY transactional");
  }

  @ParameterizedTest
  @CsvSource({
    "a: MAX-SIZE 1mb, newest, eventual",
    "default DB 0 MAX-SIZE 1mb, newest, eventual",
    "a: CONFLICTS siblings, siblings, eventual",
    "a: MAX-SIZE 1mb CONFLICTS siblings, siblings, eventual",
    "a: MAX-SIZE 0, newest, transactional",
    "a: CONFLICTS newest, newest, transactional"
  })
  void newKeyspace_inheritsNoLevelThatItsSettingsRuleOut(
      String words, String conflicts, String level) {
    ok("SET default CONSISTENCY transactional");

    ok("SET " + words);

    Keyspace set = console.ring().admin().keyspaces().status().keyspaces().at(0, "a:");
    assertEquals(conflicts, set.texts().get("conflicts"));
    assertEquals(level, set.consistency().word());
  }

  @ParameterizedTest
  @CsvSource({"a: MAX-SIZE 1mb", "a: CONFLICTS siblings", "default MAX-SIZE 1mb"})
  void existingKeyspace_isLoweredOnlyOnRequest(String words) {
    ok("SET default CONSISTENCY transactional");
    ok("SET a: DEFAULT-TTL 1h");

    String reply = console.line("RING KEYSPACE SET " + words);

    assertTrue(reply.matches("-ERR .* also set CONSISTENCY eventual\r\n"), reply);
    ok("SET " + words + " CONSISTENCY eventual");
  }

  @Test
  void policy_showsWhatAppliesInTheSelectedDatabase_andWhatIsPending() {
    ok("SET a: DB 1 W 3 FSYNC always FORCE");

    assertEquals(
        List.of(DEFAULT + " max-size=0 flush=delete consistency=eventual home= pending="),
        lines("RING POLICY a:1"));
    ok("SET a: DB 0 W 3 FSYNC always");
    assertEquals(
        List.of(
            "keyspace=a: db=0 n=3 r=2 w=2 conflicts=siblings default-ttl=0ms fsync=always"
                + " durable-replicas=all max-size=0 flush=delete consistency=eventual home= pending=w"),
        lines("RING POLICY a:1"));
    ok("DEL a: DB 1 force");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SET a|no setting given",
        "SET a N|syntax error",
        "SET a COLOUR red|syntax error",
        "SET a N 0|n must be from 1 to 32",
        "SET a W 99999999999|w must be from 1 to 32",
        "SET a N 1|r and w must not exceed n, but would be n=1 r=2 w=2",
        "SET a DB 16 N 3|db must be from 0 to 15",
        "SET a CONFLICTS maybe|conflicts must be one of: tokens, siblings, newest",
        "SET a DEFAULT-TTL 30|default-ttl must be 0, or",
        "SET a DEFAULT-TTL 9999999999999d|default-ttl must be 0, or",
        "SET a MAX-SIZE -1|max-size must be 0, or up to 1024tb in bytes, kb, mb, gb or tb, such as 2gb",
        "SET a MAX-SIZE 1025tb|max-size must be 0, or up to 1024tb in bytes, kb, mb, gb or tb, such as 2gb",
        "SET a DURABLE-REPLICAS 1|durable-replicas 1 needs fsync always",
        "SET a CONSISTENCY strong|consistency must be one of: eventual, transactional, linearizable",
        "SET a CONSISTENCY transactional CONFLICTS siblings|consistency transactional needs conflicts tokens or newest",
        "SET a CONSISTENCY transactional R 1|consistency transactional needs r + w > n",
        "SET a CONSISTENCY transactional W 3|consistency transactional needs r + w > n, with both below n",
        "SET a CONSISTENCY linearizable N 5|consistency linearizable needs n 3",
        "SET a CONSISTENCY linearizable|consistency linearizable needs a storage engine",
        "SET a CONSISTENCY linearizable DURABLE-REPLICAS 1|consistency linearizable needs fsync always",
        "SET a ENGINE bdb|a keyspace's engine is set in",
        "DEL default|the default keyspace cannot be deleted",
        "DEL a|no such keyspace",
        "DEL a N 3|syntax error",
        "SET a FORCE|no setting given",
        "SET a FORCE N 3|syntax error",
        "DEL FORCE|no such keyspace",
        "LIST a|syntax error",
        "NOTHING|syntax error"
      })
  void badInput_isRefusedWithItsReason_andChangesNothing(String words, String reason) {
    String reply = console.line("RING KEYSPACE " + words);

    assertTrue(reply.startsWith("-ERR " + reason), reply);
    assertEquals(List.of(DEFAULT), lines("RING KEYSPACE LIST"));
  }
}
