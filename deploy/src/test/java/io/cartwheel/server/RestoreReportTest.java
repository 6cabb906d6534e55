package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What backups and restores tell the operator. */
@Tag("long")
@Tag("backup")
class RestoreReportTest extends BackupFixture {
  @Test
  void changesOfDefinitions_areListedAlike_byADryRunAndARestore() throws IOException {
    RedisConnection node = node();
    run(node, "ACL SETUSER leaver on >a", "ACL SETUSER shop on >leaked", "ACL SETUSER same on >b");
    load(node, "changed", 1);
    create(node);
    run(
        node,
        "ACL DELUSER leaver",
        "ACL SETUSER shop resetpass >fresh",
        "RING KEYSPACE SET default conflicts newest");
    load(node, "changed", 2);
    load(node, "added", 1);

    assertEquals(
        List.of("changes of users (--skip users leaves them alone):", "  user leaver is created"),
        dryRun(node, Mode.MERGE, ""));
    assertEquals(List.of(), dryRun(node, Mode.REPLACE, "", Kind.values()));
    List<String> listed = dryRun(node, Mode.REPLACE, "");
    assertLinesMatch(
        List.of(
            "changes of keyspaces .*",
            "  keyspace default is changed from '.*newest.*' to '.*siblings.*'",
            "changes of functions .*",
            "  library changed gets the backup's code",
            "  library added is deleted",
            "changes of users .*",
            "  user leaver is created",
            "  user shop gets the backup's passwords"),
        listed);

    notes.clear();
    restore(node, Mode.REPLACE);
    assertEquals(listed, notes.subList(0, listed.size()));
    assertEquals(List.of(), dryRun(node, Mode.REPLACE, ""));
  }

  @Test
  void loweredConsistencyLevel_isNamed() throws IOException {
    RedisConnection node = node();
    create(node);
    run(node, "RING KEYSPACE SET default consistency transactional");

    assertLinesMatch(
        List.of(
            "changes of keyspaces (--skip keyspaces leaves them alone):",
            "  keyspace default is LOWERED from transactional to eventual: .*"),
        dryRun(node, Mode.REPLACE, ""));
  }

  @Test
  void prefixThatMatchesNothing_getsAWarning() throws IOException {
    RedisConnection node = node();
    run(node, "SET cart:1 v");
    create(node);

    assertEquals(List.of(), dryRun(node, Mode.MERGE, "cart:"));
    assertLinesMatch(List.of("warning: .* matches no key .*"), dryRun(node, Mode.MERGE, "cart:*"));
  }

  @Test
  void ageMetric_countsOnlyCompleteBackups() throws IOException {
    OneNode server = new OneNode(temporary.resolve("node"));
    RedisConnection node = connect(server);
    run(node, "SET a 1");
    onCopying = INTERRUPT;
    assertThrows(UncheckedIOException.class, () -> create(node));
    assertEquals(-1, ageSeconds(server));

    onCopying = fraction -> {};
    Instant time = create(node).facts().time();
    double age = ageSeconds(server);
    assertTrue(
        age >= 0 && age <= Duration.between(time, Instant.now()).toSeconds() + 1, age + " s");
  }

  private static double ageSeconds(OneNode server) throws IOException {
    String metrics = HttpCall.get(server.httpPort(), "/metrics").body();
    return Double.parseDouble(
        metrics.replaceFirst("(?s).*\ncartwheel_backup_age_seconds (\\S+).*", "$1"));
  }

  private static void load(RedisConnection node, String name, int result) throws IOException {
    String code =
        "#!lua name=%s\nredis.register_function('%s', function() return %d end)"
            .formatted(name, name, result);
    node.call("FUNCTION", "LOAD", "REPLACE", code);
  }

  private List<String> dryRun(RedisConnection node, Mode mode, String prefix, Kind... skipped)
      throws IOException {
    notes.clear();
    RestoreOptions options = restoreOptions(mode, bytes(prefix), only(), Set.of(skipped), false);
    try (Repository repository = open(Store.Use.READ)) {
      new RestoreJob(repository, node.url(), options, listener).dryRun(repository.find(null));
    }
    return List.copyOf(notes);
  }
}
