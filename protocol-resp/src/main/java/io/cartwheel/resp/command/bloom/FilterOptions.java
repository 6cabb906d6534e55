package io.cartwheel.resp.command.bloom;

import io.cartwheel.resp.bloom.FilterException;
import io.cartwheel.resp.bloom.FilterHeader;
import io.cartwheel.resp.bloom.FilterLimits;
import io.cartwheel.resp.bloom.Growth;
import io.cartwheel.resp.bloom.Layer;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/**
 * The words of a command that may create a filter.
 *
 * @param creates whether it does so if there is none
 * @param firstItem the index of its first item among its words
 */
record FilterOptions(long capacity, double error, Growth growth, boolean creates, int firstItem) {
  /** Of BF.ADD and BF.MADD. */
  static final FilterOptions DEFAULT =
      new FilterOptions(100, 0.01, new Growth(true, Growth.DEFAULT_EXPANSION), true, 2);

  private static final long MAX_CAPACITY = 1 << 30;

  static FilterOptions ofReserve(byte[][] argv) throws ReplyException {
    double error = error(argv[2]);
    long capacity = capacity(argv[3]);
    int expansion = -1;
    boolean isScaling = true;
    int at = 4;
    while (at < argv.length) {
      byte[] word = argv[at++];
      if (Args.is(word, "NONSCALING")) {
        isScaling = false;
      } else if (Args.is(word, "EXPANSION") && at < argv.length) {
        expansion = expansion(argv[at++]);
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    if (!isScaling && expansion > 0) {
      throw new ReplyException(new Reply.Error("Nonscaling filters cannot expand"));
    }
    return new FilterOptions(capacity, error, growth(isScaling, expansion), true, argv.length);
  }

  static FilterOptions ofInsert(byte[][] argv) throws ReplyException {
    long capacity = DEFAULT.capacity;
    double error = DEFAULT.error;
    int expansion = -1;
    boolean isScaling = true;
    boolean creates = true;
    // Whatever the option is, at least one word follows it.
    int at = 2;
    while (at + 1 < argv.length) {
      byte[] word = argv[at++];
      if (Args.is(word, "ITEMS")) {
        return new FilterOptions(capacity, error, growth(isScaling, expansion), creates, at);
      } else if (Args.is(word, "CAPACITY")) {
        capacity = capacity(argv[at++]);
      } else if (Args.is(word, "ERROR")) {
        error = error(argv[at++]);
      } else if (Args.is(word, "EXPANSION")) {
        expansion = expansion(argv[at++]);
      } else if (Args.is(word, "NONSCALING")) {
        isScaling = false;
      } else if (Args.is(word, "NOCREATE")) {
        creates = false;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    throw new ReplyException(Arguments.wrongArity("bf.insert"));
  }

  /** The empty filter that these options ask for. */
  FilterHeader emptyFilter() throws ReplyException {
    try {
      Layer first = Layer.first(capacity, error, growth);
      FilterLimits.require(1, first.sizeBytes());
      return new FilterHeader(List.of(first), List.of(0L));
    } catch (FilterException e) {
      throw new ReplyException(Reply.err(e.text()));
    }
  }

  /**
   * @param expansion -1 if none was given; 0 means the same as NONSCALING
   */
  private static Growth growth(boolean isScaling, int expansion) {
    return new Growth(
        isScaling && expansion != 0, expansion < 0 ? Growth.DEFAULT_EXPANSION : expansion);
  }

  private static double error(byte[] word) throws ReplyException {
    double error = Arguments.real(word, "bad error rate");
    if (error <= 0 || error >= 1) {
      throw new ReplyException(Reply.err("error rate must be in the range (0.000000, 1.000000)"));
    }
    return error;
  }

  private static long capacity(byte[] word) throws ReplyException {
    return inRange(word, "capacity", 1, MAX_CAPACITY);
  }

  private static int expansion(byte[] word) throws ReplyException {
    return (int) inRange(word, "expansion", 0, Growth.MAX_EXPANSION);
  }

  private static long inRange(byte[] word, String name, long least, long most)
      throws ReplyException {
    long value =
        RedisNumbers.parseLong(word)
            .orElseThrow(() -> new ReplyException(Reply.err("bad " + name)));
    if (value < least || value > most) {
      throw new ReplyException(
          Reply.err(name + " must be in the range [" + least + ", " + most + "]"));
    }
    return value;
  }
}
