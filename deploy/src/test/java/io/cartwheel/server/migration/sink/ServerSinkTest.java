package io.cartwheel.server.migration.sink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** What the sink does about errors, against a server that answers as the test says. */
class ServerSinkTest {
  private static final String UNSURE = "-NOQUORUM the write may still take effect";
  private static final Part LONG = new Part.Text(new byte[2 << 20]);

  /** The replies to the next commands of a name; all others get 1. */
  private final Map<String, Queue<String>> replies = new HashMap<>();

  private final List<String> received = Collections.synchronizedList(new ArrayList<>());
  private final List<Problem> problems = new ArrayList<>();
  private final Report report = new Report(problems::add, warning -> {});

  private void answer(String command, String... with) {
    replies.put(command, new ArrayDeque<>(List.of(with)));
  }

  private void copy(ValueKind kind, Part part) throws IOException {
    answer("INFO", "+");
    try (FakeRedis server = new FakeRedis(this::replyTo);
        ServerSink sink = ServerSink.open(server.url(), null, report)) {
      received.clear();
      new Transfer(sink, report)
          .copy(
              new RdbRecord.Key(0, new byte[] {'k'}, 0, kind, Parts.of(List.of(part))),
              OnConflict.REPLACE);
      sink.flush();
    }
  }

  private String replyTo(List<String> words) {
    received.add(words.get(0));
    String reply = replies.getOrDefault(words.get(0), new ArrayDeque<>()).poll();
    return Objects.requireNonNullElse(reply, ":1");
  }

  @Test
  void smallKey_isSentAgainAfterATransientError() throws IOException {
    answer("SET", UNSURE, "-BUSY stalled");

    copy(ValueKind.STRING, new Part.Text(new byte[1]));

    assertEquals(List.of("SET", "SET", "SET"), received);
    assertEquals(1, report.count(Report.Outcome.WRITTEN));
  }

  @Test
  void fullDisk_endsTheMigration() {
    answer("SET", "-MISCONF disks are nearly full");

    assertThrows(
        ErrorReplyException.class, () -> copy(ValueKind.STRING, new Part.Text(new byte[1])));
  }

  @Test
  void batchOfASet_isRepeated() throws IOException {
    answer("SADD", UNSURE);

    copy(ValueKind.SET, LONG);

    assertEquals(List.of("SET", "UNLINK", "SADD", "SADD", "DEL"), received);
    assertEquals(List.of(), problems);
  }

  @Test
  void batchOfAListThatMayHaveBeenApplied_isNotRepeated_andTheKeyIsRemoved() throws IOException {
    answer("RPUSH", UNSURE);

    copy(ValueKind.LIST, LONG);

    assertEquals(List.of("SET", "UNLINK", "RPUSH", "UNLINK", "DEL"), received);
    assertEquals(Problem.Reason.REFUSED, problems.get(0).reason());
  }

  @Test
  void keyOfAFile_expiresByTheTargetsClock_notByThisMachines() throws IOException {
    answer("INFO", "+");
    answer("TIME", "*2\r\n:1000\r\n:0");
    try (FakeRedis server = new FakeRedis(this::replyTo);
        ServerSink sink = ServerSink.open(server.url(), null, report)) {
      for (long expiryMillis : List.of(999_000L, 9_000_000L)) {
        Parts value = Parts.of(List.of(new Part.Text(new byte[1])));
        new Transfer(sink, report)
            .copyUnlessExpired(
                new RdbRecord.Key(0, new byte[1], expiryMillis, ValueKind.STRING, value),
                OnConflict.KEEP);
      }
      sink.flush();
    }

    assertEquals(1, report.count(Report.Outcome.EXPIRED));
    assertEquals(1, report.count(Report.Outcome.WRITTEN));
  }
}
