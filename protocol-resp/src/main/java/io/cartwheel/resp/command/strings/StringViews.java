package io.cartwheel.resp.command.strings;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.Token;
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

  /** {@code [token, value, ...]}. */
  public static Reply tokenAndValues(Key key, Reading reading) {
    List<Reply> items = new ArrayList<>(1 + reading.live().size());
    items.add(Reply.bulk(Token.encode(Tokens.subject(key), reading.context())));
    for (Sibling sibling : reading.live()) {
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
}
