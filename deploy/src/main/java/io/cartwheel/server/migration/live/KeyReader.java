package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbException;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import io.cartwheel.server.migration.report.TornCopyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys by name. A batch takes three pipelined round trips: for types, for lengths, and for
 * values with their expiries. DUMP would block a Redis on a large collection, so those are read in
 * pages afterwards.
 */
final class KeyReader {
  /** A collection with more elements is not dumped. */
  private static final int DUMPED_ELEMENTS = 1_024;

  /** A longer dump is discarded, and the key read in pages. */
  private static final int DUMPED_BYTES = 8 << 20;

  /** A key whose copy breaks off more often than this in a row is reported. */
  private static final int MAX_TORN_COPIES = 3;

  private static final Parts ABSENT = Parts.of(List.of());

  /** The value of a key that cannot be read. */
  private record Unreadable(IOException failure) implements Parts {
    @Override
    public Part next() throws IOException {
      throw failure;
    }
  }

  /** What is known of one key of a batch. */
  private static final class Lookup {
    final byte[] name;
    final int tornCopies;
    String type = "none";
    ValueKind kind = ValueKind.STRING;
    boolean isPaged;
    long elements;
    long expiryMillis;

    /** The reply to GET if the key has siblings. */
    @Nullable List<byte[]> siblings;

    @Nullable IOException failure;

    Lookup(byte[] name, int tornCopies) {
      this.name = name;
      this.tornCopies = tornCopies;
    }

    boolean isTorn() {
      return failure instanceof TornCopyException;
    }

    Lookup again() {
      return new Lookup(name, tornCopies + (isTorn() ? 1 : 0));
    }

    boolean isCollection() {
      return DataTypes.of(kind) instanceof CollectionType;
    }

    boolean hasValue() {
      return failure == null && !type.equals("none");
    }
  }

  private final RedisConnection connection;
  private final ServerTraits traits;
  private final boolean takesNewestSibling;

  KeyReader(RedisConnection connection, ServerTraits traits, boolean takesNewestSibling) {
    this.connection = connection;
    this.traits = traits;
    this.takesNewestSibling = takesNewestSibling;
  }

  /**
   * Calls the visitor once for each name, in any order. The value of a key that does not exist has
   * no parts, and that of a key that cannot be read throws.
   *
   * <p>If the visitor throws {@link TornCopyException}, the key is read and visited again.
   *
   * @param large takes the names of the keys that need pages, which are then not visited; null to
   *     visit those too
   */
  void read(int database, List<byte[]> names, KeyVisitor visitor, @Nullable List<byte[]> large)
      throws IOException {
    connection.select(database);
    Retries retries = new Retries();
    List<Lookup> failed =
        attempt(names.stream().map(name -> new Lookup(name, 0)).toList(), visitor, large);
    while (!failed.isEmpty()) {
      retries.awaitRetry(Objects.requireNonNull(failed.get(0).failure));
      failed = attempt(failed.stream().map(Lookup::again).toList(), visitor, large);
    }
  }

  /** Returns the keys that are worth another attempt. */
  private List<Lookup> attempt(List<Lookup> batch, KeyVisitor visitor, @Nullable List<byte[]> large)
      throws IOException {
    readTypes(batch);
    readLengths(batch.stream().filter(one -> one.hasValue() && one.isCollection()).toList());
    for (Lookup lookup : batch) {
      if (lookup.hasValue()) {
        requestValue(lookup);
      }
    }
    List<Lookup> later = new ArrayList<>();
    for (Lookup lookup : batch) {
      Parts value = lookup.hasValue() ? receiveValue(lookup) : null;
      if (value == null) {
        later.add(lookup);
      } else {
        visit(lookup, value, visitor);
      }
    }
    List<Lookup> failed = new ArrayList<>();
    for (Lookup lookup : later) {
      if (large != null && lookup.isPaged && lookup.failure == null) {
        large.add(lookup.name);
      } else if (!readAlone(lookup, visitor)) {
        failed.add(lookup);
      }
    }
    batch.stream().filter(Lookup::isTorn).forEach(failed::add);
    return failed;
  }

  private void readTypes(List<Lookup> batch) throws IOException {
    for (Lookup lookup : batch) {
      connection.send("TYPE", lookup.name);
    }
    for (Lookup lookup : batch) {
      try {
        lookup.type = Replies.text(connection.receive());
        lookup.kind = lookup.type.equals("none") ? ValueKind.STRING : ValueKind.named(lookup.type);
      } catch (ErrorReplyException e) {
        lookup.failure = e;
      }
    }
  }

  private void readLengths(List<Lookup> collections) throws IOException {
    for (Lookup lookup : collections) {
      connection.send(DataTypes.collection(lookup.kind).clientCommands().count(), lookup.name);
    }
    for (Lookup lookup : collections) {
      try {
        lookup.elements = Replies.number(connection.receive());
        lookup.isPaged = lookup.elements > DUMPED_ELEMENTS;
      } catch (ErrorReplyException e) {
        lookup.failure = e;
      }
    }
  }

  private void requestValue(Lookup lookup) throws IOException {
    if (DataTypes.of(lookup.kind) instanceof ValueType type) {
      // Unlike DUMP, this is the same in every server and version.
      connection.send(type.readCommand(), lookup.name);
    } else if (lookup.kind == ValueKind.OTHER) {
      // Kvrocks has a type of its own for bitmaps, which GET reads as Redis's string.
      connection.send("GET", lookup.name);
    } else if (!lookup.isPaged) {
      connection.send("DUMP", lookup.name);
    }
    if (traits.hasExpiryTime()) {
      connection.send("PEXPIRETIME", lookup.name);
    } else {
      connection.send("TIME");
      connection.send("PTTL", lookup.name);
    }
  }

