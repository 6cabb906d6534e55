package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Report.Outcome;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter.Mode;
import io.cartwheel.server.migration.sink.BatchWriter.Step;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Writes the keys of an import job in batches, which the cluster marks as imported. The stored
 * position carries the counts of the current full copy, so that the next one, on whichever node,
 * can take them back and count no key twice.
 */
public final class BatchSink implements KeySink {
  /** What a transaction takes of the node's memory, about, beside the data. */
  private static final int KEY_COST_BYTES = 4 << 10;

  private static final int ELEMENT_COST_BYTES = 512;
  private static final int BATCH_COST_BYTES = 4 << 20;

  private static final List<Outcome> RECOUNTED =
      List.of(Outcome.WRITTEN, Outcome.KEPT, Outcome.REPLACED);

  private final BatchWriter writer;
  private final TargetLimits limits;
  private final SortSpace sortSpace;
  private final Report report;
  private final Map<Outcome, Long> counts = new EnumMap<>(Outcome.class);
  private List<Step> batch = new ArrayList<>();
  private Mode mode = Mode.PLAIN;
  private long costBytes;
  private boolean hasEarlierKeys;
  private KeptKeys kept = KeptKeys.IGNORED;

  /** Kept keys wait here, because the callback for a batch's results cannot do I/O. */
  private final Queue<ValueHead> newlyKept = new ArrayDeque<>();

  /** The first result of the current large key that is not plain success. */
  private String largeKeyResult = BatchWriter.APPLIED;

  /** Closes the writer when it is closed. */
  public BatchSink(BatchWriter writer, TargetLimits limits, SortSpace sortSpace, Report report) {
    this.writer = writer;
    this.limits = limits;
    this.sortSpace = sortSpace;
    this.report = report;
    RECOUNTED.forEach(one -> counts.put(one, writer.firstPosition().number(one.text())));
  }

  /** Sets who is told of kept keys; by default nobody is. */
  public BatchSink reportingTo(KeptKeys listener) {
    kept = listener;
    return this;
  }

  /** A position that has only the counts: whoever finds it begins a full copy. */
  public Status.Line position() {
    Status.Line position = new Status.Line();
    RECOUNTED.forEach(outcome -> position.put(outcome.text(), counts.getOrDefault(outcome, 0L)));
    return position;
  }

  @Override
  public boolean marksKeys() {
    return true;
  }

  @Override
  public void beginFullCopy() throws IOException {
    flush();
    hasEarlierKeys = !writer.isNew();
    for (Outcome outcome : RECOUNTED) {
      // After a takeover, the report can be a moment older than the position.
      report.add(outcome, -Math.min(report.count(outcome), counts.getOrDefault(outcome, 0L)));
    }
    counts.clear();
    writer.submit(List.of(Step.moveTo(this::position)), Mode.RESYNC);
  }

  @Override
  public void endFullCopy() throws IOException {
    flush();
    if (hasEarlierKeys) {
      report.add(Outcome.DELETED, writer.deleteEarlierGenerations());
    }
  }

  @Override
  public void write(RdbRecord.Key key, OnConflict onConflict) throws IOException {
    if (key.database() >= limits.databases()) {
      throw new SkippedKeyException(Problem.Reason.REFUSED, "the target has no such database");
    }
    Mode wanted =
        switch (onConflict) {
          case KEEP -> Mode.KEEP;
          case REPLACE -> Mode.REPLACE;
          case MIRROR -> Mode.PLAIN;
        };
    ValueHead head = ValueHead.read(key, limits.maxValueBytes());
    if (!head.isWhole()) {
      writeLarge(head, wanted);
    } else if (!head.parts().isEmpty() || onConflict == OnConflict.MIRROR) {
      add(wanted, key.database(), head.command(true), result -> onResult(head, result));
      costBytes += KEY_COST_BYTES + head.bytes() + (head.elements() - 1L) * ELEMENT_COST_BYTES;
      if (costBytes >= BATCH_COST_BYTES) {
        submit();
      }
    }
  }

