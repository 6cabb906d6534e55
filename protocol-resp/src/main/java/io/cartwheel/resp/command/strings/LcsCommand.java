package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * LCS: the longest common subsequence of two values. They may be of different slots.
 *
 * @param runs whether its runs are asked for, with their places in both values
 * @param minRunLength of the runs that are shown
 */
record LcsCommand(
    boolean lengthOnly, boolean runs, long minRunLength, boolean runLengths, long maxTableBytes) {
  /** What is computed at once, on a loop: a table of this size takes it some 10 ms. */
  private static final long MAX_TABLE_BYTES = 16 << 20;

  private static final Reply.Error LENGTH_AND_RUNS =
      Reply.err("If you want both the length and indexes, please just use IDX.");
  private static final Reply.Error NO_STRINGS =
      Reply.err("The specified keys must contain string values");
  private static final Reply.Error TABLE_TOO_LARGE =
      Reply.err("Insufficient memory, transient memory for LCS exceeds proto-max-bulk-len");

  static List<CommandSpec> specs() {
    return List.of(
        CommandSpec.command("lcs", -3, "string", "7.0.0")
            .flags("readonly")
            .keys(1, 2, 1, "RO", "access")
            .complexity("O(N*M), N and M the lengths of the values")
            .arguments("key1 key2 [LEN] [IDX] [MINMATCHLEN min-match-len] [WITHMATCHLEN]")
            .build(
                "Finds the longest string that is left of both values if bytes are left out.",
                call -> {
                  BiFunction<byte[], byte[], Reply> comparison = comparison(call);
                  return new Plan.Combine(call.keys(), () -> new Values(comparison));
                }));
  }

  /** As in Redis, wrong options are told only if both keys are strings. */
  private static BiFunction<byte[], byte[], Reply> comparison(Call call) {
    try {
      return of(call)::compare;
    } catch (ReplyException wrong) {
      return (a, b) -> wrong.reply();
    }
  }

  private static LcsCommand of(Call call) throws ReplyException {
    boolean lengthOnly = false;
    boolean runs = false;
    boolean runLengths = false;
    long minRunLength = 0;
    for (int i = 3; i < call.argc(); i++) {
      byte[] word = call.arg(i);
      if (Args.is(word, "IDX")) {
        runs = true;
      } else if (Args.is(word, "LEN")) {
        lengthOnly = true;
      } else if (Args.is(word, "WITHMATCHLEN")) {
        runLengths = true;
      } else if (Args.is(word, "MINMATCHLEN") && i + 1 < call.argc()) {
        i++;
        minRunLength = Arguments.integer(call.arg(i));
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    if (lengthOnly && runs) {
      throw new ReplyException(LENGTH_AND_RUNS);
    }
    long maxTableBytes = Math.min(MAX_TABLE_BYTES, call.maxStringBytes());
    return new LcsCommand(lengthOnly, runs, minRunLength, runLengths, maxTableBytes);
  }

  /** Waits for both values. */
  private static final class Values implements Plan.Combination {
    private final BiFunction<byte[], byte[], Reply> comparison;
    private final byte[][] values = new byte[2][];
    private @Nullable Reply error;

    Values(BiFunction<byte[], byte[], Reply> comparison) {
      this.comparison = comparison;
    }

    @Override
    public void take(int index, Reading reading) {
      if (reading.isConflict()) {
        error = KeyUpdate.conflict(reading.live().size());
      } else if (StringValue.wrongType(reading.single()) != null) {
        error = NO_STRINGS;
      } else {
        values[index] = StringValue.bytes(reading.single());
      }
    }

    @Override
    public Reply reply() {
      return error != null ? error : comparison.apply(values[0], values[1]);
    }
  }

  private Reply compare(byte[] a, byte[] b) {
    if (CommonSubsequence.tableBytes(a.length, b.length) > maxTableBytes) {
      return TABLE_TOO_LARGE;
    }
    CommonSubsequence common = new CommonSubsequence(a, b);
    if (lengthOnly) {
      return Reply.integer(common.length());
    } else if (!runs) {
      return new Reply.Bulk(common.toBytes());
    }
    List<Reply> shown = new ArrayList<>();
    for (CommonSubsequence.Match match : common.matches()) {
      if (match.length() >= minRunLength) {
        shown.add(reply(match));
      }
    }
    return new Reply.Map(
        List.of(
            Reply.bulk("matches"),
            new Reply.Array(shown),
            Reply.bulk("len"),
            Reply.integer(common.length())));
  }

  private Reply reply(CommonSubsequence.Match match) {
    List<Reply> items = new ArrayList<>();
    items.add(ends(match.inA(), match.length()));
    items.add(ends(match.inB(), match.length()));
    if (runLengths) {
      items.add(Reply.integer(match.length()));
    }
    return new Reply.Array(items);
  }

  private static Reply ends(int first, int length) {
    return new Reply.Array(List.of(Reply.integer(first), Reply.integer(first + length - 1L)));
  }
}
