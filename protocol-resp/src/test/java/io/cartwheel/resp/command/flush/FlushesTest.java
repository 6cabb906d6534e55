package io.cartwheel.resp.command.flush;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cartwheel.cluster.kit.SimulatedTime;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.ring.PartitionSet;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.fake.InMemoryCoordinator;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Flushes that overlap, on a coordinator whose writes take a while. */
class FlushesTest {
  private static final int KEYS = 2_000;
  private static final long WRITE_MILLIS = 500;

  private final Console console = new Console();
  private final SimulatedTime time = new SimulatedTime(1);
  private final Flushes flushes =
      new Flushes(
          console.faults,
          console.ring.flushes()::readKeyspaces,
          console.ring.flushes()::takeCutoff,
          time.newLoop(),
          time,
          console.frontMetrics());
  private final Logger logger = (Logger) LoggerFactory.getLogger(FlushProgress.class);
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private int writes;
  private int inFlight;
  private int mostInFlight;

  @BeforeEach
  void fill() {
    for (int i = 0; i < KEYS; i++) {
      console.line("SET key" + i + " v");
    }
    slowDown();
    log.start();
    logger.addAppender(log);
    logger.setLevel(ch.qos.logback.classic.Level.INFO);
    logger.setAdditive(false);
  }

  @AfterEach
  void restoreLog() {
    logger.detachAppender(log);
    logger.setLevel(null);
    logger.setAdditive(true);
  }

  private void slowDown() {
    console.faults.answers =
        answer -> {
          writes++;
          mostInFlight = Math.max(mostInFlight, ++inFlight);
          time.afterMillis(
              WRITE_MILLIS,
              () -> {
                inFlight--;
                answer.run();
              });
        };
  }

  private void set(String key) {
    console.faults.answers = Runnable::run;
    console.line("SET " + key + " v");
    slowDown();
  }

  private List<Reply> start(int database) {
    List<Reply> reply = new ArrayList<>();
    flushes.start(
        new Flushes.Request(
            database,
            InMemoryCoordinator.PARTITIONS,
            PartitionSet.ALL,
            ReadOnlyKeys.NONE,
            new WriteLedger(console.faults)),
        reply::add);
    return reply;
  }

  private Reply await(List<Reply> reply) {
    assertTrue(time.runUntil(() -> !reply.isEmpty(), 60_000));
    return reply.get(0);
  }

  private List<String> logged() {
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  @Test
  void repeatedFlushes_shareTheirWork() {
    List<List<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      replies.add(start(0));
      time.advanceMillis(WRITE_MILLIS / 2);
    }

    replies.forEach(reply -> assertEquals(Reply.OK, await(reply)));

    assertEquals(":0\r\n", console.line("DBSIZE"));
    assertEquals(KEYS, writes);
    assertTrue(mostInFlight <= PageQueue.AT_ONCE * new PageSize().keys(), "" + mostInFlight);
  }

  @Test
  void laterFlush_deletesKeysThatWereWrittenBehindTheEarlierOne() {
    List<Reply> earlier = start(0);
    time.advanceMillis(10 * WRITE_MILLIS);
    for (int i = 0; i < 200; i++) {
      set("behind" + i);
    }
    assertEquals(List.of(), earlier);

    assertEquals(Reply.OK, await(start(0)));

    assertEquals(":0\r\n", console.line("DBSIZE"));
    assertEquals(List.of(Reply.OK), earlier);
  }

  @Test
  void flushOfAnotherDatabase_doesNotWaitForALongOne() {
    List<Reply> large = start(0);
    time.advanceMillis(WRITE_MILLIS);
    console.database = 1;
    set("k");

    assertEquals(Reply.OK, await(start(1)));

    assertEquals(":0\r\n", console.line("DBSIZE"));
    assertEquals(List.of(), large);
  }

  @Test
  void flushBeyondTheLimit_isRefused_untilOthersHaveEnded() {
    List<List<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < Flushes.MAX_FLUSHES; i++) {
      replies.add(start(0));
    }

    assertEquals(new Reply.Error("BUSY 1024 flushes are under way at this node"), await(start(0)));

    assertEquals(
        Collections.nCopies(replies.size(), Reply.OK), replies.stream().map(this::await).toList());
    assertEquals(Reply.OK, await(start(0)));
  }

  @Test
  void longFlush_showsItsProgress_inInfoAndTheLog() {
    List<Reply> reply = start(0);
    time.advanceMillis(1_200);

    String info = console.line("INFO stats");
    assertTrue(info.contains("flushes_in_progress:1\r\nflush_partitions_left:16\r\n"), info);
    assertTrue(info.matches("(?s).*flushed_keys:[1-9].*"), info);
    assertEquals(Reply.OK, await(reply));
    List<String> lines = logged();
    assertTrue(lines.get(0).startsWith("FLUSHDB of database 0 is under way: "), lines::toString);
    assertTrue(
        lines.get(lines.size() - 1).matches(".* has finished after \\d+ s, 2000 keys deleted"),
        lines::toString);

    assertEquals(Reply.OK, await(start(0)));
    time.advanceMillis(60_000);
    assertEquals(lines, logged(), "a quick flush is not logged");
  }

  @Test
  void nodeThatStaysBusy_failsThePartition_andTheLogSaysSo() {
    console.faults.fail("key1", new Failure.Busy("too much to do"), Integer.MAX_VALUE);

    String error = ((Reply.Error) await(start(0))).text();

    assertTrue(error.startsWith("NOQUORUM 1 of 16 partitions"), error);
    assertTrue(logged().get(logged().size() - 1).endsWith(error), logged()::toString);
  }

  @Test
  void flushThatArrivesDuringAStop_neitherEndsNorDelaysIt() {
    List<Reply> stopped = start(0);
    time.advanceMillis(WRITE_MILLIS / 2);
    List<Reply> stop = new ArrayList<>();

    flushes.stop(() -> stop.add(Reply.OK));
    assertEquals(List.of(), stop, "deletions are in flight");
    List<Reply> later = start(0);

    assertEquals(Reply.OK, await(stop));
    assertTrue(((Reply.Error) stopped.get(0)).text().contains("RING FLUSH STOP"));
    assertEquals(List.of(), later);
    assertEquals(Reply.OK, await(later));
    assertEquals(":0\r\n", console.line("DBSIZE"));
  }
}
