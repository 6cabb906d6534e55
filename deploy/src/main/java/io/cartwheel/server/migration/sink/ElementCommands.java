package io.cartwheel.server.migration.sink;

import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns a value of any size into ordinary commands, a batch of elements at a time. The expiry comes
 * last, or later batches could re-create an expired key without one.
 */
final class ElementCommands implements Closeable {
  private static final int BATCH_BYTES = 512 << 10;
  private static final int ELEMENT_OVERHEAD_BYTES = 64;

  private final RdbRecord.Key key;
  private final Parts source;
  private final @Nullable SortedElements sorted;
  private final @Nullable FilterChunks filter;
  private final Report report;

  /** Elements that are read from the source, and in no batch yet. */
  private long unwritten;

  /** The arguments of the batch's RPUSH, SADD, ZADD or HSET, and its other commands. */
  private final List<Object> elements = new ArrayList<>();

  private List<List<?>> commands = new ArrayList<>();
  private long batchBytes;
  private boolean hasEnded;

  private long streamLength;
  private EntryId topId = EntryId.ZERO;
  private long pendingEntries;

  /**
   * @param sortSpace null to keep the source's order. A small value keeps it too, since a small
   *     hash shows its fields in the order in which they were added.
   */
  ElementCommands(ValueHead head, @Nullable SortSpace sortSpace, Report report) {
    this.key = head.key();
    this.source = head.wholeValue();
    this.report = report;
    this.sorted =
        sortSpace != null && !head.isWhole() && SortedElements.canSort(key.kind())
            ? new SortedElements(this::read, key.kind(), sortSpace)
            : null;
    Path spoolDirectory =
        sortSpace != null ? sortSpace.directory() : Path.of(System.getProperty("java.io.tmpdir"));
    this.filter =
        key.kind() == ValueKind.BLOOM
            ? new FilterChunks(this::read, spoolDirectory, head.maxValueBytes())
            : null;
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
    commands = new ArrayList<>();
    elements.clear();
    batchBytes = 0;
    long batchElements = 0;
    while (!hasEnded && batchBytes < BATCH_BYTES) {
      Part part = filter != null ? null : sorted == null ? read() : sorted.next();
      FilterChunks.Chunk chunk = filter == null ? null : filter.next();
      hasEnded = part == null && chunk == null;
      if (part != null) {
        add(part);
        batchElements += ValueHead.elementsOf(part);
      } else if (chunk != null) {
        command(addCommand(), key.name(), chunk.cursor(), chunk.bytes());
        onAdded(chunk.bytes().length);
      } else if (key.expiryMillis() != Part.NO_EXPIRY) {
        command("PEXPIREAT", key.name(), key.expiryMillis());
      }
    }
    if (!elements.isEmpty()) {
      List<Object> words = new ArrayList<>(List.of(addCommand(), key.name()));
      words.addAll(elements);
      commands.add(0, words);
    }
    // A filter's chunks do not correspond to its parts, which therefore count at the end.
    count(0, hasEnded ? unwritten : batchElements);
    return commands;
  }

  private String addCommand() {
    return DataTypes.collection(key.kind()).clientCommands().add();
  }

  @Override
  public void close() throws IOException {
    count(-unwritten, 0);
    if (sorted != null) {
      sorted.close();
    }
    if (filter != null) {
      filter.close();
    }
  }

  /** Whether {@link #checkPendingEntries} has anything to check. */
  boolean hasPendingEntries() {
    return pendingEntries > 0;
  }

  /**
   * XCLAIM cannot make a deleted entry pending, so this reports how many are missing.
   *
   * @param groups the target's reply to XINFO GROUPS after the last batch
   */
  void checkPendingEntries(RdbRecord.Key written, Reply groups) throws IOException {
    long missing = pendingEntries;
    for (Reply group : groups instanceof Reply.Array all ? all.items() : List.<Reply>of()) {
      missing -= Replies.number(Replies.field(Replies.fields(group), "pending"));
    }
    if (missing > 0) {
      String detail = missing + " pending entries are left out, because their entries are deleted";
      report.add(
          new Problem(Problem.Reason.INCOMPLETE, written.database(), written.name(), detail));
    }
  }

  private void add(Part part) {
    if (part instanceof Part.Entries node) {
      for (Part.StreamEntry entry : node.entries()) {
        List<Object> words = new ArrayList<>(List.of("XADD", key.name(), entry.id()));
        words.addAll(entry.fields());
        commands.add(words);
        streamLength++;
        topId = entry.id();
        onAdded(entry.sizeBytes());
      }
      return;
    } else if (part instanceof Part.Text text) {
      elements.add(text.bytes());
    } else if (part instanceof Part.Scored scored) {
      Collections.addAll(elements, RedisNumbers.format(scored.score()), scored.member());
    } else if (part instanceof Part.Field field) {
      Collections.addAll(elements, field.name(), field.value());
      if (field.expiryMillis() != Part.NO_EXPIRY) {
        command("HPEXPIREAT", key.name(), field.expiryMillis(), "FIELDS", 1, field.name());
      }
    } else {
      addStreamState(part);
    }
    onAdded(part.sizeBytes());
  }

  private void addStreamState(Part part) {
    byte[] name = key.name();
    if (part instanceof Part.StreamTotals totals) {
      if (streamLength == 0) {
        // No command just creates an empty stream.
        command("XGROUP", "CREATE", name, "group", "0", "MKSTREAM");
        command("XGROUP", "DESTROY", name, "group");
      }
      EntryId lastId = Collections.max(List.of(totals.lastId(), topId));
      long added = Math.max(streamLength, totals.entriesAdded());
      command("XSETID", name, lastId, "ENTRIESADDED", added, "MAXDELETEDID", totals.maxDeletedId());
    } else if (part instanceof Part.Group group) {
      long read = group.entriesRead();
      command("XGROUP", "CREATE", name, group.name(), group.lastId(), "ENTRIESREAD", read);
    } else if (part instanceof Part.GroupConsumer consumer) {
      command("XGROUP", "CREATECONSUMER", name, consumer.group(), consumer.name());
    } else if (part instanceof Part.Pending one) {
      List<Object> words = new ArrayList<>(List.of("XCLAIM", name, one.group(), one.consumer(), 0));
      Collections.addAll(words, one.id(), "TIME", one.deliveredMillis());
      Collections.addAll(words, "RETRYCOUNT", one.deliveries(), "FORCE", "JUSTID");
      commands.add(words);
      pendingEntries++;
    }
  }

  private void command(Object... words) {
    commands.add(List.of(words));
  }

  private void onAdded(long bytes) {
    batchBytes += bytes + ELEMENT_OVERHEAD_BYTES;
  }
}
