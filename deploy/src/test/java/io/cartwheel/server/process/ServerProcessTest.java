package io.cartwheel.server.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.cluster.node.admin.Checkpoints;
import io.cartwheel.resp.command.NodeProcess.Saves;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerProcessTest {
  private static final long START_MILLIS = 1_700_000_000_000L;

  private final AtomicLong clusterMillis = new AtomicLong(START_MILLIS);

  @TempDir private Path data;

  private static void copy(Path target) {
    try {
      Files.createDirectories(target.resolve("data"));
      Files.writeString(target.resolve("data").resolve("rows"), "x");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** One that has no others. */
  private ServerProcess process(Consumer<Path> copy) {
    return new ServerProcess(data, clusterMillis::get, copy, null, null, null, () -> {});
  }

  private static String save(ServerProcess process) throws Exception {
    CompletableFuture<String> ended = new CompletableFuture<>();
    assertTrue(process.save(ended::complete));
    return ended.get(10, TimeUnit.SECONDS);
  }

  private List<Path> copies() throws IOException {
    try (Stream<Path> found = Files.list(data.resolve("checkpoints"))) {
      return found.toList();
    }
  }

  @Test
  void save_leavesTheLatestCopy_whichTheNextProcessKnows() throws Exception {
    ServerProcess process = process(ServerProcessTest::copy);
    assertEquals(new Saves(-1, START_MILLIS, -1, false, 0), process.saves());
    assertEquals(null, save(process));
    Path first = copies().get(0);
    clusterMillis.addAndGet(1_000);
    assertEquals(null, save(process));
    assertEquals(1, copies().size());
    assertFalse(Files.exists(first));
    assertEquals(2, process.saves().count());
    long begun = Long.parseLong(copies().get(0).getFileName().toString());
    assertTrue(process.saves().lastMillis() >= begun);
    long marked = CheckpointMark.find(copies().get(0)).orElseThrow();
    assertEquals(clusterMillis.get(), begun);
    assertEquals(begun, marked);
    ServerProcess next = process(ServerProcessTest::copy);
    assertEquals(begun, next.saves().lastMillis());
  }

  @Test
  void aFailure_isToldAndLeavesTheCopyBefore() throws Exception {
    assertEquals(null, save(process(ServerProcessTest::copy)));
    List<Path> before = copies();
    ServerProcess failing =
        process(target -> {
          throw new StorageException("the disk is full");
        });
    long last = failing.saves().lastMillis();
    assertEquals("the disk is full", save(failing));
    assertTrue(failing.saves().lastFailed());
    assertEquals(last, failing.saves().lastMillis());
    assertEquals(before, copies());
  }

  @Test
  void oneCopyIsMadeAtATime() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    ServerProcess process =
        process(target -> {
          try {
            end.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          copy(target);
        });
    CompletableFuture<String> ended = new CompletableFuture<>();
    assertTrue(process.save(ended::complete));
    assertFalse(process.save(failure -> {}));
    assertTrue(process.saves().inProgress());
    end.countDown();
    assertEquals(null, ended.get(10, TimeUnit.SECONDS));
    assertFalse(process.saves().inProgress());
  }

  @Test
  void stop_exitsOnAnotherThread() throws Exception {
    CompletableFuture<Thread> exited = new CompletableFuture<>();
    new ServerProcess(
            data,
            clusterMillis::get,
            ServerProcessTest::copy,
            null,
            null,
            null,
            () -> exited.complete(Thread.currentThread()))
        .stop();
    assertFalse(exited.get(10, TimeUnit.SECONDS) == Thread.currentThread());
  }

  @Test
  void withoutACopy_aRestartDoesNotAdvanceTheTime() throws IOException {
    Path format = Files.createFile(data.resolve("FORMAT"));
    Files.setLastModifiedTime(format, FileTime.fromMillis(START_MILLIS - 60_000));

    ServerProcess process = process(ServerProcessTest::copy);

    assertEquals(START_MILLIS - 60_000, process.saves().lastMillis());
    assertEquals(Checkpoints.NONE, process.lastMillis());
  }

  @Test
  void peersBgsave_isDatedByThePeer_alsoAfterARestart() throws Exception {
    ServerProcess process = process(ServerProcessTest::copy);
    CompletableFuture<Boolean> isMade = new CompletableFuture<>();

    process.make(START_MILLIS + 7, true, isMade::complete);

    assertTrue(isMade.get(10, TimeUnit.SECONDS));
    assertEquals(START_MILLIS + 7, process.lastMillis());
    assertEquals(START_MILLIS + 7, process(ServerProcessTest::copy).lastMillis());
  }

  @Test
  void peersBgsave_withAMemberDown_isNoSuccess() throws Exception {
    ServerProcess process = process(ServerProcessTest::copy);
    CompletableFuture<Boolean> isMade = new CompletableFuture<>();

    process.make(START_MILLIS, false, isMade::complete);

    assertTrue(isMade.get(10, TimeUnit.SECONDS));
    assertTrue(process.saves().lastFailed());
  }
}
