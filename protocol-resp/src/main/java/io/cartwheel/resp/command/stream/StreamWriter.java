package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.rdb.Part;
import java.util.ArrayList;
import java.util.List;

/** Turns a stream into the parts of Redis's format. */
public final class StreamWriter {
  private StreamWriter() {}

  /** Throws what the draft does. */
  public static List<Part> parts(Draft key) {
    StreamKey stream = new StreamKey(key);
    List<Part> parts = nodesOf(Entry.in(stream.all()));
    Totals totals = stream.totals();
    parts.add(
        new Part.StreamTotals(
            totals.lastId().toEntryId(), totals.maxDeletedId().toEntryId(), totals.added()));
    Together.map(Group.allOf(stream), StreamWriter::partsOf).forEach(parts::addAll);
    return parts;
  }

  /** Entries of one ID stay together: two nodes cannot have the same base. */
  private static List<Part> nodesOf(List<Entry> entries) {
    List<Part> nodes = new ArrayList<>();
    List<Part.StreamEntry> node = new ArrayList<>();
    Entry previous = null;
    for (Entry entry : entries) {
      if (previous == null
          || !(entry.node().equals(previous.node()) || entry.id().equals(previous.id()))) {
        node = new ArrayList<>();
        nodes.add(new Part.Entries(node));
      }
      node.add(new Part.StreamEntry(entry.id().toEntryId(), entry.fields()));
      previous = entry;
    }
    return nodes;
  }

  private static List<Part> partsOf(Group group) {
    byte[] name = group.name();
    Backlog.Position position = group.backlog().position();
    List<Part> parts = new ArrayList<>();
    parts.add(new Part.Group(name, position.lastId().toEntryId(), position.entriesRead()));
    PendingList pending = group.pending();
    for (Pending one : pending.read(pending.within(Interval.ALL))) {
      parts.add(
          new Part.Pending(
              name, one.consumer(), one.id().toEntryId(), one.deliveredMillis(), one.deliveries()));
    }
    group
        .consumers()
        .forEach((consumer, times) ->
            parts.add(
                new Part.GroupConsumer(name, consumer, times.seenMillis(), times.activeMillis())));
    return parts;
  }
}
