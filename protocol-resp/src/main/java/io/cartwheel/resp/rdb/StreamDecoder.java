package io.cartwheel.resp.rdb;

import java.io.IOException;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a stream for {@link ValueReader}. A number in brackets is the first form that has the
 * item: 2 is that of Redis 7.0, 3 of 7.2, 4 of 8.6 and 5 of 8.8.
 *
 * <pre>
 * stream    = nodes, length, last ID, [2 first ID, greatest deleted ID, entries added], groups,
 *             [4 producers]
 * group     = name, last ID, [2 entries read], pending (ID, time, deliveries), consumers,
 *             [5 IDs that XNACK has released]
 * consumer  = name, time seen, [3 time active], pending IDs
 * producers = duration, size limit, (name, (idempotency key, ID)), two counters
 * </pre>
 */
final class StreamDecoder {
  private static final List<RdbType> FORMS =
      List.of(
          RdbType.STREAM_1, RdbType.STREAM_2, RdbType.STREAM_3, RdbType.STREAM_4, RdbType.STREAM_5);
  private static final byte[] NOBODY = {};

  private enum State {
    /** The nodes are next, and then the totals. */
    NODES,
    /** A group is next, or the end of the stream. */
    GROUPS,
    /** A consumer of the current group is next, or one of its pending IDs. */
    CONSUMERS,
    /** The IDs that the current group has released are next. */
    RELEASED,
    /** All has been read. */
    ENDED
  }

  private final RdbInput in;
  private final int form;
  private State state = State.NODES;

  private long nodesLeft;
  private long length;
  private EntryId topId = EntryId.ZERO;

  private long groupsLeft;
  private byte[] group = NOBODY;
  private PendingTable pending = new PendingTable();
  private long consumersLeft;
  private byte[] consumer = NOBODY;
  private long idsLeft;

  StreamDecoder(RdbInput in, RdbType type) throws IOException {
    this.in = in;
    this.form = FORMS.indexOf(type) + 1;
    this.nodesLeft = in.count();
  }

  /** Adds up to one part; returns false if the stream had ended. */
  boolean readUnit(Queue<Part> parts) throws IOException {
    if (state == State.ENDED) {
      return false;
    }
    Part part =
        switch (state) {
          case NODES -> nodesLeft > 0 ? readNode() : readTotals();
          case GROUPS -> groupsLeft > 0 ? readGroup() : readProducers();
          case CONSUMERS -> idsLeft > 0 ? readPending() : readConsumer();
          default -> idsLeft > 0 ? readPending() : endGroup();
        };
    if (part != null) {
      parts.add(part);
    }
    return true;
  }

  private @Nullable Part readNode() throws IOException {
    nodesLeft--;
    List<Part.StreamEntry> entries = StreamNode.read(in);
    for (Part.StreamEntry entry : entries) {
      // Cartwheel can have two entries with one ID, after a network partition.
      in.require(
          entry.id().compareTo(topId) >= 0 && !entry.id().equals(EntryId.ZERO),
          "stream entries out of order");
      topId = entry.id();
    }
    length += entries.size();
    return entries.isEmpty() ? null : new Part.Entries(entries);
  }

  private Part readTotals() throws IOException {
    in.require(in.length() == length || in.isSkipping(), "a wrong length of a stream");
    EntryId lastId = readId();
    Part totals = new Part.StreamTotals(lastId, EntryId.ZERO, length);
    if (form >= 2) {
      EntryId unusedFirstId = readId();
      totals = new Part.StreamTotals(lastId, readId(), in.length());
    }
    groupsLeft = in.count();
    state = State.GROUPS;
    return totals;
  }

  private Part readGroup() throws IOException {
    groupsLeft--;
    group = in.string();
    Part part = new Part.Group(group, readId(), form >= 2 ? in.length() : -1);
    long count = in.count();
    if (count > PendingTable.MAX_ENTRIES) {
      in.refuse(StreamLimits.tooManyPending());
    }
    pending = new PendingTable();
    for (long i = 0; i < count; i++) {
      EntryId id = readRawId();
      long deliveredMillis = in.signed(Long.BYTES);
      long deliveries = in.length();
      in.require(
          in.isSkipping() || pending.add(id, deliveredMillis, deliveries),
          "pending entries out of order");
    }
    consumersLeft = in.count();
    state = State.CONSUMERS;
    return part;
  }

  private @Nullable Part readConsumer() throws IOException {
    if (consumersLeft == 0) {
      consumer = NOBODY;
      idsLeft = form >= 5 ? in.count() : 0;
      state = State.RELEASED;
      return null;
    }
    consumersLeft--;
    consumer = in.string();
    long seenMillis = in.signed(Long.BYTES);
    long activeMillis = form >= 3 ? in.signed(Long.BYTES) : seenMillis;
    idsLeft = in.count();
    return new Part.GroupConsumer(group, consumer, seenMillis, activeMillis);
  }

  private @Nullable Part readPending() throws IOException {
    idsLeft--;
    Part part = pending.take(group, consumer, readRawId());
    in.require(part != null || in.isSkipping(), "a pending entry that its group lacks");
    return part;
  }

  private @Nullable Part endGroup() throws RdbException {
    in.require(pending.isAllTaken() || in.isSkipping(), "a pending entry without a consumer");
    state = State.GROUPS;
    return null;
  }

  private @Nullable Part readProducers() throws IOException {
    state = State.ENDED;
    if (form < 4) {
      return null;
    }
    skipLengths(2);
    long keys = 0;
    for (long producers = in.count(); producers > 0; producers--) {
      in.skipString();
      for (long left = in.count(); left > 0; left--, keys++) {
        in.skipString();
        skipLengths(2);
      }
    }
    skipLengths(2);
    return keys == 0 ? null : new Part.Unsupported("the idempotency keys of XADD IDMP");
  }

  private void skipLengths(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      in.length();
    }
  }

  private EntryId readId() throws IOException {
    return new EntryId(in.length(), in.length());
  }

  private EntryId readRawId() throws IOException {
    return EntryId.of(in.raw(EntryId.BYTES));
  }
}
