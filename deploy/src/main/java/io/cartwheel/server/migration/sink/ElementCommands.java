package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.transfer.CommandBatch;
import io.cartwheel.resp.transfer.PartWriter;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a value of any size into ordinary commands, a batch of elements at a time. The expiry comes
 * last, or later batches could re-create an expired key without one.
 */
final class ElementCommands implements Closeable {
  /** ElastiCache Serverless refuses a request of more than 3,999 arguments. */
  private static final int REDIS_BATCH_ARGUMENTS = 3_900;

  private final RdbRecord.Key key;

  /** The key's name at the target once it is complete. */
  private final byte[] finalName;

  private final Parts source;
  private final @Nullable SortedElements sorted;
  private final CollectionType type;
  private final PartWriter writer;
  private final int batchArguments;
  private final Report report;

  /** Elements that are read from the source, and in no batch yet. */
  private long unwritten;

  private boolean hasEnded;

  /**
   * The commands of an import.
   *
   * @param sortSpace null to keep the source's order. A small value keeps it too, since a small
   *     hash shows its fields in the order in which they were added.
   */
  ElementCommands(ValueHead head, @Nullable SortSpace sortSpace, Report report) {
    this(head, head.key().name(), sortSpace, Integer.MAX_VALUE, report);
  }

  private ElementCommands(
      ValueHead head,
      byte[] finalName,
      @Nullable SortSpace sortSpace,
      int batchArguments,
      Report report) {
    this.finalName = finalName;
    this.batchArguments = batchArguments;
    this.key = head.key();
    this.source = head.wholeValue();
    this.report = report;
    this.sorted =
        sortSpace != null && !head.isWhole() && SortedElements.canSort(key.kind())
            ? new SortedElements(this::read, key.kind(), sortSpace)
            : null;
    Path spoolDirectory =
        sortSpace != null ? sortSpace.directory() : Path.of(System.getProperty("java.io.tmpdir"));
    this.type = DataTypes.collection(key.kind());
    this.writer =
        type.writer(
            sorted != null ? sorted : this::read,
            new PartWriter.Limits(spoolDirectory, head.maxValueBytes()));
  }

  static ElementCommands forRedis(ValueHead head, byte[] finalName, Report report) {
    return new ElementCommands(head, finalName, null, REDIS_BATCH_ARGUMENTS, report);
  }

  private @Nullable Part read() throws IOException {
    Part part = source.next();
    if (part != null) {
      count(ValueHead.elementsOf(part), 0);
    }
    return part;
  }

  private void count(long read, long written) {
    unwritten += read - written;
    report.advanceElements(read, written);
  }

  /** Empty at the end. */
  List<List<?>> nextBatch() throws IOException {
    Retries.checkCancelled();
    CommandBatch batch = new CommandBatch(type.clientCommands().add(), key.name(), batchArguments);
    while (!hasEnded && !batch.isFull()) {
      hasEnded = !writer.writeNext(batch);
      if (hasEnded && key.expiryMillis() != Part.NO_EXPIRY) {
        batch.addCommand("PEXPIREAT", key.name(), key.expiryMillis());
      }
    }
    batch.omissions().forEach(what -> reportIncomplete("without " + what));
    // A filter's chunks do not correspond to its parts, which therefore count at the end.
    count(0, hasEnded ? unwritten : batch.elements());
    return batch.commands();
  }

  /** As {@link PartWriter#isIdempotent}. */
  boolean isIdempotent() {
    return writer.isIdempotent();
  }

  @Override
  public void close() throws IOException {
    count(-unwritten, 0);
    if (sorted != null) {
      sorted.close();
    }
    writer.close();
  }

  /** Whether {@link #checkPendingEntries} has anything to check. */
  boolean hasPendingEntries() {
    return writer.pendingEntries() > 0;
  }

  /**
   * XCLAIM cannot make a deleted entry pending, so this reports how many are missing.
   *
   * @param groups the target's reply to XINFO GROUPS after the last batch
   */
  void checkPendingEntries(Reply groups) throws IOException {
    long missing = writer.pendingEntries();
    for (Reply group : groups instanceof Reply.Array all ? all.items() : List.<Reply>of()) {
      missing -= Replies.number(Replies.field(Replies.fields(group), "pending"));
    }
    if (missing > 0) {
      reportIncomplete(
          missing + " pending entries are left out, because their entries are deleted");
    }
  }

  private void reportIncomplete(String detail) {
    report.add(new Problem(Problem.Reason.INCOMPLETE, key.database(), finalName, detail));
  }
}
