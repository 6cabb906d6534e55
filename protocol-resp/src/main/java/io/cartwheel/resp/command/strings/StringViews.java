package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.BlockString;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.Token;
import io.cartwheel.cluster.version.ValueSlice;
import io.cartwheel.resp.command.argument.Tokens;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What commands on strings show of a key. */
public final class StringViews {
  /** The length that a {@link SliceView} is given for a key that does not exist. */
  public static final int MISSING = -1;

  /** More ranges are not worth their messages, and the whole value is read instead. */
  private static final int MAX_RANGES = 4_096;

  /** Makes a reply of a string's length, and of a slice for each range that was asked for. */
  @FunctionalInterface
  public interface SliceView {
    Reply of(int length, List<ValueSlice> slices);
  }

  private StringViews() {}

  /** The value, or a token and all values if there are several. */
  static Reply valueOrSiblings(Key key, Reading reading) {
    if (reading.isConflict()) {
      return tokenAndValues(key, reading);
    }
    Sibling only = reading.single();
    if (only == null) {
      return Reply.NULL;
    }
    Reply wrongType = StringValue.wrongType(only);
    return wrongType == null ? new Reply.Bulk(only.value()) : wrongType;
  }

  /** {@code [token, value, ...]}, with every value that the token covers. */
  public static Reply tokenAndValues(Key key, Reading reading) {
    List<Reply> items = new ArrayList<>(1 + reading.live().size());
    items.add(Reply.bulk(Token.encode(Tokens.subject(key), reading.context())));
    for (Sibling sibling : reading.liveAndHidden()) {
      if (sibling.type() != Sibling.STRING) {
        return KeyUpdate.WRONG_TYPE;
      }
      items.add(new Reply.Bulk(sibling.value()));
    }
    return new Reply.Array(items);
  }

  /**
   * What {@code view} makes of the key's one value, which is null if there is none; an error if the
   * value is no string, or one of several.
   */
  public static Plan.View ofOne(Function<@Nullable Sibling, Reply> view) {
    return (key, reading) -> {
      if (reading.isConflict()) {
        return KeyUpdate.conflict(reading.live().size());
      }
      Reply wrongType = StringValue.wrongType(reading.single());
      return wrongType == null ? view.apply(reading.single()) : wrongType;
    };
  }

  /** As {@link #ofOne}, for a view that needs only these ranges of the value. */
  public static Plan.View ofRanges(List<ByteRange> ranges, SliceView view) {
    return new Plan.View() {
      @Override
      public Reply of(Key key, Reading reading) {
        return ofOne(value -> show(value, reading)).of(key, reading);
      }

      private Reply show(@Nullable Sibling value, Reading reading) {
        return value == null
            ? view.of(MISSING, ranges.stream().map(range -> range.cut(BlockString.EMPTY)).toList())
            : view.of(value.storedBytes(), reading.slicesOf(ranges));
      }

      @Override
      public @Nullable List<ByteRange> ranges() {
        return ranges.size() > MAX_RANGES ? null : ranges;
      }
    };
  }
}
