package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.RespInput;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.dialect.Dialect;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.BatchWriter.Step;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Applies the commands of one feed, in batches of whatever has arrived. A batch ends between the
 * source's transactions, unless one is too large.
 *
 * <p>What cannot be in a batch, such as a flush, is done between two: after all before it is
 * committed, and before the position moves past it. A successor may do that again, which is
 * harmless.
 *
 * <p>Only this object knows the {@link StaleKeys}, and the {@link RelativeExpiries} that the source
 * could not be asked about. While there are any, it stores positions without an offset, so that a
 * successor begins with a snapshot.
 */
final class CommandApplier implements Closeable {
  private static final int BATCH_COMMANDS = 1_000;
  private static final int BATCH_BYTES = 1 << 20;

  /** A transaction of the source is split where it exceeds so many batches. */
  private static final int TRANSACTION_BATCHES = 8;

  private static final int MAX_REFILL_BYTES = 64 << 10;
  private static final long IDLE_MILLIS = 200;

  private final RespInput in;
  private final Receiver.Feed feed;
  private final BatchWriter writer;
  private final Translator translator;
  private final Supplier<Status.Line> counts;
  private final Master master;
  private final Report report;
  private final RelativeExpiries expiries;
  private final StaleKeys stale;
  private final ReplayedKeys replayed;

  private List<Step> steps = new ArrayList<>();
  private final List<List<?>> messages = new ArrayList<>();
  private int database;
  private boolean isInTransaction;

  /** Whether positions are stored with their offset. */
  private boolean isResumable = true;

  /** The end of the last command that was read, and of the last that is committed. */
  private long readOffset;

  private long appliedOffset;

  /**
   * @param counts makes a position without an offset
   */
  CommandApplier(
      Receiver.Feed feed,
      int database,
      BatchWriter writer,
      Supplier<Status.Line> counts,
      Master master) {
    this.in = new RespInput(feed.spool.commands());
    this.feed = feed;
    this.database = database;
    this.writer = writer;
    this.counts = counts;
    this.master = master;
    this.translator = master.translator();
    this.report = master.report();
    this.expiries = new RelativeExpiries(master.url(), report);
    this.stale = new StaleKeys(report);
    this.replayed = new ReplayedKeys(master.options().copied());
    this.readOffset = feed.firstOffset;
    this.appliedOffset = feed.firstOffset;
  }

  /**
   * What the applier needs to know of its master.
   *
   * @param isLinked whether the link is up; otherwise a question would only wait for its timeout
   */
  record Master(
      String stream,
      Supplier<ServerUrl> url,
      BooleanSupplier isLinked,
      Translator translator,
      ReplicaOptions options,
      Report report) {}

  long appliedOffset() {
    return appliedOffset;
  }

  /** Up to where the cluster has the source's data, with exact expiries. */
  long settledOffset() {
    return Math.min(expiries.exactOffset(appliedOffset), stale.exactOffset());
  }

  /** Whether nothing more has arrived. */
  boolean isIdle() throws IOException {
    return !in.isReady();
  }

  /** Applies one batch, or waits a moment for it. Returns false if a new snapshot is needed. */
  boolean applyNext() throws IOException {
    if (master.isLinked().getAsBoolean()) {
      stale.askIfDue(master.url().get());
    }
    restoreDueKeys();
    if (isIdle()) {
      feed.spool.awaitBytes(IDLE_MILLIS);
      if (isIdle()) {
        expiries.close(); // Before the source's idle timeout does.
      }
    }
    for (int count = 0; hasRoom(count) && (isInTransaction || !isIdle()); count++) {
      LoggedCommand command = LoggedCommand.read(in, translator.maxValueBytes());
      if (!take(command, feed.firstOffset + in.offset())) {
        return false;
      }
      restoreDueKeys();
    }
    commit();
    return true;
  }

  private boolean hasRoom(int commands) {
    int batches = isInTransaction ? TRANSACTION_BATCHES : 1;
    return commands < batches * BATCH_COMMANDS
        && readOffset - appliedOffset < (long) batches * BATCH_BYTES;
  }

  private boolean take(LoggedCommand command, long endOffset) throws IOException {
    isInTransaction = command.has(0, "MULTI") || (isInTransaction && !command.has(0, "EXEC"));
    database = command.has(0, "SELECT") ? (int) command.number(1) : database;
    Problem omission = Dialect.omission(database, command);
    if (omission != null
        && omission.key() != null
        && translator.imports(database, omission.key())) {
      report.add(omission);
    }
    Effect effect = translator.translate(database, command, feed.server.field("redis_version"));
    switch (effect) {
      case Effect.Write write -> add(command, write.command(), endOffset);
      case Effect.Recopy recopy -> skip(recopy.problem(), endOffset);
      case Effect.Publish publish -> messages.add(publish.command().words());
      case Effect.Code code -> run(code.command());
      case Effect.Flush flush -> {
        commit();
        writer.deleteKeys(flush.database());
      }
      case Effect.Lost lost -> report.add(lost.problem());
      case Effect.Resync _ -> {
        report.warn(
            "the source has swapped databases or emptied slots, so all keys are copied again");
        return false;
      }
      case Effect.None _ -> {}
    }
    readOffset = endOffset;
    return true;
  }

