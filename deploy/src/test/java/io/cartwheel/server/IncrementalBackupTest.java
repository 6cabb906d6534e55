package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Catalog;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Pruner;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Series of backups in one place. */
@Tag("long")
@Tag("backup")
class IncrementalBackupTest extends BackupFixture {
  private static final int ENTRIES = 20_000;

  private final Random random = new Random(1);
  private final Map<String, String> model = new HashMap<>();

  @ParameterizedTest
  @CsvSource({"SET, DEL, GET, DBSIZE", "HSET large, HDEL large, HGET large, HLEN large"})
  void onePercentChanged_costsUnderATenth_andARestoreReadsFewFiles(
      String put, String delete, String get, String count) throws IOException {
    RedisConnection node = node();
    pipeline(node, IntStream.range(0, ENTRIES).mapToObj(i -> write(put, "key:" + i)).toList());
    create(node);
    long full = storedBytes();
    Manifest latest = null;
    for (int round = 0; round < 6; round++) {
      List<String> changes = new ArrayList<>();
      for (int i = 0; i < ENTRIES / 100; i++) {
        String name = "key:" + random.nextInt(ENTRIES * 11 / 10);
        model.remove(name);
        changes.add(i % 10 == 0 ? delete + " " + name : write(put, name));
      }
      pipeline(node, changes);
      long before = storedBytes();
      latest = create(node);
      double percent = 100.0 * (storedBytes() - before) / full;
      System.out.printf("%s: backup %d adds %.1f %% of the first%n", put, round + 2, percent);
      assertTrue(percent < 10, percent + " %");
    }
    prune(KEEP_ONE);

    assertTrue(files().size() <= 4 * latest.segments() + 3, files().size() + " files");
    RedisConnection target = node();
    restore(target, Mode.EMPTY);
    assertEquals("" + model.size(), ask(target, count));
    assertEquals(
        List.copyOf(model.values()),
        pipeline(target, model.keySet().stream().map(name -> get + " " + name).toList()));
  }

  @Test
  void longValue_isNotStoredAgainWhenItsNeighboursChange() throws IOException {
    RedisConnection node = node();
    byte[] value = new byte[7 << 20];
    random.nextBytes(value);
    node.call("SET", "{slot}", value);
    create(node);
    pipeline(node, IntStream.range(0, 50).mapToObj(i -> write("SET", "{slot}" + i)).toList());

    assertTrue(create(node).facts().addedBytes() < 10_000);
  }

  @Test
  void damageOfThePreviousBackup_doesNotPassIntoTheNext() throws IOException {
    RedisConnection node = node();
    fill(node, "SADD", "set", 1_000);
    create(node);
    for (Path file : files()) {
      if (file.startsWith(directory().resolve("chunks"))) {
        Files.write(file, new byte[(int) Files.size(file)]);
      }
    }
    run(node, "SADD set member");

    assertEquals(List.of(), problems(create(node).id()));
    assertTrue(notes.toString().contains("is damaged"), notes.toString());
  }

  @Test
  void twoClustersOfOneName_arePrunedAndRestoredApart() throws IOException {
    RedisConnection one = node();
    RedisConnection other = node();
    RedisConnection third = node();
    List<Manifest> ofOne = List.of(create(one), create(one));
    List<Manifest> ofOther = List.of(create(other), create(other));

    assertEquals(ofOne.get(1).id(), latest(null, one));
    assertEquals(ofOne.get(1).id(), latest(ofOne.get(0).clusterId(), third));
    assertFails("choose with --cluster", () -> latest(null, third));
    assertFails("matches 2 clusters", () -> latest(ofOne.get(0).facts().clusterName(), third));
    assertEquals(
        List.of(ofOther.get(0).id()),
        prune(new Pruner.Retention(1, Instant.MAX, ofOther.get(0).clusterId())));
    assertEquals(List.of(ofOne.get(0).id()), prune(KEEP_ONE));
  }

  private String latest(String cluster, RedisConnection target) throws IOException {
    try (Repository repository = open(Store.Use.READ)) {
      return Catalog.read(repository, listener).latest(cluster, target.url(), listener);
    }
  }

  private List<String> prune(Pruner.Retention retention) throws IOException {
    try (Repository repository = open(Store.Use.PRUNE)) {
      return Pruner.prune(repository, retention, listener).deleted();
    }
  }

  private String write(String put, String name) {
    byte[] value = new byte[40 + random.nextInt(20)];
    random.nextBytes(value);
    model.put(name, HexFormat.of().formatHex(value));
    return put + " " + name + " " + model.get(name);
  }

  private static List<String> pipeline(RedisConnection node, List<String> commands)
      throws IOException {
    List<String> replies = new ArrayList<>();
    for (int sent = 1; sent <= commands.size(); sent++) {
      node.send((Object[]) commands.get(sent - 1).split(" "));
      while ((sent % 500 == 0 || sent == commands.size()) && replies.size() < sent) {
        replies.add(shown(node.receive()));
      }
    }
    return replies;
  }
}
