package io.cartwheel.resp.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options of XADD and XTRIM, and the trimming that they ask for. Not changed once parsed. */
final class TrimOptions {
  /** Without LIMIT, {@code ~} removes at most so many nodes, within these bounds: as in Redis. */
  private static final long LIMIT_NODES = 100;

  private static final long LIMIT_WITHOUT_NODES = 10_000;
  private static final long MAX_LIMIT = 1_000_000;

  private static final long NOT_GIVEN = -1;

  private final byte[][] argv;
  private int end = 2;
  private long maxLength = NOT_GIVEN;
  private @Nullable StreamId minId;
  private boolean isApproximate;
  private long limit = NOT_GIVEN;
  private boolean makesStream = true;
  private @Nullable ReferencePolicy policy;

  /** Reads up to the first word that is no option; {@link #check} is still to be called. */
  TrimOptions(byte[][] argv, boolean isAdding) throws ReplyException {
    this.argv = argv;
    for (; end < argv.length; end++) {
      boolean hasMore = end + 1 < argv.length;
      ReferencePolicy named = Args.constant(ReferencePolicy.values(), argv[end]);
      if (named != null && policy == null) {
        policy = named;
      } else if (hasMore && Args.is(argv[end], "maxlen")) {
        maxLength = Arguments.integer(threshold());
        Replies.require(maxLength >= 0, "The MAXLEN argument must be >= 0.");
      } else if (hasMore && Args.is(argv[end], "minid")) {
        minId = StreamId.parse(threshold());
      } else if (hasMore && Args.is(argv[end], "limit")) {
        limit = Arguments.integer(argv[++end]);
        Replies.require(limit >= 0, "The LIMIT argument must be >= 0.");
      } else if (isAdding && Args.is(argv[end], "nomkstream")) {
        makesStream = false;
      } else if (isAdding && (Args.is(argv[end], "idmp") || Args.is(argv[end], "idmpauto"))) {
        throw new ReplyException(noIdempotency(argv[end]));
      } else {
        break;
      }
    }
  }

  /** Some libraries add these options by themselves if the server announces Redis 8.6. */
  private static Reply.Error noIdempotency(byte[] option) {
    return Reply.err(
        "the XADD option "
            + Args.text(option).toUpperCase(Locale.ROOT)
            + " is not supported; if a library adds it, set resp.redis-version below 8.6.0");
  }

  private byte[] threshold() throws ReplyException {
    Replies.require(
        !trims(), "syntax error, MAXLEN and MINID options at the same time are not compatible");
    if (end + 2 < argv.length && (Args.is(argv[end + 1], "~") || Args.is(argv[end + 1], "="))) {
      isApproximate = Args.is(argv[++end], "~");
    }
    return argv[++end];
  }

  /** Refuses options that do not go together. */
  void check(boolean isAdding) throws ReplyException {
    Replies.require(
        limit <= 0 || trims(),
        "syntax error, LIMIT cannot be used without specifying a trimming strategy");
    Replies.require(
        isAdding || trims(), "syntax error, XTRIM must be called with a trimming strategy");
    Replies.require(
        limit == NOT_GIVEN || isApproximate,
        "syntax error, LIMIT cannot be used without the special ~ option");
  }

  boolean trims() {
    return maxLength != NOT_GIVEN || minId != null;
  }

  /** The index of the word after them. */
  int end() {
    return end;
  }

  boolean makesStream() {
    return makesStream;
  }

  ReferencePolicy policy() {
    return policy == null ? ReferencePolicy.KEEPREF : policy;
  }

  /** The entries that may go in place of a {@link #surplus} that ACKED keeps. */
  Ranks candidates(StreamKey stream) {
    return minId == null ? stream.all() : stream.all().first(stream.rank(minId));
  }

  /** The entries that are to go. As in Redis, only KEEPREF rounds down to whole nodes. */
  Ranks surplus(StreamKey stream, EncodingLimits limits) {
    long count = 0;
    if (trims()) {
      count = minId != null ? stream.rank(minId) : Math.max(0, stream.length() - maxLength);
      count = Math.min(count, limit(limits));
    }
    if (isApproximate
        && policy() == ReferencePolicy.KEEPREF
        && count > 0
        && count < stream.length()) {
      count = stream.rank(new Entry(stream.all().order().at(count)).node());
    }
    return stream.all().first(count);
  }

  private long limit(EncodingLimits limits) {
    if (!isApproximate || limit == 0) {
      return Long.MAX_VALUE;
    }
    if (limit != NOT_GIVEN) {
      return limit;
    }
    long nodeEntries = Math.min(limits.streamNodeEntries(), MAX_LIMIT / LIMIT_NODES);
    return nodeEntries == 0 ? LIMIT_WITHOUT_NODES : LIMIT_NODES * nodeEntries;
  }

  /** The command for the rest, after a part of the surplus has been removed. */
  byte[][] after(long removed, EncodingLimits limits) {
    if (limit(limits) == Long.MAX_VALUE) {
      return argv;
    }
    List<byte[]> words = new ArrayList<>(Arrays.asList(argv));
    words.add(end, "LIMIT".getBytes(ISO_8859_1));
    words.add(end + 1, Long.toString(limit(limits) - removed).getBytes(ISO_8859_1));
    return words.toArray(byte[][]::new);
  }
}
