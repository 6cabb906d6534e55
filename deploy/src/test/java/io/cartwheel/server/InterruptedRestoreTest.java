package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("long")
@Tag("backup")
class InterruptedRestoreTest extends BackupFixture {
  private static final RestoreOptions RESUME =
      restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true);

  private RedisConnection node;
  private String usersSinceTheBackup;

  @BeforeEach
  void backUp_andChangeAPassword() throws IOException {
    node = node();
    run(node, "MSET a 1 b 2 c 3 d 4", "ACL SETUSER ann on >old");
    create(node);
    run(node, "FLUSHALL", "ACL SETUSER ann resetpass >new");
    usersSinceTheBackup = ask(node, "ACL LIST");
  }

  @Test
  void resume_skipsWhatTheFirstRunWasToSkip() throws IOException {
    beginAndInterrupt(Mode.REPLACE, RestoreOptions.Kind.USERS);

    assertEquals(new Counts(4, 0, 0), restore(node, RESUME));
    assertEquals(usersSinceTheBackup, ask(node, "ACL LIST"));
  }

  @Test
  void resume_ofAMergeThatLeftNoKey_isStillAMerge() throws IOException {
    beginAndInterrupt(Mode.MERGE);
    run(node, "FLUSHALL");

    restore(node, RESUME);

    assertEquals("[1, 2, 3, 4]", ask(node, "MGET a b c d"));
    assertEquals(usersSinceTheBackup, ask(node, "ACL LIST"));
  }

  @Test
  void restore_whoseKeysAnotherHasDeleted_reportsNoSuccess() throws IOException {
    RestoreOptions replacing = restoreOptions(Mode.REPLACE, bytes(""), only(), Set.of(), false);
    // A process can lock the directory only once.
    try (Repository repository = open(Store.Use.READ)) {
      String id = repository.find(null);
      Executable restore =
          () -> new RestoreJob(repository, node.url(), replacing, listener).run(id);
      onRestoring =
          fraction -> {
            if (fraction == 1) {
              interruptAfterOneChunk(restore);
            }
          };

      assertFails("another restore has taken over", restore);
    }

    restore(node, RESUME);
    assertEquals("[1, 2, 3, 4]", ask(node, "MGET a b c d"));
  }

  @Test
  void restore_thatIsTakenOverWhileItDeletes_sparesTheKeysOfItsSuccessor() throws IOException {
    run(node, "SELECT 1", "SET later 5");
    create(node);
    RestoreOptions replacing = restoreOptions(Mode.REPLACE, bytes(""), only(), Set.of(), false);
    try (Repository repository = open(Store.Use.READ)) {
      String id = repository.find(null);
      Executable restore =
          () -> new RestoreJob(repository, node.url(), replacing, listener).run(id);
      onDeleting =
          () -> {
            onDeleting = () -> {};
            assertDoesNotThrow(restore);
          };

      assertFails("another restore has taken over", restore);
    }

    assertEquals("5", ask(node, "GET later"));
  }

  @Test
  void restore_thatTakesAwayItsOwnRights_succeeds() throws IOException {
    run(node, "ACL SETUSER ann ~* +@all");

    try (RedisConnection ann =
        RedisConnection.open(node.url().withUser("ann").withPassword("new"))) {
      assertEquals(new Counts(4, 0, 0), restore(ann, Mode.EMPTY));
      assertTrue(ask(ann, "GET a").contains("NOPERM"));
    }
  }

  private void beginAndInterrupt(Mode mode, RestoreOptions.Kind... skipped) {
    RestoreOptions options = restoreOptions(mode, bytes(""), only(), Set.of(skipped), false);
    interruptAfterOneChunk(() -> restore(node, options));
  }

  private void interruptAfterOneChunk(Executable restore) {
    onRestoring = INTERRUPT;
    assertThrows(UncheckedIOException.class, restore);
    onRestoring = fraction -> {};
  }
}
