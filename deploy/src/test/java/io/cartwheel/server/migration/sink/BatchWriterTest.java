package io.cartwheel.server.migration.sink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.server.client.FakeRedis;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class BatchWriterTest {
  /** Each transaction that the node has seen: version, position and keys. */
  private final List<String> batches = new CopyOnWriteArrayList<>();

  private final List<String> results = new ArrayList<>();

  @Test
  void batchWithAnUnknownOutcome_isSentAgainUnchanged() throws IOException {
    apply(batch -> batches.size() == 1 ? "-NOQUORUM" : "*1\r\n*2\r\n:2\r\n+WRONGTYPE", "a", "b");

    assertEquals(List.of(batches.get(0), batches.get(0)), batches);
    assertEquals(List.of("a=", "b=WRONGTYPE"), results);
  }

  @Test
  void refusedBatch_isHalved_untilOnlyTheCulpritIsLeftOut() throws IOException {
    apply(batch -> batch.contains("<b>") ? "-ERR too large" : "*0", "a", "b", "c");

    assertEquals(
        List.of(
            "7 at=c <a> <b> <c>",
            "7 at=a <a>",
            "8 at=c <b> <c>",
            "8 at=b <b>",
            "8 at=b",
            "9 at=c <c>"),
        batches.stream().map(batch -> batch.replaceFirst(" batch=\\S+", "")).toList());
    assertEquals(List.of("a=", "b=ERR too large", "c="), results);
  }

  @Test
  void overtakenWriter_stops() {
    assertThrows(
        BatchWriter.OvertakenException.class, () -> apply(batch -> "-STALE moved on", "a", "b"));

    assertEquals(1, batches.size());
    assertEquals(List.of(), results);
  }

  private void apply(Function<String, String> onExec, String... keys) throws IOException {
    Report report = new Report(problem -> {}, warning -> {});
    try (FakeRedis node = new FakeRedis(words -> answer(words, onExec));
        BatchWriter writer = new ImportTarget(node::url, "job", report).stream("0")) {
      writer.apply(Stream.of(keys).map(this::step).toList());
    }
  }

  private BatchWriter.Step step(String key) {
    return new BatchWriter.Step(
        0,
        List.of("INCR", key),
        () -> new Status.Line().put("at", key),
        result -> results.add(key + "=" + result));
  }

  private String answer(List<String> words, Function<String, String> onExec) {
    int last = batches.size() - 1;
    if (words.contains("POSITION")) {
      return "*2\r\n:7\r\n$-1";
    } else if (words.contains("EXEC")) {
      return onExec.apply(batches.get(last));
    } else if (words.contains("ADVANCE")) {
      batches.add(words.get(4) + " " + words.get(5));
    } else if (words.contains("INCR")) {
      batches.set(last, batches.get(last) + " <" + words.get(1) + ">");
    }
    return "+OK";
  }
}
