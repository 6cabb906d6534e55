package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.report.Status;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies one stream of commands to the cluster exactly once. For one thread.
 *
 * <p>Each batch is a transaction that also compares and advances the stream's stored position. So a
 * batch whose outcome is unknown is simply sent again, and a writer that another has overtaken can
 * change nothing. One batch is under way while the caller prepares the next.
 */
public final class BatchWriter implements Closeable {
  /** The result of a command that has simply been applied. */
  public static final String APPLIED = "";

  /** The results of a command that has met a key which a client wrote. */
  static final String KEPT = "KEPT";

  static final String REPLACED = "REPLACED";

  /** Begins the result of a command that was refused because a cache lacks one of its keys. */
  public static final String EVICTED = "EVICTED";

  /** What a batch does beside its commands. */
  enum Mode {
    /** Nothing: its commands apply like a client's. */
    PLAIN,
    /** It refuses commands that build on a key which a cache lacks. */
    UPDATE,
    /** It skips commands on keys that a client has written. */
    KEEP,
    /** It tells of commands on such keys. */
    REPLACE,
    /** It begins a new generation of imported keys. */
    RESYNC
  }

  /**
   * A command of a batch.
   *
   * @param words empty for a step that only moves the position
   * @param position where the stream is after this step
   * @param onResult takes one of the results above, or an error's text, after the commit
   */
  public record Step(
      int database, List<?> words, Supplier<Status.Line> position, Consumer<String> onResult) {
    public static Step moveTo(Supplier<Status.Line> position) {
      return new Step(0, List.of(), position, result -> {});
    }
  }

  /** Nothing was done, because another writer has moved the stream on, or the job is closed. */
  public static final class OvertakenException extends IOException {
    private static final long serialVersionUID = 1;

    OvertakenException(String text) {
      super(text);
    }
  }

  /**
   * @param indexes of each step among the transaction's commands; -1 if it has none
   */
  private record Batch(List<Step> steps, Mode mode, int[] indexes) {}

  private final PatientClient client;
  private final String jobId;
  private final String stream;
  private final Status.Line firstPosition;
  private long version;
  private @Nullable Batch underWay;

  BatchWriter(PatientClient client, String jobId, String stream) throws IOException {
    this.client = client;
    this.jobId = jobId;
    this.stream = stream;
    List<Reply> stored = Replies.items(client.ask("IMPORTER", "POSITION", jobId, stream), 2);
    this.version = Replies.number(stored.get(0));
    this.firstPosition =
        Replies.isNull(stored.get(1))
            ? new Status.Line()
            : Status.Line.parse(Replies.text(stored.get(1)));
  }

  /** The position when this writer was opened; empty if there was none. */
  public Status.Line firstPosition() {
    return firstPosition;
  }

  /** Whether the stream has had no batch, from any writer. */
  public boolean isNew() {
    return version == 0 && underWay == null;
  }

  /** Applies one or more steps, and returns when their results have been told. */
  public void apply(List<Step> steps) throws IOException {
    submit(steps, Mode.UPDATE);
    flush();
  }

  /** Stores the position of a stream without keys, also if the earlier one was lost. */
  public void store(Status.Line position) throws IOException {
    submit(List.of(Step.moveTo(() -> position)), Mode.RESYNC);
    flush();
  }

  /** Waits for the previous batch, and sends this one. */
  void submit(List<Step> steps, Mode mode) throws IOException {
    flush();
    // The cluster recognizes a repeated batch by its position, so no two may have the same.
    Status.Line position = steps.get(steps.size() - 1).position.get();
    List<Object> advance = new ArrayList<>(List.of("IMPORTER", "ADVANCE", jobId, stream, version));
    advance.add(position.put("batch", UUID.randomUUID()).toString());
    advance.addAll(mode == Mode.PLAIN ? List.of() : List.of(mode));
    List<List<?>> commands = new ArrayList<>(List.of(List.of("MULTI"), advance));
    int first = commands.size();
    int[] indexes = new int[steps.size()];
    int database = -1;
    for (int i = 0; i < steps.size(); i++) {
      Step step = steps.get(i);
      indexes[i] = -1;
      if (!step.words.isEmpty()) {
        if (step.database != database) {
          database = step.database;
          commands.add(List.of("SELECT", database));
        }
        indexes[i] = commands.size() - first;
        commands.add(step.words);
      }
    }
    commands.add(List.of("EXEC"));
    client.send(commands);
    underWay = new Batch(steps, mode, indexes);
  }

