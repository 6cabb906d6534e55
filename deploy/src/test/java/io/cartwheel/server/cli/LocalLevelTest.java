package io.cartwheel.server.cli;

import static io.cartwheel.cluster.ring.Consistency.EVENTUAL;
import static io.cartwheel.cluster.ring.Consistency.LINEARIZABLE;
import static io.cartwheel.cluster.ring.Consistency.TRANSACTIONAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.server.settings.FileSettings;
import io.cartwheel.server.support.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which level a directory of {@code cartwheel local} gets, from its data, files and options. */
@NullMarked
class LocalLevelTest {
  private static final String NONE = "none";

  private final List<Path> files = new ArrayList<>();

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # data        | files                     | option        | level         | note
                        | none none                 |               | transactional |
                        | none none                 | linearizable  | linearizable  |
                        | transactional none        |               | transactional |
          eventual      | none none                 |               | eventual      | the keys are eventual, the level of this directory
          eventual      | none none                 | eventual      | eventual      |
          transactional | none none                 | transactional | transactional |
          transactional | none none                 |               | transactional |
          transactional | transactional none        | transactional | transactional |
          transactional | eventual eventual         |               | eventual      | the keys change from transactional to eventual, as the nodes' settings files say; RING KEYSPACE STATUS shows the progress
          eventual      | linearizable linearizable | linearizable  | linearizable  | the keys change from eventual to linearizable, as the nodes' settings files say; RING KEYSPACE STATUS shows the progress
          """)
  void level_endsUpInAllFiles(
      @Nullable String data,
      String named,
      @Nullable String option,
      String level,
      @Nullable String note)
      throws IOException {
    LocalLevel.Choice choice =
        cluster(named, stored(data)).choose(wish(option), Consistency.TRANSACTIONAL);
    choice.writeToFiles();

    assertEquals(note, choice.note());
    for (Path file : files) {
      assertEquals(
          Map.of("timeout", "5", "keyspaces.default.consistency", level),
          FileSettings.read(file, warning -> {}));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          eventual      | none none                   | transactional | --consistency asks for transactional keys, but those in 'DIR' are eventual; give --consistency eventual, or another --dir. To change the level, start the cluster and run: cartwheel ring --port 7001 --wait keyspace set default consistency transactional
          transactional | transactional transactional | eventual      | --consistency asks for eventual keys, but those in 'DIR' are transactional; give --consistency transactional, or another --dir. To change the level, start the cluster and run: cartwheel ring --port 7001 --wait keyspace set default consistency eventual
          transactional | eventual eventual           | transactional | --consistency asks for transactional keys, but the settings files in 'DIR' say eventual; give --consistency eventual, or another --dir
          eventual      | transactional none          |               | the settings files in 'DIR' differ in cartwheel.keyspaces.default.consistency: 1.conf has transactional, 2.conf has none; give all the same level. The keys are eventual
                        | transactional eventual      | eventual      | the settings files in 'DIR' differ in cartwheel.keyspaces.default.consistency: 1.conf has transactional, 2.conf has eventual; give all the same level
          eventual      | eventual strong             |               | settings file 'DIR/2.conf': consistency must be one of: eventual, transactional, linearizable
          """)
  void conflict_isRefused(
      @Nullable String data, String named, @Nullable String option, String message) {
    UserError refusal =
        assertThrows(
            UserError.class, () -> cluster(named, stored(data)).choose(wish(option), EVENTUAL));

    assertEquals(message.replace("DIR", directory.toString()), refusal.getMessage());
    assertEquals(UserError.USAGE, refusal.exitCode());
  }

  @Test
  void levelOfACommand_winsOverFilesAndOptions_evenIfANodeHasMissedIt() throws IOException {
    LocalLevel cluster =
        cluster(
            "transactional eventual none",
            new StoredLevel.Known(TRANSACTIONAL, 1, true),
            new StoredLevel.Known(LINEARIZABLE, 2, false),
            new StoredLevel.None());

    assertEquals(
        new LocalLevel.Choice(
            LINEARIZABLE,
            List.of(),
            "the keys stay linearizable, although --consistency asks for transactional: since RING"
                + " KEYSPACE has changed this cluster, only that command sets its level"),
        cluster.choose(wish("transactional"), EVENTUAL));
    assertNull(cluster.choose(wish("linearizable"), EVENTUAL).note());
  }

  @Test
  void unreadableData_stopsTheStart_onlyIfNothingElseTellsTheLevel() throws IOException {
    StoredLevel damaged = new StoredLevel.Unreadable("a file is damaged");
    LocalLevel unknown = cluster("none none", damaged, new StoredLevel.None());
    String refusal =
        assertThrows(UserError.class, () -> unknown.choose(wish("eventual"), EVENTUAL))
            .getMessage();
    assertTrue(refusal.contains("cannot be read: a file is damaged"), refusal);

    LocalLevel ofPeer = cluster("none none", damaged, stored("transactional"));
    assertEquals(TRANSACTIONAL, ofPeer.choose(null, EVENTUAL).level());
    LocalLevel ofFiles = cluster("transactional transactional", damaged, damaged);
    assertEquals(TRANSACTIONAL, ofFiles.choose(null, EVENTUAL).level());
  }

  @Test
  void environmentVariable_isAWish() {
    assertNull(LocalLevel.wishOf(Map.of()));
    assertEquals(
        new LocalLevel.Wish(LINEARIZABLE, LocalLevel.VARIABLE),
        LocalLevel.wishOf(Map.of(LocalLevel.VARIABLE, "linearizable")));
  }

  /** The words are the levels that the nodes' files name. */
  private LocalLevel cluster(String named, StoredLevel... stored) throws IOException {
    files.clear();
    for (String word : named.split(" ", -1)) {
      String line = word.equals(NONE) ? "" : "keyspaces.default.consistency = " + word;
      Path file = directory.resolve((files.size() + 1) + ".conf");
      files.add(Files.writeString(file, "cartwheel {\n  timeout = 5\n  " + line + "\n}\n"));
    }
    return LocalLevel.read(directory, 7001, List.copyOf(files), List.of(stored));
  }

  private static StoredLevel stored(@Nullable String word) {
    return word == null
        ? new StoredLevel.None()
        : new StoredLevel.Known(Consistency.parse(word), 1, true);
  }

  private static LocalLevel.@Nullable Wish wish(@Nullable String word) {
    return word == null ? null : new LocalLevel.Wish(Consistency.parse(word), "--consistency");
  }
}
