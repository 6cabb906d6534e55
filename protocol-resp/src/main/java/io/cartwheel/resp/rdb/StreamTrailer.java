package io.cartwheel.resp.rdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes what follows the nodes of a stream, in the form of Redis 7.0 that {@link StreamDecoder}
 * describes. Keeps the consumer groups in memory.
 */
final class StreamTrailer {
  private record GroupState(
      Part.Group group, List<Part.Pending> pending, SortedMap<byte[], Long> seenMillis) {}

  private final List<GroupState> groups = new ArrayList<>();
  private Part.@Nullable StreamTotals totals;
  private long length;
  private EntryId firstId = EntryId.ZERO;
  private EntryId topId = EntryId.ZERO;

  void add(Part part) {
    switch (part) {
      case Part.Entries node -> {
        firstId = length == 0 ? node.entries().get(0).id() : firstId;
        topId = node.entries().get(node.entries().size() - 1).id();
        length += node.entries().size();
      }
      case Part.StreamTotals given -> totals = given;
      case Part.Group group ->
          groups.add(
              new GroupState(group, new ArrayList<>(), new TreeMap<>(Arrays::compareUnsigned)));
      case Part.GroupConsumer consumer ->
          lastGroup().seenMillis.put(consumer.name(), consumer.seenMillis());
      case Part.Pending pending -> {
        lastGroup().pending.add(pending);
        lastGroup().seenMillis.putIfAbsent(pending.consumer(), pending.deliveredMillis());
      }
      case Part.Text _, Part.Scored _, Part.Field _, Part.OfFilter _, Part.Unsupported _ ->
          throw new IllegalArgumentException("no encoding for " + part);
    }
  }

  private GroupState lastGroup() {
    return groups.get(groups.size() - 1);
  }

  boolean hasTotals() {
    return totals != null;
  }

  /** Totals that were read from a changing stream are raised to fit the entries. */
  RdbOutput encode() {
    Part.StreamTotals given = Objects.requireNonNull(totals);
    EntryId lastId = Collections.max(List.of(given.lastId(), topId));
    RdbOutput out = new RdbOutput().length(length);
    for (EntryId id : List.of(lastId, firstId, given.maxDeletedId())) {
      out.length(id.millis()).length(id.sequence());
    }
    out.length(Math.max(length, given.entriesAdded())).length(groups.size());
    groups.forEach(group -> encode(group, out));
    return out;
  }

  private static void encode(GroupState state, RdbOutput out) {
    EntryId lastId = state.group.lastId();
    out.string(state.group.name()).length(lastId.millis()).length(lastId.sequence());
    out.length(state.group.entriesRead()).length(state.pending.size());
    state.pending.sort(Comparator.comparing(Part.Pending::id));
    SortedMap<byte[], List<EntryId>> owned = new TreeMap<>(Arrays::compareUnsigned);
    for (Part.Pending one : state.pending) {
      out.raw(one.id().bytes()).signed(one.deliveredMillis(), Long.BYTES).length(one.deliveries());
      owned.computeIfAbsent(one.consumer(), _ -> new ArrayList<>()).add(one.id());
    }
    out.length(state.seenMillis.size());
    state.seenMillis.forEach((consumer, seenMillis) -> {
      List<EntryId> ids = owned.getOrDefault(consumer, List.of());
      out.string(consumer).signed(seenMillis, Long.BYTES).length(ids.size());
      ids.forEach(id -> out.raw(id.bytes()));
    });
  }
}
