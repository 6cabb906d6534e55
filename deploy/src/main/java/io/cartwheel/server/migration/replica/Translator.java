package io.cartwheel.server.migration.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.dialect.Dialect;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.sink.Selection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Decides what each command of one master means for the cluster, which may import only some of the
 * master's keys.
 */
final class Translator {
  private static final String NO_SUCH_COMMAND = "Cartwheel has no such command";

  private final CommandTable table;
  private final Selection selection;
  private final BitSet slots;
  private final TargetLimits limits;

  /**
   * @param slots the hash slots that this master owns
   */
  Translator(CommandTable table, Selection selection, BitSet slots, TargetLimits limits) {
    this.table = table;
    this.selection = selection;
    this.slots = slots;
    this.limits = limits;
  }

  BitSet slots() {
    return slots;
  }

  int maxValueBytes() {
    return limits.maxValueBytes();
  }

  /** A master also has keys of a slot that is on its way there; they are not yet its own. */
  boolean imports(int database, byte[] key) {
    return selection.includes(database, key) && slots.get(Position.slotOf(key));
  }

  /**
   * @param redisVersion of the master
   */
  Effect translate(int database, LoggedCommand command, String redisVersion) {
    BitSet emptied = Dialect.emptiedSlots(command);
    if (emptied != null) {
      return emptied.intersects(slots) ? Effect.RESYNC : Effect.NONE;
    } else if (Dialect.hasNoEffect(command)) {
      return Effect.NONE;
    }
    return switch (command.name()) {
      case "SELECT", "MULTI", "EXEC", "PING", "REPLCONF" -> Effect.NONE;
      case "PUBLISH", "SPUBLISH" ->
          command.isTooLarge() || command.has(1, "__sentinel__:hello")
              ? Effect.NONE
              : new Effect.Publish(command);
      case "FLUSHALL" -> new Effect.Flush(null);
      case "FLUSHDB" -> hasKeysOf(database) ? new Effect.Flush(database) : Effect.NONE;
      case "SWAPDB" ->
          selection.includesDatabase((int) command.number(1))
                  || selection.includesDatabase((int) command.number(2))
              ? Effect.RESYNC
              : Effect.NONE;
      // The cluster's script cache also serves its own clients, and evicts by itself.
      case "SCRIPT" -> command.has(1, "LOAD") ? new Effect.Code(command) : Effect.NONE;
      case "FUNCTION" -> new Effect.Code(replacing(command));
      // Slots that move send this; the cluster needs no ASKING.
      case "RESTORE-ASKING" -> onKeys(database, renamed(command, "RESTORE"), redisVersion);
      case "PFDEBUG" -> reencoding(database, command);
      default -> onKeys(database, command, redisVersion);
    };
  }

  /** The imported keys that a write reads or changes. */
  List<KeyName> keysOf(int database, LoggedCommand write) {
    byte[][] argv = write.words().toArray(byte[][]::new);
    Stream<KeyName> keys =
        Objects.requireNonNull(table.resolve(argv))
            .keyPositions(argv)
            .mapToObj(index -> KeyName.of(database, argv[index]));
    int otherDatabase = destinationDatabase(database, write);
    if (otherDatabase != database) {
      keys =
          Stream.of(
              KeyName.of(database, argv[1]),
              KeyName.of(otherDatabase, argv[write.has(0, "MOVE") ? 1 : 2]));
    }
    return keys.filter(key -> imports(key.database(), key.bytes())).distinct().toList();
  }

  /** PFDEBUG changes the encoding of a HyperLogLog, which GET shows. */
  private Effect reencoding(int database, LoggedCommand command) {
    Effect effect = lost(database, command, Problem.Reason.COMMAND, NO_SUCH_COMMAND);
    return effect instanceof Effect.Lost lost && lost.problem().key() != null
        ? new Effect.Recopy(lost.problem())
        : effect;
  }

  private boolean hasKeysOf(int database) {
    return database < limits.databases() && selection.includesDatabase(database);
  }

  /** A library may be there already, from an earlier attempt or from another master. */
  private static LoggedCommand replacing(LoggedCommand function) {
    List<byte[]> words = function.words();
    if (function.has(1, "LOAD") && !function.isTooLarge()) {
      return command("FUNCTION", words.get(1), word("REPLACE"), words.get(words.size() - 1));
    } else if (function.has(1, "RESTORE") && words.size() > 2 && !function.has(3, "FLUSH")) {
      return command("FUNCTION", words.get(1), words.get(2), word("REPLACE"));
    }
    return function;
  }

  private Effect onKeys(int database, LoggedCommand command, String redisVersion) {
    LoggedCommand translated = Dialect.translate(command, redisVersion);
    byte[][] argv = translated.words().toArray(byte[][]::new);
    CommandSpec spec = table.resolve(argv);
    if (command.isTooLarge()) {
      return lost(
          database, command, Problem.Reason.TOO_LARGE, "it exceeds a limit; see max-value-size");
    } else if (spec == null || !spec.hasKeys() || !spec.fits(argv.length)) {
      return lost(database, command, Problem.Reason.COMMAND, NO_SUCH_COMMAND);
    }
    int[] keys = spec.keyPositions(argv).toArray();
    int imported = 0;
    for (int key : keys) {
      imported += imports(database, argv[key]) ? 1 : 0;
    }
    int otherDatabase = destinationDatabase(database, command);
    Effect effect;
    if (otherDatabase != database || (imported > 0 && imported < keys.length)) {
      effect =
          acrossSelection(
              database,
              otherDatabase,
              command,
              Arrays.stream(keys).mapToObj(key -> argv[key]).toList());
    } else {
      // Only a script has no keys; it may use any.
      boolean applies = keys.length == 0 ? selection.includesDatabase(database) : imported > 0;
      effect = applies ? new Effect.Write(translated) : Effect.NONE;
    }
    return effect instanceof Effect.Write && Math.max(database, otherDatabase) >= limits.databases()
        ? problem(database, command, Problem.Reason.REFUSED, "the target has no such database")
        : effect;
  }

