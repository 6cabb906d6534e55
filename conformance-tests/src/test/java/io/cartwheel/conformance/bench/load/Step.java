package io.cartwheel.conformance.bench.load;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * A command, and the replies that show that it has done its work.
 *
 * @param isWrite whether it counts only once its {@link Target} has confirmed it
 */
@NullMarked
public record Step(List<String> words, Predicate<Reply> expected, boolean isWrite) {
  /** A status, such as {@code OK} or {@code QUEUED}. */
  public static final Predicate<Reply> STATUS =
      reply ->
          reply.values() == 1
              && reply.stringBytes() == 0
              && reply.leastInteger() == Reply.NO_INTEGER;

  public static Step read(Predicate<Reply> expected, String... words) {
    return new Step(List.of(words), expected, false);
  }

  public static Step write(Predicate<Reply> expected, String... words) {
    return new Step(List.of(words), expected, true);
  }

  /** So many strings and integers. */
  public static Predicate<Reply> values(int count) {
    return reply -> reply.values() == count;
  }

  /** Strings of at least this length in all. */
  public static Predicate<Reply> bytes(long least) {
    return reply -> reply.stringBytes() >= least;
  }

  /** One integer or more, and none below this. */
  public static Predicate<Reply> atLeast(long least) {
    return reply -> reply.leastInteger() >= least;
  }

  boolean accepts(Reply reply) {
    return reply.error() == null && expected.test(reply);
  }

  String wrongReply() {
    return "wrong reply to " + words.getFirst();
  }

  void writeTo(CommandBuffer out) {
    out.command(words.toArray(String[]::new));
  }
}
