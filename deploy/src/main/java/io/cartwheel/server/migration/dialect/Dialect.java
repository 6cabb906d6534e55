package io.cartwheel.server.migration.dialect;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.migration.report.Problem;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The propagated forms that a client could not send to Cartwheel: those that Redis accepts only
 * from its master, and those of later versions. A write without an equivalent command becomes a Lua
 * script, which keeps it atomic and needs no new operation between nodes.
 */
public final class Dialect {
  private static final byte[] XNACK = script("xnack.lua");
  private static final byte[] AGGREGATE_COUNT = script("aggregate-count.lua");

  private static final byte[] JSON_DEL = script("json-del.lua");

  private static final Pattern BEFORE_REDIS_8 = Pattern.compile("([0-7]\\..*)?");

  private Dialect() {}

  /**
   * Whether a server keeps a document whose last member or element is deleted. Valkey does, and
   * calls itself Redis 7.2. If the version is unknown, keeping the document loses nothing.
   *
   * @param redisVersion empty if it is unknown
   */
  private static boolean keepsEmptiedDocuments(String redisVersion) {
    return BEFORE_REDIS_8.matcher(redisVersion).matches();
  }

  /** Whether the command deletes from a document, rather than the document itself. */
  public static boolean mayEmptyDocument(LoggedCommand command) {
    return (command.has(0, "JSON.DEL") || command.has(0, "JSON.FORGET"))
        && command.words().size() == 3
        && Stream.of("$", ".").noneMatch(root -> command.has(2, root));
  }

  /** Whether the command changes nothing that Cartwheel stores. */
  public static boolean hasNoEffect(LoggedCommand command) {
    return command.has(0, "XCFGSET")
        || command.has(0, "XIDMPRECORD")
        || (command.has(0, "CLUSTER") && command.has(1, "SYNCSLOTS"));
  }

  /** Reports the part of the command that no translation keeps; null if there is none. */
  public static @Nullable Problem omission(int database, LoggedCommand command) {
    boolean hasIdempotencyKey =
        command.has(0, "XIDMPRECORD")
            || (command.has(0, "XADD") && StreamOptions.of(command).hasIdempotencyKey);
    return hasIdempotencyKey
        ? new Problem(
            Problem.Reason.INCOMPLETE,
            database,
            command.firstKey(),
            "without the idempotency keys of XADD IDMP")
        : null;
  }

  /**
   * The hash slots that the command empties, as after a slot migration; null for other commands.
   */
  public static @Nullable BitSet emptiedSlots(LoggedCommand command) {
    if (command.has(0, "CLUSTER") && command.has(1, "FLUSHSLOT")) {
      return slots(command.number(2), command.number(2));
    } else if (!command.has(0, "TRIMSLOTS")) {
      return null;
    }
    BitSet all = new BitSet();
    for (int i = 3; i + 1 < command.words().size(); i += 2) { // After RANGES and their count.
      all.or(slots(command.number(i), command.number(i + 1)));
    }
    return all;
  }

  private static BitSet slots(long first, long last) {
    BitSet range = new BitSet();
    if (0 <= first && first <= last && last < Position.SLOTS) {
      range.set((int) first, (int) last + 1);
    }
    return range;
  }

  /**
   * A command with the same effect and the same keys; the argument itself if it needs no change.
   *
   * @param redisVersion of the server that has run the command; empty if it is unknown
   */
  public static LoggedCommand translate(LoggedCommand command, String redisVersion) {
    List<byte[]> words = command.words();
    if (command.isTooLarge() || words.size() < 2) {
      return command;
    }
    return switch (command.name()) {
      case "XADD", "XTRIM" -> new LoggedCommand(StreamOptions.of(command).plainWords, false);
      case "XNACK" -> eval(XNACK, words.subList(1, 2), words.subList(2, words.size()));
      case "ZUNIONSTORE", "ZINTERSTORE" -> translateAggregate(command);
      case "JSON.DEL", "JSON.FORGET" ->
          mayEmptyDocument(command) && keepsEmptiedDocuments(redisVersion)
              ? eval(JSON_DEL, words.subList(1, 2), words.subList(2, 3))
              : command;
      case "JSON.ARRPOP" -> withoutReplyFormat(command);
      default -> command;
    };
  }

