package io.cartwheel.server.migration.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.Parts;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.resp.rdb.ValueReader;
import io.cartwheel.server.client.LoggedCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Moves absolute expiries centuries into the future, and back.
 *
 * <p>A key must not expire while a log is replayed: a later command may renew it, or build on its
 * value. Redis suspends expiry while it loads. Shifting has the same effect on a server that
 * cannot, and a shifted expiry follows its key through RENAME, COPY and KEEPTTL like any other.
 */
final class ExpiryShift {
  /** About 278 years. Shifted expiries of fields stay below Redis's limit of 2^46. */
  private static final long SHIFT_MILLIS = 8_800_000_000_000L;

  private ExpiryShift() {}

  static RdbRecord.Key forward(RdbRecord.Key key) {
    return map(key, millis -> millis == Part.NO_EXPIRY ? millis : plus(millis, SHIFT_MILLIS));
  }

  /** A relative expiry in the log has counted from the replay, as in Redis, and is left alone. */
  static RdbRecord.Key back(RdbRecord.Key key) {
    return map(key, millis -> millis < SHIFT_MILLIS ? millis : Math.max(1, millis - SHIFT_MILLIS));
  }

  private static RdbRecord.Key map(RdbRecord.Key key, LongUnaryOperator change) {
    Parts parts =
        () -> {
          Part part = key.value().next();
          return part instanceof Part.Field field
              ? new Part.Field(
                  field.name(), field.value(), change.applyAsLong(field.expiryMillis()))
              : part;
        };
    return new RdbRecord.Key(
        key.database(), key.name(), change.applyAsLong(key.expiryMillis()), key.kind(), parts);
  }

  /** The command's words, with any absolute expiry shifted. */
  static List<byte[]> forward(LoggedCommand command, int maxValueBytes) throws IOException {
    List<byte[]> words = new ArrayList<>(command.words());
    switch (command.name()) {
      case "PEXPIREAT", "HPEXPIREAT" -> shift(words, 2, SHIFT_MILLIS);
      case "EXPIREAT", "HEXPIREAT" -> shift(words, 2, SHIFT_MILLIS / 1000);
      case "GETEX", "HGETEX", "HSETEX" -> shiftOption(words, 2);
      case "SET" -> shiftOption(words, 3);
      case "MSETEX" -> shiftOption(words, 2 + 2 * Math.min(words.size(), number(words, 1)));
      case "RESTORE", "RESTORE-ASKING" -> {
        if (number(words, 2) > 0 && words.stream().skip(4).anyMatch(word -> is(word, "ABSTTL"))) {
          shift(words, 2, SHIFT_MILLIS);
        }
        if (words.size() > 3 && DumpPayload.isSealed(words.get(3))) {
          words.set(3, shiftFields(words.get(3), maxValueBytes));
        }
      }
      default -> {}
    }
    return words;
  }

  private static byte[] shiftFields(byte[] payload, int maxValueBytes) throws IOException {
    ValueReader value =
        DumpPayload.value(
            payload, DumpPayload.body(payload, maxValueBytes).expandingAtMost(maxValueBytes));
    if (!value.type().hasFieldExpiries()) {
      return payload;
    }
    Parts shifted =
        forward(new RdbRecord.Key(0, new byte[0], Part.NO_EXPIRY, ValueKind.HASH, value)).value();
    List<Part> fields = new ArrayList<>();
    for (Part field = shifted.next(); field != null; field = shifted.next()) {
      fields.add(field);
    }
    byte[] encoded = DumpPayload.encode(ValueKind.HASH, fields);
    if (encoded.length > maxValueBytes) {
      throw new TooLargeException(encoded.length, maxValueBytes);
    }
    return encoded;
  }

  /** Options can stand on either side of the FIELDS of a hash command. */
  private static void shiftOption(List<byte[]> words, long firstOption) {
    int wordsPerField = is(words.get(0), "HSETEX") ? 2 : 1;
    for (int i = (int) firstOption; i < words.size(); i++) {
      if (is(words.get(i), "FIELDS")) {
        i += 1 + wordsPerField * (int) Math.min(words.size(), number(words, i + 1));
      } else if (is(words.get(i), "IFEQ") || is(words.get(i), "IFNE")) {
        i++;
      } else if (is(words.get(i), "PXAT") || is(words.get(i), "EXAT")) {
        shift(words, i + 1, is(words.get(i), "PXAT") ? SHIFT_MILLIS : SHIFT_MILLIS / 1000);
      }
    }
  }

  /** A time of 0 or less has always passed, and stays as it is. */
  private static void shift(List<byte[]> words, int index, long by) {
    long time = number(words, index);
    if (time > 0) {
      words.set(index, Long.toString(plus(time, by)).getBytes(US_ASCII));
    }
  }

  private static long plus(long time, long by) {
    return Math.min(time, Long.MAX_VALUE - by) + by;
  }

  /** 0 unless there is such a word, and it is a positive number. */
  private static long number(List<byte[]> words, int index) {
    return index < words.size()
        ? Math.max(0, RedisNumbers.parseLong(words.get(index)).orElse(0))
        : 0;
  }

  private static boolean is(byte[] word, String option) {
    return word.length == option.length() && new String(word, ISO_8859_1).equalsIgnoreCase(option);
  }
}