  /** Null if the key needs {@link #readAlone}. */
  private @Nullable Parts receiveValue(Lookup lookup) throws IOException {
    Parts value = null;
    try {
      if (lookup.kind == ValueKind.OTHER) {
        value = receiveUnknownType(lookup);
      } else if (!lookup.isPaged) {
        value = lookup.isCollection() ? receiveDump(lookup) : receiveString(lookup);
      }
    } catch (TooLargeException | ErrorReplyException e) {
      lookup.failure = e;
    }
    try {
      long millis = receiveExpiry();
      lookup.expiryMillis = millis < 0 ? Part.NO_EXPIRY : millis;
      return millis == ServerTraits.ABSENT ? ABSENT : value;
    } catch (ErrorReplyException e) {
      lookup.failure = e;
      return null;
    }
  }

  private @Nullable Parts receiveString(Lookup lookup) throws IOException {
    Reply reply = connection.receive(traits.maxValueBytes());
    if (reply instanceof Reply.Array) {
      lookup.siblings = Replies.strings(reply);
      return null;
    }
    return Replies.isNull(reply) ? ABSENT : Parts.of(List.of(new Part.Text(Replies.bytes(reply))));
  }

  /** Null if GET cannot read the key, which is then reported by its type. */
  private @Nullable Parts receiveUnknownType(Lookup lookup) throws IOException {
    try {
      Parts value = receiveString(lookup);
      // Taking a null reply for a deletion would drop a key that TYPE has shown, and say nothing.
      if (value == null || value.equals(ABSENT)) {
        return null;
      }
      lookup.kind = ValueKind.STRING;
      return value;
    } catch (ErrorReplyException e) {
      if (!e.concernsOneKey()) {
        throw e;
      }
      return null;
    }
  }

  /** Whatever is wrong with a dump, the key can still be read in pages. */
  private @Nullable Parts receiveDump(Lookup lookup) throws IOException {
    try {
      Reply reply = connection.receive(DUMPED_BYTES);
      if (Replies.isNull(reply)) {
        return ABSENT;
      }
      byte[] payload = Replies.bytes(reply);
      if (DumpPayload.isSealed(payload)) {
        ValueReader value =
            DumpPayload.value(payload, DumpPayload.body(payload, traits.maxValueBytes()));
        lookup.kind = value.kind();
        return value;
      }
    } catch (TooLargeException | ErrorReplyException | RdbException e) {
      // Falls through to pages.
    }
    lookup.isPaged = true;
    return null;
  }

  private long receiveExpiry() throws IOException {
    if (traits.hasExpiryTime()) {
      return Replies.number(connection.receive());
    }
    Reply time = connection.receive();
    long leftMillis = Replies.number(connection.receive());
    long nowMillis = Replies.timeMillis(time);
    return leftMillis < 0 ? leftMillis : nowMillis + leftMillis;
  }

  /** For when no replies are outstanding. Returns false if the key is worth another attempt. */
  private boolean readAlone(Lookup lookup, KeyVisitor visitor) throws IOException {
    IOException failure = lookup.failure;
    if (failure instanceof ErrorReplyException error
        && (error.isTransient() || error.code().equals("WRONGTYPE"))) {
      return false;
    } else if (failure instanceof ErrorReplyException error && error.isRedirection()) {
      throw ChangesLostException.ofMovedSlots();
    } else if (failure != null) {
      visit(lookup, new Unreadable(failure), visitor);
    } else if (lookup.siblings != null) {
      return readSiblings(lookup, lookup.siblings, visitor);
    } else if (lookup.isPaged) {
      PagedValue value =
          new PagedValue(connection, traits, lookup.name, lookup.kind, lookup.elements);
      visit(lookup, value, visitor);
      value.discardRest();
    } else if (lookup.kind == ValueKind.OTHER) {
      visit(lookup, Parts.of(List.of(new Part.Unsupported("the type " + lookup.type))), visitor);
    } else {
      visit(lookup, ABSENT, visitor);
    }
    return true;
  }

  private boolean readSiblings(Lookup lookup, List<byte[]> read, KeyVisitor visitor)
      throws IOException {
    lookup.failure =
        new SkippedKeyException(Problem.Reason.SIBLINGS, read.size() - 1 + " concurrent values");
    if (!takesNewestSibling) {
      visit(lookup, new Unreadable(lookup.failure), visitor);
      return true;
    }
    byte[] newest = Siblings.newest(connection, lookup.name, read);
    if (newest != null) {
      visitor.onSiblings(connection.database(), lookup.name);
      visit(lookup, Parts.of(List.of(new Part.Text(newest))), visitor);
    }
    return newest != null;
  }

  /** Whether the server had no such key. Like the next method, it leaves the value unread. */
  static boolean isAbsent(RdbRecord.Key visited) {
    return visited.value().equals(ABSENT);
  }

  static boolean isUnreadable(RdbRecord.Key visited) {
    return visited.value() instanceof Unreadable;
  }

  private void visit(Lookup lookup, Parts value, KeyVisitor visitor) throws IOException {
    RdbRecord.Key key =
        new RdbRecord.Key(
            connection.database(), lookup.name, lookup.expiryMillis, lookup.kind, value);
    try {
      visitor.visit(key);
    } catch (TornCopyException e) {
      if (lookup.tornCopies < MAX_TORN_COPIES) {
        lookup.failure = e;
      } else {
        visitor.visit(
            key.withValue(
                new Unreadable(
                    new SkippedKeyException(e.reason(), e.getMessage() + ", repeatedly"))));
      }
    }
  }
}