  /** An incomplete key needs no marker: it counts as imported, so the next copy replaces it. */
  private void writeLarge(ValueHead head, Mode wanted) throws IOException {
    RdbRecord.Key key = head.key();
    String conflict = delete(key.database(), key.name(), wanted);
    if (!conflict.equals(BatchWriter.APPLIED) && !conflict.equals(BatchWriter.REPLACED)) {
      onResult(head, conflict);
      reportKept();
      return;
    }
    ElementCommands value = new ElementCommands(head, sortSpace, report);
    try (value) {
      writeElements(key, value);
    } catch (TooLargeException | SkippedKeyException e) {
      String unusedResult = delete(key.database(), key.name(), Mode.PLAIN);
      throw e;
    }
    count(key.database(), key.name(), Outcome.WRITTEN, conflict);
    if (value.hasPendingEntries()) {
      List<List<?>> groups =
          List.of(List.of("SELECT", key.database()), List.of("XINFO", "GROUPS", key.name()));
      value.checkPendingEntries(writer.callRepeatable(groups));
    }
  }

  private void writeElements(RdbRecord.Key key, ElementCommands value) throws IOException {
    largeKeyResult = BatchWriter.APPLIED;
    Mode wanted = Mode.PLAIN;
    for (List<List<?>> commands = value.nextBatch();
        !commands.isEmpty() && largeKeyResult.isEmpty();
        commands = value.nextBatch()) {
      for (List<?> command : commands) {
        add(wanted, key.database(), command, this::onLargeKeyResult);
      }
      submit();
      wanted = Mode.UPDATE;
    }
    flush();
    if (!largeKeyResult.isEmpty()) {
      throw new SkippedKeyException(Problem.Reason.REFUSED, largeKeyResult);
    }
  }

  private void onLargeKeyResult(String result) {
    largeKeyResult = largeKeyResult.isEmpty() ? result : largeKeyResult;
  }

  /** Deletes a key, unless a client has written it. */
  public void deleteImported(int database, byte[] name) throws IOException {
    count(database, name, Outcome.DELETED, delete(database, name, Mode.KEEP));
  }

  private String delete(int database, byte[] name, Mode wanted) throws IOException {
    List<String> result = new ArrayList<>();
    add(wanted, database, List.of("DEL", name), result::add);
    flush();
    return result.get(0);
  }

  private void add(Mode wanted, int database, List<?> words, Consumer<String> onResult)
      throws IOException {
    if (wanted != mode) {
      submit();
      mode = wanted;
    }
    batch.add(new Step(database, words, this::position, onResult));
  }

  private void submit() throws IOException {
    List<Step> full = batch;
    batch = new ArrayList<>();
    costBytes = 0;
    if (!full.isEmpty()) {
      writer.submit(full, mode);
      reportKept();
    }
  }

  private void onResult(ValueHead head, String result) {
    count(
        head.key().database(),
        head.key().name(),
        head.parts().isEmpty() ? Outcome.DELETED : Outcome.WRITTEN,
        result);
    if (result.equals(BatchWriter.KEPT)) {
      newlyKept.add(head);
    }
  }

  private void reportKept() throws IOException {
    while (!newlyKept.isEmpty()) {
      kept.add(newlyKept.remove().wholeKey());
    }
  }

  private void count(int database, byte[] name, Outcome success, String result) {
    switch (result) {
      case BatchWriter.APPLIED -> count(success);
      case BatchWriter.KEPT -> count(Outcome.KEPT);
      case BatchWriter.REPLACED -> {
        count(success);
        count(Outcome.REPLACED);
      }
      default -> report.add(new Problem(Problem.Reason.REFUSED, database, name, result));
    }
  }

  private void count(Outcome outcome) {
    counts.merge(outcome, 1L, Long::sum);
    report.add(outcome);
  }

  /** Libraries have no marks, so one of the same name is always replaced. */
  @Override
  public void write(RdbRecord.Library library, OnConflict onConflict) throws IOException {
    List<List<?>> load = List.of(List.of("FUNCTION", "LOAD", "REPLACE", library.code()));
    if (writer.callRepeatable(load) instanceof Reply.Error error) {
      report.add(Transfer.problemOf(library, error.text()));
    }
  }

  @Override
  public void flush() throws IOException {
    submit();
    writer.flush();
    reportKept();
    kept.flush();
  }

  @Override
  public void close() throws IOException {
    writer.close();
  }
}
