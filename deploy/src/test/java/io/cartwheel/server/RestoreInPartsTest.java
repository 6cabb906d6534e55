package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.server.backup.Counts;
import io.cartwheel.server.backup.Listener;
import io.cartwheel.server.backup.Manifest;
import io.cartwheel.server.backup.Repository;
import io.cartwheel.server.backup.RestoreJob;
import io.cartwheel.server.backup.RestoreOptions;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.backup.RingPart;
import io.cartwheel.server.backup.store.Store;
import io.cartwheel.server.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restore in three parts, each on a thread of its own. */
@Tag("slow")
@Timeout(120)
class RestoreInPartsTest extends BackupFixture {
  private static final int KEYS = 300;
  private static final int PARTS = 3;
  private static final Counts ALL = new Counts(KEYS, 0, 0);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private Manifest manifest;
  private RedisConnection target;

  /** A running part, and what it has said. */
  private final class Part implements Listener, Callable<Counts> {
    final List<String> said = new CopyOnWriteArrayList<>();
    final RestoreOptions options;
    boolean diesHalfway;
    Future<Counts> end;

    Part(int number, Mode mode, boolean resumes) {
      options =
          new RestoreOptions(
              mode,
              bytes(""),
              only(),
              Set.of(),
              resumes,
              new RingPart(number, PARTS),
              false,
              false);
    }

    Part start() {
      end = threads.submit(this);
      return this;
    }

    @Override
    public Counts call() throws IOException {
      try (Repository repository = open(Store.Use.READ)) {
        return new RestoreJob(repository, target.url(), options, this).run(repository.find(null));
      }
    }

    @Override
    public void onProgress(String stage, double fraction, long keys) {
      if (diesHalfway && stage.equals("restoring") && fraction > 0.5) {
        INTERRUPT.accept(fraction);
      }
    }

    @Override
    public void note(String text) {
      said.add(text);
    }

    Part awaitNote(String text) throws InterruptedException {
      while (!said.toString().contains(text)) {
        assertFalse(end.isDone() && !said.toString().contains(text), this::failure);
        Thread.sleep(10);
      }
      return this;
    }

    String failure() {
      return assertThrows(ExecutionException.class, end::get).getCause().getMessage();
    }
  }

  @BeforeEach
  void backUp() throws IOException {
    RedisConnection source = node();
    run(source, "RING KEYSPACE SET tmp: default-ttl 1h", "ACL SETUSER ann on >pw");

    for (int i = 0; i < KEYS; i++) {
      source.call(i % 2 == 0 ? "SET" : "RPUSH", "k" + i, i);
    }
    manifest = create(source);
    Files.delete(directory().resolve("LOCK")); // A process can lock it only once.
    target = node();
  }

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  private Part start(int number, Mode mode) {
    return new Part(number, mode, false).start();
  }

  private Part resume(int number) {
    return new Part(number, Mode.EMPTY, true).start();
  }

  /** Starts all parts, of which one dies halfway; returns when the others wait for it. */
  private List<Part> startAndLose(int lost) throws InterruptedException {
    List<Part> others = new ArrayList<>();
    Part dying = new Part(lost, Mode.EMPTY, false);
    dying.diesHalfway = true;
    dying.start();
    IntStream.rangeClosed(1, PARTS)
        .filter(number -> number != lost)
        .forEach(number -> others.add(start(number, Mode.EMPTY)));
    assertTrue(dying.failure().contains("interrupted by the test"));
    for (Part other : others) {
      other.awaitNote("to finish");
    }
    return others;
  }

  private void assertComplete(Counts expected, Part... parts) throws Exception {
    for (Part part : parts) {
      assertEquals(expected, part.end.get());
    }
    for (int i = 0; i < KEYS; i++) {
      assertEquals(
          i % 2 == 0 ? "" + i : "[" + i + "]",
          ask(target, i % 2 == 0 ? "GET k" + i : "LRANGE k" + i + " 0 -1"));
    }
    assertEquals("", ask(target, "RESTORER PROGRESS"));
  }

  private boolean hasUser() throws IOException {
    return ask(target, "ACL USERS").contains("ann");
  }