  private void add(LoggedCommand original, LoggedCommand command, long endOffset)
      throws IOException {
    if (original.has(0, "EVAL")) {
      // A later EVALSHA may be applied by another node, and EVAL alone stores the script lazily.
      writer.callRepeatable(List.of(List.of("SCRIPT", "LOAD", command.words().get(1))));
    }
    int selected = database;
    long startOffset = readOffset;
    Step probe =
        replayed.onWrite(original, translator.keysOf(selected, command), positionAt(startOffset));
    if (probe != null) {
      steps.add(probe);
    }
    expiries.onWrite(selected, command);
    steps.add(
        new Step(
            selected,
            command.words(),
            positionAt(endOffset),
            result -> onResult(selected, original, command, startOffset, result)));
    report.advance(1, 0);
  }

  /** Results come in the order of the stream, which {@link StaleKeys} relies on. */
  private void onResult(
      int selected, LoggedCommand original, LoggedCommand sent, long offset, String result) {
    if (result.equals(BatchWriter.APPLIED)) {
      if (!stale.isEmpty()) {
        stale.onWrite(original, translator.keysOf(selected, sent), offset);
      }
    } else if (original.name().startsWith("EVAL")) {
      // The script may have written keys that it does not name.
      reportFailure(selected, original, result);
    } else {
      List<KeyName> keys = translator.keysOf(selected, sent);
      if (keys.size() == 1 && result.startsWith(BatchWriter.EVICTED)) {
        stale.addAbsent(keys.get(0), offset);
      } else {
        keys.forEach(key -> stale.add(key, detailOf(original, result), offset));
      }
    }
  }

  private void skip(Problem cause, long endOffset) {
    KeyName key = KeyName.of(cause.database(), Objects.requireNonNull(cause.key()));
    master.options().copied().onCopied(key, ValueKind.OTHER);
    long startOffset = readOffset;
    isResumable = false;
    steps.add(
        new Step(
            database,
            List.of(),
            positionAt(endOffset),
            result -> stale.add(key, cause.detail(), startOffset)));
  }

  private void restoreDueKeys() throws IOException {
    StreamOffset reached = new StreamOffset(feed.replicationId, readOffset);
    for (KeyDump dump = stale.takeDue(reached); dump != null; dump = stale.takeDue(reached)) {
      if (stale.isOnlyAbsent(dump.key()) && dump.payload().length <= MAX_REFILL_BYTES) {
        refill(dump);
      } else {
        commit();
        stale.resolve(dump.key(), dump.restore(writer, master.options()));
      }
    }
  }

  /**
   * Restores a key that a cache lacks as part of the current batch, because every new collection in
   * a cache comes this way. If the key exists by now, it was written whole meanwhile.
   */
  private void refill(KeyDump dump) throws IOException {
    KeyName key = dump.key();
    List<?> words =
        dump.payload().length == 0
            ? List.of()
            : List.of("RESTORE", key.bytes(), dump.expiryMillis(), dump.payload(), "ABSTTL");
    steps.add(
        new Step(
            key.database(),
            words,
            positionAt(readOffset),
            result ->
                stale.onRefilled(
                    key, result.startsWith("BUSYKEY") ? BatchWriter.APPLIED : result)));
    if (steps.size() >= BATCH_COMMANDS && !isInTransaction) {
      commit();
    }
  }

  private void run(LoggedCommand code) throws IOException {
    commit();
    if (code.isTooLarge()) {
      reportFailure(database, code, "it exceeds max-value-size");
      return;
    }
    Reply reply =
        code.has(0, "FUNCTION")
            ? master.options().libraries().apply(master.stream(), writer, code)
            : writer.callRepeatable(List.of(code.words()));
    if (reply instanceof Reply.Error error
        && !(code.has(1, "DELETE") && error.text().contains("not found"))) {
      reportFailure(database, code, error.text());
    }
  }

  private void reportFailure(int selected, LoggedCommand command, String error) {
    report.add(
        new Problem(
            Problem.Reason.COMMAND, selected, command.firstKey(), detailOf(command, error)));
  }

  private static String detailOf(LoggedCommand command, String error) {
    return command.name() + ": " + new ErrorReplyException(error).withoutArguments();
  }

  private void correctExpiries() throws IOException {
    Supplier<Status.Line> unfinished = positionAt(readOffset);
    for (RelativeExpiries.Expiry expiry : expiries.ask()) {
      List<?> words = List.of("PEXPIREAT", expiry.key(), expiry.atMillis());
      steps.add(new Step(expiry.database(), words, unfinished, result -> {}));
    }
  }

  private Supplier<Status.Line> positionAt(long offset) {
    int selected = database;
    boolean isExact = expiries.isExact();
    return () ->
        isResumable && isExact
            ? counts.get().put("id", feed.replicationId).put("offset", offset).put("db", selected)
            : counts.get();
  }

  void storePosition() throws IOException {
    writer.apply(List.of(Step.moveTo(positionAt(appliedOffset))));
  }

  private void commit() throws IOException {
    boolean wasExact = expiries.isExact();
    if (!wasExact && master.isLinked().getAsBoolean()) {
      correctExpiries();
    }
    if (readOffset != appliedOffset || !steps.isEmpty() || wasExact != expiries.isExact()) {
      List<Step> batch = steps;
      steps = new ArrayList<>();
      batch.add(Step.moveTo(positionAt(readOffset)));
      writer.apply(batch);
      replayed.onCommitted();
      appliedOffset = readOffset;
    }
    if (isResumable != stale.isEmpty()) {
      isResumable = stale.isEmpty();
      storePosition();
    }
    if (!messages.isEmpty()) {
      writer.callRepeatable(List.copyOf(messages));
      messages.clear();
    }
  }

  @Override
  public void close() throws IOException {
    expiries.close();
  }
}
