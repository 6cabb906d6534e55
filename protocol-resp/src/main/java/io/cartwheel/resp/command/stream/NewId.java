package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/**
 * The ID that XADD is asked for.
 *
 * <p>Coordinators that do not hear of each other must not make up the same one. So the sequence
 * numbers from 10^12 to twice that are dealt out: their last three digits are a place in the
 * preference list. All others are the first owner's, whose IDs are therefore those of Redis.
 */
record NewId(StreamId given, boolean hasMillis, boolean hasSequence) {
  private static final long DEALT_FROM = 1_000_000_000_000L;
  private static final long DEALT_TO = 2 * DEALT_FROM;
  private static final long PLACES = 1_000;

  /** Reads an ID, {@code millis-*} or {@code *}. */
  static NewId parse(byte[] word) throws ReplyException {
    if (Args.is(word, "*")) {
      return new NewId(StreamId.MIN, false, false);
    }
    int dash = word.length - 2;
    if (dash > 0 && word[dash] == '-' && word[dash + 1] == '*') {
      byte[] whole = word.clone();
      whole[dash + 1] = '1';
      return new NewId(StreamId.parse(whole), true, false);
    }
    return new NewId(StreamId.parse(word), true, true);
  }

  /**
   * @throws ReplyException if there is no such ID after the last one
   */
  StreamId after(StreamId last, long nowMillis, int place) throws ReplyException {
    if (last.equals(StreamId.MAX)) {
      throw new ReplyException(
          Reply.err("The stream has exhausted the last possible ID, unable to add more items"));
    }
    StreamId id =
        hasSequence
            ? given
            : owned(
                last.next().max(new StreamId(hasMillis ? given.millis() : nowMillis, 0)), place);
    if (!id.isAfter(last) || (hasMillis && id.millis() != given.millis())) {
      throw new ReplyException(
          Reply.err(
              "The ID specified in XADD is equal or smaller than the target stream top item"));
    }
    return id;
  }

  /** The first ID from this one on that belongs to a place. */
  private static StreamId owned(StreamId least, int place) {
    long sequence = least.sequence();
    boolean isBeyond = Long.compareUnsigned(sequence, DEALT_TO) >= 0;
    if (place == 0 && (isBeyond || sequence < DEALT_FROM)) {
      return least;
    }
    if (isBeyond) {
      return owned(new StreamId(least.millis() + 1, 0), place);
    }
    long from = Math.max(sequence, DEALT_FROM);
    StreamId id = new StreamId(least.millis(), from + Math.floorMod(place - from, PLACES));
    return id.sequence() < DEALT_TO ? id : owned(id, place);
  }
}
