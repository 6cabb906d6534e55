package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.EntryId;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerClock;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Reads a large stream for {@link PagedValue}: its entries, its totals, and then each group. */
final class StreamPages {
  /** Redis's defaults for the size of a stream's node. */
  private static final int NODE_ENTRIES = 100;

  private static final int NODE_BYTES = 4_096;

  private static final EntryId LAST_ID = new EntryId(-1, -1);

  private final RedisConnection connection;
  private final Pager pager;
  private final String pageCommand;
  private final byte[] key;
  private final Queue<Part.Group> groups = new ArrayDeque<>();
  private @Nullable ServerClock clock;
  private boolean hasReadEntries;
  private EntryId newestId = EntryId.ZERO;
  private EntryId maxDeletedId = EntryId.ZERO;

  /** The group whose pending entries are being read. */
  private byte @Nullable [] group;

  /** Where the next page of entries, or of pending entries, starts. */
  private EntryId nextId = EntryId.ZERO;

  StreamPages(RedisConnection connection, Pager pager, String pageCommand, byte[] key) {
    this.connection = connection;
    this.pager = pager;
    this.pageCommand = pageCommand;
    this.key = key;
  }

  /** Returns whether more pages follow. */
  boolean readPage(Queue<Part> parts) throws IOException {
    if (!hasReadEntries) {
      hasReadEntries = !readEntries(parts);
      if (hasReadEntries) {
        readTotalsAndGroups(parts);
      }
    } else if (group == null) {
      beginGroup(groups.remove(), parts);
    } else if (!readPending(group, parts)) {
      group = null;
    }
    return !hasReadEntries || group != null || !groups.isEmpty();
  }

  private boolean readEntries(Queue<Part> parts) throws IOException {
    List<Reply> page = Replies.items(pager.fetch(pageCommand, key, nextId, "+", "COUNT"));
    List<Part.StreamEntry> node = new ArrayList<>();
    long nodeBytes = 0;
    EntryId previous = EntryId.ZERO;
    for (Reply item : page) {
      List<Reply> pair = Replies.items(item, 2);
      Part.StreamEntry entry = new Part.StreamEntry(id(pair.get(0)), Replies.strings(pair.get(1)));
      nodeBytes += entry.sizeBytes();
      // Cartwheel can have two entries with one ID, and two nodes cannot start with the same.
      if (!node.isEmpty()
          && (node.size() >= NODE_ENTRIES || nodeBytes > NODE_BYTES)
          && !entry.id().equals(previous)) {
        parts.add(new Part.Entries(node));
        node = new ArrayList<>();
        nodeBytes = entry.sizeBytes();
      }
      node.add(entry);
      previous = entry.id();
      newestId = previous;
    }
    if (!node.isEmpty()) {
      parts.add(new Part.Entries(node));
    }
    return pager.wasFull(page.size()) && continueAfter(previous);
  }

  /** Redis 5 has no exclusive ranges. Returns false if no ID is greater. */
  private boolean continueAfter(EntryId id) {
    nextId = new EntryId(id.sequence() == -1 ? id.millis() + 1 : id.millis(), id.sequence() + 1);
    return !id.equals(LAST_ID);
  }

  private void readTotalsAndGroups(Queue<Part> parts) throws IOException {
    Map<String, Reply> info = Replies.fields(call("XINFO", "STREAM", key));
    maxDeletedId = id(info.getOrDefault("max-deleted-entry-id", Reply.bulk("0-0")));
    parts.add(
        new Part.StreamTotals(
            id(Replies.field(info, "last-generated-id")),
            maxDeletedId,
            Replies.number(info.getOrDefault("entries-added", Replies.field(info, "length")))));
    if (Replies.number(info.getOrDefault("iids-tracked", Reply.ZERO)) > 0) {
      parts.add(new Part.Unsupported("the idempotency keys of XADD IDMP"));
    }
    for (Reply item : Replies.items(call("XINFO", "GROUPS", key))) {
      Map<String, Reply> fields = Replies.fields(item);
      groups.add(
          new Part.Group(
              Replies.bytes(Replies.field(fields, "name")),
              id(Replies.field(fields, "last-delivered-id")),
              Replies.number(fields.getOrDefault("entries-read", Reply.integer(-1)))));
    }
  }

  private void beginGroup(Part.Group next, Queue<Part> parts) throws IOException {
    parts.add(next);
    for (Reply item : Replies.items(call("XINFO", "CONSUMERS", key, next.name()))) {
      Map<String, Reply> fields = Replies.fields(item);
      parts.add(
          new Part.GroupConsumer(
              next.name(),
              Replies.bytes(Replies.field(fields, "name")),
              timeBefore(Replies.field(fields, "idle"))));
    }
    group = next.name();
    nextId = EntryId.ZERO;
  }

  private boolean readPending(byte[] name, Queue<Part> parts) throws IOException {
    List<Reply> page = Replies.items(pager.fetch("XPENDING", key, name, nextId, "+"));
    EntryId id = EntryId.ZERO;
    for (Reply item : page) {
      List<Reply> columns = Replies.items(item, 4);
      id = id(columns.get(0));
      if (isNewerThanCopy(id)) {
        return false;
      }
      parts.add(
          new Part.Pending(
              name,
              Replies.bytes(columns.get(1)),
              id,
              timeBefore(columns.get(2)),
              Replies.number(columns.get(3))));
    }
    return pager.wasFull(page.size()) && continueAfter(id);
  }

  /** Whether an entry was added after the last page of entries, as opposed to deleted before it. */
  private boolean isNewerThanCopy(EntryId id) {
    return !newestId.equals(EntryId.ZERO)
        && id.compareTo(newestId) > 0
        && id.compareTo(maxDeletedId) > 0;
  }

  /** An entry that XNACK has released is idle for -1, and was delivered at 0. */
  private long timeBefore(Reply idleMillis) throws IOException {
    long millis = Replies.number(idleMillis);
    if (clock == null) {
      clock = ServerClock.of(connection);
    }
    return millis < 0 ? 0 : Math.max(0, clock.nowMillis() - millis);
  }

  private Reply call(Object... words) throws IOException {
    return Retries.call(connection, words);
  }

  private static EntryId id(Reply reply) throws IOException {
    try {
      return EntryId.parse(Replies.text(reply));
    } catch (NumberFormatException e) {
      throw Replies.unexpected("the ID of a stream entry");
    }
  }
}
