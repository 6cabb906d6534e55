package io.cartwheel.resp.transfer;

import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Writes a stream: an XADD for each entry, and then its totals and its consumer groups. */
public final class EntryWriter implements PartWriter {
  private final Parts source;
  private long streamLength;
  private EntryId topId = EntryId.ZERO;
  private long pendingEntries;

  public EntryWriter(Parts source) {
    this.source = source;
  }

  @Override
  public boolean writeNext(CommandBatch batch) throws IOException {
    Part part = source.next();
    if (part instanceof Part.Entries node) {
      node.entries().forEach(entry -> addEntry(entry, batch));
    } else if (part != null) {
      addState(part, batch);
      batch.count(1, part.sizeBytes());
    }
    return part != null;
  }

  private void addEntry(Part.StreamEntry entry, CommandBatch batch) {
    // The two sides of a network partition can each have added an entry with this ID.
    if (entry.id().equals(topId)) {
      batch.omit("a further entry with the ID " + topId + ", which XADD takes only once");
      return;
    }
    List<Object> words = new ArrayList<>(List.of("XADD", batch.key(), entry.id()));
    words.addAll(entry.fields());
    batch.addCommand(words.toArray());
    batch.count(1, entry.sizeBytes());
    streamLength++;
    topId = entry.id();
  }

  private void addState(Part part, CommandBatch batch) {
    byte[] name = batch.key();
    switch (part) {
      case Part.StreamTotals totals -> {
        if (streamLength == 0) {
          // No command just creates an empty stream.
          batch.addCommand("XGROUP", "CREATE", name, "group", "0", "MKSTREAM");
          batch.addCommand("XGROUP", "DESTROY", name, "group");
        }
        EntryId lastId = Collections.max(List.of(totals.lastId(), topId));
        long added = Math.max(streamLength, totals.entriesAdded());
        batch.addCommand(
            "XSETID", name, lastId, "ENTRIESADDED", added, "MAXDELETEDID", totals.maxDeletedId());
      }
      case Part.Group group -> {
        long read = group.entriesRead();
        batch.addCommand(
            "XGROUP", "CREATE", name, group.name(), group.lastId(), "ENTRIESREAD", read);
      }
      case Part.GroupConsumer consumer ->
          batch.addCommand("XGROUP", "CREATECONSUMER", name, consumer.group(), consumer.name());
      case Part.Pending one -> {
        List<Object> words =
            new ArrayList<>(List.of("XCLAIM", name, one.group(), one.consumer(), 0));
        Collections.addAll(words, one.id(), "TIME", one.deliveredMillis());
        Collections.addAll(words, "RETRYCOUNT", one.deliveries(), "FORCE", "JUSTID");
        batch.addCommand(words.toArray());
        pendingEntries++;
      }
      case Part.Entries _,
          Part.Text _,
          Part.Scored _,
          Part.Field _,
          Part.OfFilter _,
          Part.Unsupported _ -> {}
    }
  }

  @Override
  public boolean isIdempotent() {
    return false;
  }

  @Override
  public long pendingEntries() {
    return pendingEntries;
  }
}