  static int destinationDatabase(int database, LoggedCommand command) {
    if (command.has(0, "MOVE")) {
      return (int) command.number(2);
    }
    for (int i = 3; command.has(0, "COPY") && i < command.words().size(); i++) {
      if (command.has(i, "DB")) {
        return (int) command.number(i + 1);
      }
    }
    return database;
  }

  /** For a command of which only some keys may be imported. */
  private Effect acrossSelection(
      int database, int toDatabase, LoggedCommand command, List<byte[]> keys) {
    List<byte[]> words = command.words();
    byte[] first = keys.get(0);
    boolean hasFirst = imports(database, first);
    String name = command.name();
    return switch (name) {
      case "DEL", "UNLINK" -> only(database, name, words, 1);
      case "MSET", "MSETNX" -> only(database, "MSET", words, 2);
      case "JSON.MSET" -> only(database, name, words, 3);
      case "MSETEX" -> onlyWithExpiry(database, words, keys.size());
      case "SMOVE" -> write(hasFirst ? "SREM" : "SADD", words.get(hasFirst ? 1 : 2), words.get(3));
      case "RENAME", "RENAMENX", "MOVE", "COPY", "RPOPLPUSH", "LMOVE" -> {
        byte[] to = words.get(name.equals("MOVE") ? 1 : 2);
        if (imports(toDatabase, to)) {
          yield hasFirst ? new Effect.Write(command) : lacksInput(toDatabase, to, name);
        }
        yield hasFirst ? removal(command) : Effect.NONE;
      }
      case "SORT", "GEORADIUS", "GEORADIUSBYMEMBER" ->
          hasFirst ? Effect.NONE : lacksInput(database, keys.get(keys.size() - 1), name);
      case "EVAL", "EVALSHA" ->
          problem(database, command, Problem.Reason.COMMAND, "only some of its keys are imported");
      // All others write their first key, from the further ones.
      default -> hasFirst ? lacksInput(database, first, name) : Effect.NONE;
    };
  }

  /** What a command that moves data away does to its first key. */
  private static Effect removal(LoggedCommand command) {
    byte[] key = command.words().get(1);
    return switch (command.name()) {
      case "COPY" -> Effect.NONE;
      case "RPOPLPUSH" -> write("RPOP", key);
      case "LMOVE" -> write(command.has(3, "LEFT") ? "LPOP" : "RPOP", key);
      default -> write("DEL", key);
    };
  }

  private Effect only(int database, String name, List<byte[]> words, int wordsPerKey) {
    List<byte[]> kept = imported(database, words.subList(1, words.size()), wordsPerKey);
    return write(name, kept.toArray(byte[][]::new));
  }

  private Effect onlyWithExpiry(int database, List<byte[]> words, int keys) {
    List<byte[]> kept = imported(database, words.subList(2, 2 + 2 * keys), 2);
    kept.add(0, word(Integer.toString(kept.size() / 2)));
    kept.addAll(words.subList(2 + 2 * keys, words.size()));
    return write("MSETEX", kept.toArray(byte[][]::new));
  }

  private List<byte[]> imported(int database, List<byte[]> arguments, int wordsPerKey) {
    List<byte[]> kept = new ArrayList<>();
    for (int i = 0; i + wordsPerKey <= arguments.size(); i += wordsPerKey) {
      if (imports(database, arguments.get(i))) {
        kept.addAll(arguments.subList(i, i + wordsPerKey));
      }
    }
    return kept;
  }

  private static Effect lacksInput(int database, byte[] key, String name) {
    String detail = name + ": it takes data from a key that is not imported";
    return new Effect.Recopy(new Problem(Problem.Reason.COMMAND, database, key, detail));
  }

  /** A problem, unless the command seems to concern no imported key. */
  private Effect lost(int database, LoggedCommand command, Problem.Reason reason, String why) {
    byte[] key = command.firstKey();
    boolean mayBeImported =
        (key == null || command.name().matches("MSET.*|JSON\\.MSET|DEL|UNLINK"))
            ? selection.includesDatabase(database)
            : imports(database, key);
    return mayBeImported ? problem(database, command, reason, why) : Effect.NONE;
  }

  private static Effect problem(
      int database, LoggedCommand command, Problem.Reason reason, String why) {
    return new Effect.Lost(
        new Problem(reason, database, command.firstKey(), command.name() + ": " + why));
  }

  private static LoggedCommand renamed(LoggedCommand command, String name) {
    List<byte[]> words = new ArrayList<>(command.words());
    words.set(0, word(name));
    return new LoggedCommand(words, command.isTooLarge());
  }

  private static Effect write(String name, byte[]... arguments) {
    return new Effect.Write(command(name, arguments));
  }

  private static LoggedCommand command(String name, byte[]... arguments) {
    List<byte[]> words = new ArrayList<>(List.of(word(name)));
    words.addAll(List.of(arguments));
    return new LoggedCommand(words, false);
  }

  private static byte[] word(String text) {
    return text.getBytes(US_ASCII);
  }
}
