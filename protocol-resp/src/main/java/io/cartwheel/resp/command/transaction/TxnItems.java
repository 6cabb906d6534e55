package io.cartwheel.resp.command.transaction;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The items of a TXN, by their positions among its words.
 *
 * @param reads the position of the key of each GET
 */
record TxnItems(List<If> comparisons, List<Integer> reads, List<Write> writes) {
  private static final int SHOWN_BYTES = 128;

  /** The operand, if there is one, is two words after the key. */
  record If(int keyAt, KeyCondition.Kind kind) {}

  /**
   * SET, DEL or CALL, as the command that it runs.
   *
   * @param at the position of the command's name
   */
  record Write(int at, CommandSpec spec, byte[][] argv) {}

  /**
   * @throws ReplyException if an item is incomplete or out of order, or calls an unfit command
   */
  static TxnItems parse(byte[][] argv, CommandTable table) throws ReplyException {
    TxnItems items = new TxnItems(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    int at = 1;
    while (at < argv.length && Args.is(argv[at], "IF")) {
      require(at + 3 <= argv.length);
      KeyCondition.Kind kind = Args.constant(KeyCondition.Kind.values(), argv[at + 2]);
      if (kind == null) {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
      items.comparisons.add(new If(at + 1, kind));
      at += kind.hasOperand() ? 4 : 3;
    }
    while (at < argv.length && Args.is(argv[at], "GET")) {
      items.reads.add(at + 1);
      at += 2;
    }
    while (at < argv.length) {
      Write write = parseWrite(argv, at, table);
      items.writes.add(write);
      at = write.at + write.argv.length;
    }
    require(at == argv.length);
    return items;
  }

  private static Write parseWrite(byte[][] argv, int at, CommandTable table) throws ReplyException {
    boolean isCall = Args.is(argv[at], "CALL") && at + 1 < argv.length;
    int from = isCall ? at + 2 : at;
    long count =
        isCall
            ? RedisNumbers.parseLong(argv[at + 1]).orElse(0)
            : Args.is(argv[at], "SET") ? 3 : Args.is(argv[at], "DEL") ? 2 : 0;
    require(count > 0 && count <= argv.length - from);

    byte[][] words = Arrays.copyOfRange(argv, from, from + (int) count);
    CommandSpec spec = table.resolve(words);
    if (spec == null) {
      throw new ReplyException(
          Reply.err("unknown command '" + Args.quoted(words[0], SHOWN_BYTES) + "' in CALL"));
    } else if (!spec.fits(words.length) || spec.handler() == null) {
      throw new ReplyException(Arguments.wrongArity(spec.name()));
    } else if (!isCallable(spec)) {
      throw new ReplyException(
          Reply.err(
              "'"
                  + spec.name()
                  + "' is not allowed in CALL, which takes commands on keys, scripts and PUBLISH"));
    }
    return new Write(from, spec, words);
  }

  private static boolean isCallable(CommandSpec spec) {
    return switch (spec.order()) {
      case KEYS, WAITING, SCRIPT -> spec.hasKeys() && !spec.has("no_multi");
      case MESSAGE -> spec.name().endsWith("publish");
      default -> false;
    };
  }

  private static void require(boolean isWellFormed) throws ReplyException {
    if (!isWellFormed) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
  }

  /** The positions of all keys: those of the comparisons, of the reads, and of the writes. */
  IntStream keyPositions() {
    return Stream.of(
            comparisons.stream().mapToInt(If::keyAt),
            reads.stream().mapToInt(Integer::intValue),
            writes.stream()
                .flatMapToInt(write -> write.spec.keyPositions(write.argv).map(i -> write.at + i)))
        .flatMapToInt(positions -> positions);
  }
}
