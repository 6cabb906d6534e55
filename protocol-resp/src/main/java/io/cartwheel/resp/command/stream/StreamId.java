package io.cartwheel.resp.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.EntryId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The ID of an entry: two unsigned numbers. */
record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  static final int BYTES = 2 * Long.BYTES;
  static final StreamId MIN = new StreamId(0, 0);
  static final StreamId MAX = new StreamId(-1, -1);

  private static final int MAX_TEXT_BYTES = 127;

  /** What C's strtoull takes. */
  private static final Pattern NUMBER = Pattern.compile("\\s*([+-]?)(\\d+)");

  static StreamId of(EntryId id) {
    return new StreamId(id.millis(), id.sequence());
  }

  /** The one with which these bytes begin. */
  static StreamId of(byte[] bytes) {
    return read(new ByteReader(bytes));
  }

  static StreamId read(ByteReader in) {
    return new StreamId(in.readLong(), in.readLong());
  }

  /** Reads {@code millis} or {@code millis-sequence}; refuses all else. */
  static StreamId parse(byte[] word) throws ReplyException {
    return parse(word, 0);
  }

  static StreamId parse(byte[] word, long missingSequence) throws ReplyException {
    StreamId id = tryParse(word, missingSequence);
    if (id == null) {
      throw new ReplyException(Reply.err("Invalid stream ID specified as stream command argument"));
    }
    return id;
  }

  /** All words from an index on. */
  static List<StreamId> parseAll(byte[][] argv, int from) throws ReplyException {
    List<StreamId> ids = new ArrayList<>();
    for (int i = from; i < argv.length; i++) {
      ids.add(parse(argv[i]));
    }
    return ids;
  }

  /** Null if the word is no ID. */
  static @Nullable StreamId tryParse(byte[] word, long missingSequence) {
    if (word.length > MAX_TEXT_BYTES) {
      return null;
    }
    String[] parts = Args.quoted(word, MAX_TEXT_BYTES).split("-", 2);
    try {
      return new StreamId(number(parts[0]), parts.length == 1 ? missingSequence : number(parts[1]));
    } catch (NumberFormatException wrong) {
      return null;
    }
  }

  private static long number(String text) {
    OptionalLong plain = RedisNumbers.parseLong(text.getBytes(ISO_8859_1));
    if (plain.orElse(-1) >= 0) {
      return plain.getAsLong();
    }
    Matcher loose = NUMBER.matcher(text);
    if (plain.isPresent() || !loose.matches()) {
      throw new NumberFormatException(text);
    }
    return Long.parseUnsignedLong(loose.group(2)) * (loose.group(1).equals("-") ? -1 : 1);
  }

  /** The one after it; after the greatest comes the least. */
  StreamId next() {
    return new StreamId(sequence == -1 ? millis + 1 : millis, sequence + 1);
  }

  /** The reverse of {@link #next}. */
  StreamId previous() {
    return new StreamId(sequence == 0 ? millis - 1 : millis, sequence - 1);
  }

  boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  StreamId max(StreamId other) {
    return isAfter(other) ? this : other;
  }

  StreamId min(StreamId other) {
    return isAfter(other) ? other : this;
  }

  @Override
  public int compareTo(StreamId other) {
    return millis != other.millis
        ? Long.compareUnsigned(millis, other.millis)
        : Long.compareUnsigned(sequence, other.sequence);
  }

  /** They are in the order of the IDs. */
  byte[] bytes() {
    return ByteBuffer.allocate(BYTES).putLong(millis).putLong(sequence).array();
  }

  EntryId toEntryId() {
    return new EntryId(millis, sequence);
  }

  Reply reply() {
    return Reply.bulk(toString());
  }

  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
