package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.transfer.PageFormat;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Reads a large collection from a server, page by page.
 *
 * <p>The pages are no snapshot. Of a hash, a set or a sorted set, SCAN's guarantee holds: an
 * element that exists throughout is returned. A list of a Redis can shift between pages; Cartwheel
 * streams a snapshot of the whole list instead.
 */
final class PagedValue implements Parts {
  private static final int MAX_FIELDS_ASKED = 2 * Pager.MAX_ELEMENTS;

  /** Reads the next page, and returns whether more follow. */
  @FunctionalInterface
  private interface PageReader {
    boolean readPage(Queue<Part> parts) throws IOException;
  }

  private final RedisConnection connection;
  private final ServerTraits traits;
  private final byte[] key;
  private final ValueKind kind;
  private final long length;
  private final PageFormat format;
  private final Pager pager;
  private final PageReader pages;
  private final Queue<Part> ahead = new ArrayDeque<>();
  private boolean hasEnded;
  private boolean isConfirmed;

  private String cursor = "0";
  private long listIndex;

  /** Of the current LRANGE, whose reply is read item by item. */
  private long unreadItems;

  PagedValue(
      RedisConnection connection, ServerTraits traits, byte[] key, ValueKind kind, long length) {
    this.connection = connection;
    this.traits = traits;
    this.key = key;
    this.kind = kind;
    this.length = length;
    this.pager = new Pager(connection, traits.maxValueBytes());
    this.format = DataTypes.collection(kind).pageFormat();
    this.pages =
        switch (format.protocol()) {
          case CURSOR, CURSOR_WITH_EXPIRIES -> this::scanPage;
          case INDEX -> parts -> beginListPage();
          case ENTRY_ID -> new StreamPages(connection, pager, format.command(), key)::readPage;
          case CHUNKS -> new FilterPages(connection, format.command(), key)::readPage;
        };
  }

  /** How many elements the server counted before the first page. */
  long length() {
    return length;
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
    hasEnded = !pages.readPage(ahead);
    long bytes = 0;
    for (Part part : ahead) {
      bytes += part.sizeBytes();
      traits.requireFit(part);
    }
    pager.adaptTo(bytes);
  }

  private boolean beginListPage() throws IOException {
    long last = traits.isCartwheel() ? -1 : listIndex + Pager.MAX_ELEMENTS - 1;
    for (Retries retries = new Retries(); ; ) {
      try {
        connection.send(format.command(), key, listIndex, last);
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
    return last >= 0 && listIndex > last;
  }

  private boolean scanPage(Queue<Part> parts) throws IOException {
    List<Reply> page = Replies.items(pager.fetch(format.command(), key, cursor, "COUNT"), 2);
    List<byte[]> strings = Replies.strings(page.get(1));
    List<Part> elements = new ArrayList<>();
    int width = format.stringsPerElement();
    for (int i = 0; i + width <= strings.size(); i += width) {
      elements.add(format.parser().parse(strings.subList(i, i + width)));
    }
    if (format.protocol() == PageFormat.Protocol.CURSOR_WITH_EXPIRIES && traits.hasFieldExpiry()) {
      // COUNT is only a hint, and hosted services limit the arguments of a request.
      for (int i = 0; i < elements.size(); i += MAX_FIELDS_ASKED) {
        addWithExpiries(
            elements.subList(i, Math.min(elements.size(), i + MAX_FIELDS_ASKED)), parts);
      }
    } else {
      parts.addAll(elements);
    }
    cursor = Replies.text(page.get(0));
    return !cursor.equals("0");
  }

  private void addWithExpiries(List<Part> elements, Queue<Part> parts) throws IOException {
    List<Part.Field> fields = elements.stream().map(Part.Field.class::cast).toList();
    List<Object> words = new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", fields.size()));
    fields.forEach(field -> words.add(field.name()));
    List<Reply> expiries = Replies.items(Retries.call(connection, words.toArray()), fields.size());
    for (int i = 0; i < fields.size(); i++) {
      Part.Field field = fields.get(i);
      long millis = Replies.number(expiries.get(i));
      if (millis == ServerTraits.PERSISTENT) {
        parts.add(field);
      } else if (millis != ServerTraits.ABSENT) {
        parts.add(new Part.Field(field.name(), field.value(), millis));
      }
    }
  }
}
