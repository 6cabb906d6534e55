package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a large collection from a server, page by page.
 *
 * <p>The pages are no snapshot. Of a hash, a set or a sorted set, SCAN's guarantee holds: an
 * element that exists throughout is returned. A list of a Redis can shift between pages; Cartwheel
 * streams a snapshot of the whole list instead.
 */
final class PagedValue implements Parts {
  private final RedisConnection connection;
  private final ServerTraits traits;
  private final byte[] key;
  private final ValueKind kind;
  private final Pager pager;
  private final @Nullable StreamPages stream;
  private final @Nullable FilterPages filter;
  private final Queue<Part> ahead = new ArrayDeque<>();
  private boolean hasEnded;
  private boolean isConfirmed;

  private String cursor = "0";
  private long listIndex;

  /** Of the current LRANGE, whose reply is read item by item. */
  private long unreadItems;

  PagedValue(RedisConnection connection, ServerTraits traits, byte[] key, ValueKind kind) {
    this.connection = connection;
    this.traits = traits;
    this.key = key;
    this.kind = kind;
    this.pager = new Pager(connection, traits.maxValueBytes());
    this.stream = kind == ValueKind.STREAM ? new StreamPages(connection, pager, key) : null;
    this.filter = kind == ValueKind.BLOOM ? new FilterPages(connection, key) : null;
  }

  @Override
  public @Nullable Part next() throws IOException {
    while (ahead.isEmpty() && unreadItems == 0 && !hasEnded) {
      try {
        readPage();
      } catch (ErrorReplyException e) {
        throw failureOf(e);
      }
    }
    if (unreadItems > 0) {
      unreadItems--;
      return new Part.Text(Replies.bytes(connection.receive(traits.maxValueBytes())));
    }
    if (ahead.isEmpty() && !isConfirmed) {
      confirmEnd();
    }
    return ahead.poll();
  }

  /** The pages of a key that is deleted midway end early, without any error. */
  private void confirmEnd() throws IOException {
    isConfirmed = true;
    try {
      if (!Replies.text(Retries.call(connection, "TYPE", key)).equals(kind.text())) {
        throw torn();
      }
    } catch (ErrorReplyException e) {
      throw failureOf(e);
    }
  }

  private static IOException failureOf(ErrorReplyException error) {
    if (error.isRedirection()) {
      return ChangesLostException.ofMovedSlots();
    }
    return error.text().matches("(?s)(WRONGTYPE|NOGROUP|ERR no such key).*") ? torn() : error;
  }

  private static TornCopyException torn() {
    return new TornCopyException("the source deleted or replaced the key during its copy");
  }

  /** Makes the connection usable again, however much of the value was read. */
  void discardRest() throws IOException {
    for (; unreadItems > 0; unreadItems--) {
      try {
        connection.receive(0);
      } catch (TooLargeException skipped) {
        // As intended: the item was consumed without being kept.
      }
    }
  }

  private void readPage() throws IOException {
    if (kind == ValueKind.LIST) {
      beginListPage();
      return;
    } else if (filter != null) {
      Part part = filter.next();
      hasEnded = part == null;
      if (part != null) {
        ahead.add(part);
      }
      return;
    }
    hasEnded = stream != null ? !stream.readPage(ahead) : !scanPage();
    long bytes = 0;
    for (Part part : ahead) {
      bytes += part.sizeBytes();
      traits.requireFit(part);
    }
    pager.adaptTo(bytes);
  }

  private void beginListPage() throws IOException {
    long last = traits.isCartwheel() ? -1 : listIndex + Pager.MAX_ELEMENTS - 1;
    for (Retries retries = new Retries(); ; ) {
      try {
        connection.send("LRANGE", key, listIndex, last);
        unreadItems = connection.receiveArrayLength();
        break;
      } catch (ErrorReplyException e) {
        if (!e.isTransient()) {
          throw e;
        }
        retries.awaitRetry(e);
      }
    }
    listIndex += unreadItems;
    hasEnded = last < 0 || listIndex <= last;
  }

  /** Returns whether more pages follow. */
  private boolean scanPage() throws IOException {
    String command = kind == ValueKind.SET ? "SSCAN" : kind == ValueKind.ZSET ? "ZSCAN" : "HSCAN";
    List<Reply> page = Replies.items(pager.fetch(command, key, cursor, "COUNT"), 2);
    List<byte[]> strings = Replies.strings(page.get(1));
    if (kind == ValueKind.SET) {
      strings.forEach(member -> ahead.add(new Part.Text(member)));
    } else if (kind == ValueKind.HASH) {
      addFields(strings);
    } else {
      for (int i = 0; i + 1 < strings.size(); i += 2) {
        double score =
            RedisNumbers.parseDouble(strings.get(i + 1))
                .orElseThrow(() -> Replies.unexpected("a score"));
        ahead.add(new Part.Scored(strings.get(i), score));
      }
    }
    cursor = Replies.text(page.get(0));
    return !cursor.equals("0");
  }

  private void addFields(List<byte[]> namesAndValues) throws IOException {
    int count = namesAndValues.size() / 2;
    List<Reply> expiries = Collections.nCopies(count, Reply.integer(ServerTraits.PERSISTENT));
    if (count > 0 && traits.hasFieldExpiry()) {
      List<Object> words = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", count));
      IntStream.range(0, count).forEach(i -> words.add(namesAndValues.get(2 * i)));
      expiries = Replies.items(Retries.call(connection, words.toArray()), count);
    }
    for (int i = 0; i < count; i++) {
      long millis = Replies.number(expiries.get(i));
      if (millis != ServerTraits.ABSENT) {
        ahead.add(
            new Part.Field(
                namesAndValues.get(2 * i),
                namesAndValues.get(2 * i + 1),
                millis == ServerTraits.PERSISTENT ? Part.NO_EXPIRY : millis));
      }
    }
  }
}