  /** A key that the backup lacks. */
  private static String keyInPart(int number) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> "other" + i)
        .filter(key -> Position.slotOf(bytes(key)) * PARTS / Position.SLOTS == number - 1)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void noPartWrites_untilAllAreVerified_andEachReadsOnlyItsOwnFiles() throws Exception {
    String last =
        Files.readAllLines(manifest.file()).stream()
            .filter(line -> line.startsWith("segment "))
            .reduce((earlier, later) -> later)
            .orElseThrow()
            .split(" ", -1)[4];
    Path file = files().stream().filter(one -> one.toString().contains(last)).findAny().get();
    byte[] contents = Files.readAllBytes(file);
    Files.delete(file);

    Part second = start(2, Mode.EMPTY).awaitNote("waiting for part 1");
    Part first = start(1, Mode.EMPTY).awaitNote("waiting for part 3 to be verified");
    assertTrue(start(3, Mode.EMPTY).failure().contains("is damaged; nothing was restored"));
    assertEquals("0", ask(target, "DBSIZE"));
    assertFalse(ask(target, "RING KEYSPACE LIST").contains("tmp:"));

    Files.write(file, contents);
    assertComplete(ALL, start(3, Mode.EMPTY), first, second);
    assertTrue(hasUser() && ask(target, "RING KEYSPACE LIST").contains("tmp:"));
    assertFalse(second.said.toString().contains("changes of"), second.said::toString);
  }

  @Test
  void lostPart_keepsTheRestoreIncomplete_andIsResumedAlone() throws Exception {
    List<Part> others = startAndLose(2);

    assertFalse(hasUser() || others.get(0).end.isDone() || others.get(1).end.isDone());
    assertTrue(start(2, Mode.EMPTY).failure().contains("--resume continues"));
    assertFails("the target has data", () -> restore(target, Mode.EMPTY));
    RestoreOptions undivided = restoreOptions(Mode.EMPTY, bytes(""), only(), Set.of(), true);
    assertFails("has other options", () -> restore(target, undivided));

    Part resumed = resume(2);
    assertComplete(ALL, resumed, others.get(0), others.get(1));
    assertTrue(hasUser());
    assertFalse(resumed.said.contains("resuming after 0 keys"), resumed.said::toString);
  }

  @Test
  void lostFirstPart_isResumedAlone_andSoIsAPartThatDiedWhileItWaited() throws Exception {
    List<Part> others = startAndLose(1);
    others.get(0).end.cancel(true);

    assertComplete(ALL, resume(1), others.get(1));
    assertComplete(ALL, resume(2));
  }

  @Test
  void existingKeys_concernOnlyTheirOwnPart() throws Exception {
    run(target, "SET " + keyInPart(2) + " v");

    Part first = start(1, Mode.EMPTY).awaitNote("waiting for parts 2-3");
    assertTrue(start(2, Mode.EMPTY).failure().contains("the target has data"));
    Part third = start(3, Mode.REPLACE).awaitNote("has other options");

    run(target, "SET " + keyInPart(1) + " v", "SET " + keyInPart(3) + " v");
    Part replacing = start(1, Mode.REPLACE);
    assertTrue(first.failure().contains("taken over"));
    assertComplete(ALL, start(2, Mode.REPLACE), replacing, third);
    assertEquals(Integer.toString(KEYS), ask(target, "DBSIZE"));
  }

  @Test
  void waitingPart_stops_whenAnotherRunReplacesIt() throws Exception {
    Part first = start(1, Mode.EMPTY);
    Part replaced = start(2, Mode.EMPTY).awaitNote("waiting until all parts are verified");

    Part second = start(2, Mode.EMPTY);

    assertTrue(replaced.failure().contains("taken over"));
    assertComplete(ALL, start(3, Mode.EMPTY), second, first);
  }

  @Test
  void positionsOfAnEarlierAttempt_doNotCount() throws Exception {
    List<Part> earlier = startAndLose(1);

    Part first = start(1, Mode.REPLACE).awaitNote("waiting for parts 2-3 to be verified");

    earlier.forEach(part -> assertTrue(part.failure().contains("taken over")));
    assertFalse(hasUser());
    assertComplete(ALL, start(2, Mode.REPLACE), start(3, Mode.REPLACE), first);
  }

  @Test
  void partThatBeginsAgain_settlesItsWindow_afterTheFirstPartHasReplacedTheSession()
      throws Exception {
    List<Part> earlier = startAndLose(2);
    assertTrue(ask(target, "RESTORER PART 2").contains(" window="));
    Part first = start(1, Mode.REPLACE).awaitNote("waiting for parts 2-3 to be verified");
    earlier.forEach(part -> assertTrue(part.failure().contains("taken over")));

    Part again = start(2, Mode.REPLACE);

    assertComplete(ALL, start(3, Mode.REPLACE), again, first);
    assertTrue(again.said.toString().contains("only some owners"), again.said::toString);
  }

  @Test
  void flushAfterAPartHasFinished_failsAllParts() throws Exception {
    List<Part> all = startAndLose(1);
    run(target, "FLUSHALL");

    all.add(resume(1));

    all.forEach(part -> assertTrue(part.failure().contains("but a FLUSHALL at node")));
  }

  @Test
  void backupOfTheFirstFormat_isDividedToo() throws Exception {
    Files.move(directory(), temporary.resolve("later-format"));
    copyReleased("released-backup");

    for (Part part : List.of(start(1, Mode.EMPTY), start(2, Mode.EMPTY), start(3, Mode.EMPTY))) {
      assertEquals(new Counts(2, 0, 0), part.end.get());
    }
    assertEquals("v", ask(target, "GET string"));
    assertEquals("[f, v]", ask(target, "HGETALL hash"));
  }
}
