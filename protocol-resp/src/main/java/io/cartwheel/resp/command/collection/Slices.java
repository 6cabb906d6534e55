package io.cartwheel.resp.command.collection;

import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.resp.command.Args;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Cuts a command that names more elements than one step may change into several of its kind. */
final class Slices {
  private static final List<String> OPTIONS = List.of("NX", "XX", "GT", "LT", "CH");

  private Slices() {}

  /**
   * The words of each slice; none if the command is to stay whole.
   *
   * @param argv which have been found right
   * @param maxBytes that a step may write
   */
  static List<byte[][]> of(String name, byte[][] argv, Action action, long maxBytes) {
    int each = action.firstItem() > 0 ? 1 : wordsEach(name);
    if (each == 0) {
      return List.of();
    }
    int first = action.firstItem() > 0 ? action.firstItem() : firstElement(name, argv);
    if (endOfSlice(
            argv,
            first,
            each,
            ExecutionContext.MAX_CHANGED,
            Math.max(maxBytes, StepSize.SLICE_BYTES))
        == argv.length) {
      return List.of();
    }
    List<byte[][]> slices = new ArrayList<>();
    for (int from = first; from < argv.length; ) {
      int to = endOfSlice(argv, from, each, Step.SLICE, StepSize.SLICE_BYTES);
      byte[][] slice = Arrays.copyOf(argv, first + to - from);
      System.arraycopy(argv, from, slice, first, to - from);
      slices.add(slice);
      from = to;
    }
    return slices;
  }

  /** Whether the command answers a new length, so that only its last slice counts. */
  static boolean answersLength(String name) {
    return switch (name) {
      case "lpush", "rpush", "lpushx", "rpushx" -> true;
      default -> false;
    };
  }

  /** How many words make an element; 0 for a command that is never cut. */
  private static int wordsEach(String name) {
    return switch (name) {
      case "hdel", "sadd", "srem", "zrem", "xdel", "xack" -> 1;
      case "hset", "hmset", "zadd" -> 2;
      case "geoadd" -> 3;
      default -> answersLength(name) ? 1 : 0;
    };
  }

  private static int firstElement(String name, byte[][] argv) {
    int first = name.equals("xack") ? 3 : 2;
    while ((name.equals("zadd") || name.equals("geoadd"))
        && first < argv.length
        && isOption(argv[first])) {
      first++;
    }
    return first;
  }

  private static boolean isOption(byte[] word) {
    return word.length == 2 && OPTIONS.stream().anyMatch(option -> Args.is(word, option));
  }

  /** It has one element at least. */
  private static int endOfSlice(byte[][] argv, int from, int each, int most, long maxBytes) {
    long bytes = 0;
    for (int at = from; at + each <= argv.length; at += each) {
      bytes += StepSize.ROW_BYTES + argv[1].length;
      for (int i = at; i < at + each; i++) {
        bytes += argv[i].length;
      }
      if (at > from && (bytes > maxBytes || at - from == most * each)) {
        return at;
      }
    }
    return argv.length;
  }
}