  /** Waits for the batch that is under way, if any. */
  void flush() throws IOException {
    Batch batch = underWay;
    if (batch == null) {
      return;
    }
    underWay = null;
    Reply reply = unlessOvertaken(client.receive());
    if (reply instanceof Reply.Error error) {
      onRefused(batch, error.text());
      return;
    }
    version++;
    Map<Integer, String> notes = new HashMap<>();
    for (Reply note : Replies.items(reply)) {
      List<Reply> pair = Replies.items(note, 2);
      notes.put((int) Replies.number(pair.get(0)), Replies.text(pair.get(1)));
    }
    for (int i = 0; i < batch.steps.size(); i++) {
      batch.steps.get(i).onResult.accept(notes.getOrDefault(batch.indexes[i], APPLIED));
    }
  }

  /** The batch is too large, or has a command that cannot be in one. Halving finds out which. */
  private void onRefused(Batch batch, String error) throws IOException {
    List<Step> steps = batch.steps;
    if (steps.size() > 1) {
      submit(steps.subList(0, steps.size() / 2), batch.mode);
      submit(steps.subList(steps.size() / 2, steps.size()), batch.mode);
      flush();
    } else if (steps.get(0).words.isEmpty()) {
      throw new IOException("the cluster refuses the import's position: " + error);
    } else {
      apply(List.of(Step.moveTo(steps.get(0).position)));
      steps.get(0).onResult.accept(new ErrorReplyException(error).withoutArguments());
    }
  }

  /**
   * Sends commands outside of a batch, possibly more than once. Returns the first error among their
   * replies, else the last reply.
   */
  public Reply callRepeatable(List<? extends List<?>> commands) throws IOException {
    flush();
    client.send(commands);
    return client.receive();
  }

  /** Deletes this stream's keys of earlier generations, and returns their number. */
  long deleteEarlierGenerations() throws IOException {
    return prune(List.of(), Long.MAX_VALUE);
  }

  /**
   * Deletes all of this stream's keys.
   *
   * @param database null for all
   */
  public void deleteKeys(@Nullable Integer database) throws IOException {
    long unusedCount = prune(List.of("FLUSH", database == null ? "ALL" : database), Long.MAX_VALUE);
  }

  /** Counts this stream's keys, but stops once it has found enough. */
  public long countKeys(long enough) throws IOException {
    return prune(List.of("COUNT"), enough);
  }

  private long prune(List<?> options, long enough) throws IOException {
    flush();
    long keys = 0;
    String cursor = "0";
    do {
      List<Object> words = new ArrayList<>(List.of("IMPORTER", "PRUNE", jobId, stream, version));
      words.add(cursor);
      words.addAll(options);
      List<Reply> page = Replies.items(unlessOvertaken(callRepeatable(List.of(words))), 2);
      cursor = Replies.text(page.get(0));
      keys += Replies.number(page.get(1));
    } while (!cursor.equals("0") && keys < enough);
    return keys;
  }

  private static Reply unlessOvertaken(Reply reply) throws OvertakenException {
    if (reply instanceof Reply.Error error && error.text().startsWith("STALE")) {
      throw new OvertakenException(error.text());
    }
    return reply;
  }

  /** A batch that is under way may still be applied. */
  @Override
  public void close() throws IOException {
    client.close();
  }
}