  private static LoggedCommand withoutReplyFormat(LoggedCommand command) {
    if (!command.has(2, "FORMAT") || command.words().size() < 4) {
      return command;
    }
    List<byte[]> words = new ArrayList<>(command.words());
    words.subList(2, 4).clear();
    return new LoggedCommand(words, false);
  }

  private static LoggedCommand translateAggregate(LoggedCommand command) {
    List<byte[]> words = command.words();
    if (command.number(2) < 1 || command.number(2) > words.size() - 3) {
      return command;
    }
    int inputs = (int) command.number(2);
    boolean counts = false;
    List<byte[]> weights = List.of();
    for (int i = 3 + inputs; i < words.size(); i++) {
      if (command.has(i, "AGGREGATE")) {
        counts = command.has(i + 1, "COUNT");
      } else if (command.has(i, "WEIGHTS") && i + inputs < words.size()) {
        weights = words.subList(i + 1, i + 1 + inputs);
      }
    }
    if (!counts) {
      return command;
    }
    List<byte[]> keys = new ArrayList<>(words.subList(3, 3 + inputs));
    keys.add(0, words.get(1));
    List<byte[]> arguments = new ArrayList<>(weights);
    arguments.add(0, word(command.has(0, "ZINTERSTORE") ? inputs : 1));
    return eval(AGGREGATE_COUNT, keys, arguments);
  }

  private static LoggedCommand eval(byte[] script, List<byte[]> keys, List<byte[]> arguments) {
    List<byte[]> words = new ArrayList<>(List.of(word("EVAL"), script, word(keys.size())));
    words.addAll(keys);
    words.addAll(arguments);
    return new LoggedCommand(words, false);
  }

  private static byte[] word(Object text) {
    return text.toString().getBytes(US_ASCII);
  }

  private static byte[] script(String name) {
    try (InputStream in = Objects.requireNonNull(Dialect.class.getResourceAsStream(name), name)) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * An XADD or XTRIM without the options that a replica need not obey. The master has replaced
   * {@code ~} by an exact threshold, so LIMIT is void, and it has already dropped the duplicates
   * that IDMP finds.
   */
  private record StreamOptions(List<byte[]> plainWords, boolean hasIdempotencyKey) {
    private static final List<String> FLAGS = List.of("NOMKSTREAM", "KEEPREF", "DELREF", "ACKED");

    static StreamOptions of(LoggedCommand command) {
      List<byte[]> words = command.words();
      BitSet dropped = new BitSet();
      boolean hasIdempotencyKey = false;
      for (int at = 2, length; (length = optionLength(command, at)) > 0; at += length) {
        boolean isIdempotency = command.has(at, "IDMP") || command.has(at, "IDMPAUTO");
        dropped.set(at, at + length, isIdempotency || command.has(at, "LIMIT"));
        hasIdempotencyKey |= isIdempotency;
      }
      return new StreamOptions(
          dropped.isEmpty()
              ? words
              : IntStream.range(0, words.size())
                  .filter(i -> !dropped.get(i))
                  .mapToObj(words::get)
                  .toList(),
          hasIdempotencyKey);
    }

    /** In words; 0 at the entry's ID, after which any word is data. */
    private static int optionLength(LoggedCommand command, int at) {
      if (command.has(at, "MAXLEN") || command.has(at, "MINID")) {
        return command.has(at + 1, "=") || command.has(at + 1, "~") ? 3 : 2;
      } else if (command.has(at, "IDMP")) {
        return 3;
      } else if (command.has(at, "LIMIT") || command.has(at, "IDMPAUTO")) {
        return 2;
      }
      return FLAGS.stream().anyMatch(flag -> command.has(at, flag)) ? 1 : 0;
    }
  }
}
