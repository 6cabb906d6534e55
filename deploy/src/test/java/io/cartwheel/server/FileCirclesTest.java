package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that use each other in a circle can only be understood all at once. There are none, except
 * for the pairs below.
 */
class FileCirclesTest {
  /** Two files that use each other on purpose. */
  private record Pair(String one, String other, String reason) {}

  private static final List<Pair> DELIBERATE =
      List.of(
          new Pair(
              "io.cartwheel.resp.server.PendingCall",
              "io.cartwheel.resp.server.SessionCommands",
              "a command is answered from any thread, and brings its reply to where it came from"),
          new Pair(
              "io.cartwheel.cluster.request.Update",
              "io.cartwheel.cluster.request.WorkingSet",
              "a transaction is an update that executes other updates on parts of its working set"),
          new Pair(
              "io.cartwheel.storage.rocksdb.RocksDbEngine",
              "io.cartwheel.storage.rocksdb.RocksDbIterator",
              "an iterator is a part of its engine, which must not be closed under it"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.cartwheel.storage",
        "io.cartwheel.cluster",
        "io.cartwheel.resp",
        "io.cartwheel.server"
      })
  void noFilesUseEachOtherInACircle_butDeliberatePairs(String module) {
    FileCircles circles =
        new FileCircles(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(module));
    for (Pair pair : DELIBERATE) {
      if (pair.one.startsWith(module + ".")) {
        assertTrue(circles.ignore(pair.one, pair.other), pair + " is no pair any more");
      }
    }
    assertEquals(Set.of(), circles.find());
  }
}
