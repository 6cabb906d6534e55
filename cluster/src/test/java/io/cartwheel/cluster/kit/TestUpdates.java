package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.Update.Change;
import io.cartwheel.cluster.ring.ElementId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Updates as a person would write them, after the commands of Redis:
 *
 * <pre>
 * SET value            in any case
 * SETPXAT time value   the same, until then, in milliseconds since 1970
 * SETNX value          if none of the keys exists
 * INCR, APPEND text    answer the new value
 * SETRANGE at text     edits the blocks of all its keys, and keeps their expiries
 * PEXPIREAT time       keeps the blocks
 * DEL                  if any of the keys exists
 * DELEX                in any case
 * GETDEL
 * RENAME               of the first key to the second
 * </pre>
 */
public final class TestUpdates implements Update.Decoder {
  /** What {@code INCR} and {@code APPEND} answer to siblings, which they leave as they are. */
  public static final String CONFLICT = "CONFLICT";

  /** The numbers of their events. */
  public static final int WRITTEN = 1;

  public static final int DELETED = 2;

  public static TestUpdate set(String value) {
    return of("SET " + value);
  }

  /**
   * @param expiryMillis since 1970
   */
  public static TestUpdate setUntil(long expiryMillis, String value) {
    return of("SETPXAT " + expiryMillis + " " + value);
  }

  public static TestUpdate append(String text) {
    return of("APPEND " + text);
  }

  public static TestUpdate delete() {
    return of("DEL");
  }

  public static Key key(String name) {
    return new Key(bytes(name));
  }

  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public TestUpdate decode(byte[] update) {
    return of(text(update));
  }

  /** The update that these words name. */
  public static TestUpdate of(String text) {
    String[] words = text.split(" ", 2);
    return new InWords(text, words[0].equals("DEL"), decider(words));
  }

  private interface Decider {
    TestUpdate.Decision decide(List<Reading> current, long nowMillis);
  }

  private static Decider decider(String[] words) {
    return switch (words[0]) {
      case "SET" -> (current, now) -> all(current, put(words[1]), "OK");
      case "SETPXAT" -> {
        String[] operands = words[1].split(" ", 2);
        Change change = put(operands[1], Long.parseLong(operands[0]));
        yield (current, now) -> all(current, change, "OK");
      }
      case "SETNX" ->
          (current, now) ->
              count(current) > 0
                  ? all(current, Change.NONE, "0")
                  : all(current, put(words[1]), "1");
      case "INCR" ->
          (current, now) ->
              changed(
                  current.get(0),
                  old -> Long.toString(old.isEmpty() ? 1 : Long.parseLong(old) + 1));
      case "APPEND" -> (current, now) -> changed(current.get(0), old -> old + words[1]);
      case "SETRANGE" -> {
        String[] operands = words[1].split(" ", 2);
        yield (current, now) ->
            each(current, only -> overwritten(only, Integer.parseInt(operands[0]), operands[1]));
      }
      case "PEXPIREAT" ->
          (current, now) -> each(current, only -> Change.expiring(only, Long.parseLong(words[1])));
      case "DEL" ->
          (current, now) -> {
            long count = count(current);
            return all(current, count > 0 ? Change.DELETE : Change.NONE, "" + count);
          };
      case "DELEX" -> (current, now) -> all(current, Change.DELETE, "" + count(current));
      case "GETDEL" ->
          (current, now) ->
              current.get(0).exists()
                  ? all(current, Change.DELETE, value(current.get(0)))
                  : all(current, Change.NONE, "");
      case "RENAME" ->
          (current, now) ->
              new TestUpdate.Decision(
                  List.of(Change.DELETE, put(value(current.get(0)))), bytes("OK"));
      default -> throw new IllegalArgumentException(words[0]);
    };
  }

  /**
   * @param deletes whether it answers 1 if an earlier attempt has been carried out
   */
  private record InWords(String text, boolean deletes, Decider decider) implements TestUpdate {
    @Override
    public Decision decide(List<Reading> current, long nowMillis) {
      return decider.decide(current, nowMillis);
    }

    @Override
    public Traits traits() {
      boolean readsParts = text.startsWith("SETRANGE ") || text.startsWith("PEXPIREAT ");
      return TestUpdate.super.traits().with(Trait.READS_PARTS, readsParts);
    }

    @Override
    public byte[] earlierResult(byte[] again) {
      return deletes ? bytes("1") : again;
    }

    @Override
    public List<Event> events() {
      return List.of(new Event(0, deletes ? DELETED : WRITTEN));
    }

    @Override
    public byte[] encode() {
      return bytes(text);
    }

    @Override
    public int valueBytes() {
      return text.length();
    }
  }

  private static TestUpdate.Decision changed(Reading reading, UnaryOperator<String> step) {
    if (reading.isConflict()) {
      return all(List.of(reading), Change.NONE, CONFLICT);
    }
    String after = step.apply(value(reading));
    return all(List.of(reading), put(after), after);
  }

  private static TestUpdate.Decision each(List<Reading> current, Function<Sibling, Change> step) {
    return current.stream().anyMatch(Reading::isConflict)
        ? all(current, Change.NONE, CONFLICT)
        : new TestUpdate.Decision(
            current.stream().map(reading -> step.apply(reading.single())).toList(), bytes("OK"));
  }

  private static Change overwritten(Sibling old, int offset, String text) {
    return old == null
        ? new Change.Edit(BlockString.EMPTY.with(offset, bytes(text)), Sibling.NO_EXPIRY)
        : new Change.Edit(old.blocks().with(offset, bytes(text)), old.expiryMillis());
  }

  /** The only value, empty where nothing is. */
  private static String value(Reading reading) {
    Sibling only = reading.single();
    return only == null ? "" : text(only.value());
  }

  private static TestUpdate.Decision all(List<Reading> current, Change change, String reply) {
    return new TestUpdate.Decision(Collections.nCopies(current.size(), change), bytes(reply));
  }

  private static long count(List<Reading> current) {
    return current.stream().filter(Reading::exists).count();
  }

  private static Change put(String value) {
    return put(value, Sibling.NO_EXPIRY);
  }

  private static Change put(String value, long expiryMillis) {
    return new Change.Put(bytes(value), Sibling.STRING, expiryMillis);
  }

  /** An element of a key of database 0. */
  public static ElementId element(byte[] key, byte[] element) {
    return ElementId.of(new Key(0, key), element);
  }
}
