package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.ReplyBytes;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The drafts that one run of a script has, on which it carries out the plans of its commands. */
final class ScriptKeys {
  private static final Reply ALONE_ONLY =
      Reply.err("not possible in a script: CONTEXT with a token, R, W, and what needs more steps");

  private final List<Draft> drafts;
  private final Map<Key, Integer> places = new HashMap<>();
  private final @Nullable List<Update.Event> events;
  private final long nowMillis;

  /**
   * @param events as for {@code CommandUpdate.run}
   */
  ScriptKeys(List<Draft> drafts, @Nullable List<Update.Event> events, long nowMillis) {
    this.drafts = new ArrayList<>(drafts);
    this.events = events;
    this.nowMillis = nowMillis;
    drafts.forEach(draft -> places.put(draft.key(), places.size()));
  }

  /** It stands still while the script runs. */
  long nowMillis() {
    return nowMillis;
  }

  Set<Key> all() {
    return places.keySet();
  }

  Draft draft(Key key) {
    return drafts.get(placeOf(key));
  }

  /** Replaces a draft that has thrown; the run no longer counts. */
  Draft afresh(Key key) {
    drafts.set(placeOf(key), draft(key).afresh());
    return draft(key);
  }

  private int placeOf(Key key) {
    return Objects.requireNonNull(places.get(key));
  }

  /** As a transaction does; throws what a {@link Draft} does. */
  Reply run(Plan plan) {
    if (plan instanceof Plan.Local local) {
      try {
        return local.answer().get();
      } catch (ReplyException refused) {
        return refused.reply();
      }
    } else if (plan instanceof Plan.Waiting waiting) {
      return run(waiting.atOnce());
    } else if (plan instanceof Plan.Steps several) {
      return run(several.atOnce());
    } else if (plan instanceof Plan.Read read && read.r() == 0) {
      return read(read);
    } else if (plan instanceof Plan.Write write && write.past() == null && write.w() == 0) {
      return write(write);
    } else if (plan instanceof Plan.Each each) {
      return each.join(each.parts().stream().map(this::run).toArray(Reply[]::new));
    } else if (plan instanceof Plan.Combine combine) {
      Plan.Combination combination = combine.begin().get();
      for (int i = 0; i < combine.keys().size(); i++) {
        combination.take(i, draft(combine.keys().get(i)).reading());
      }
      return combination.reply();
    }
    return ALONE_ONLY;
  }

  private Reply read(Plan.Read read) {
    Reading reading = draft(read.key()).reading();
    Reply reply = read.view().of(read.key(), reading);
    // A script would take the array of concurrent values for a value, and cannot resolve them.
    return reading.isConflict() && reply instanceof Reply.Array
        ? KeyUpdate.conflict(reading.live().size())
        : reply;
  }

  private Reply write(Plan.Write write) {
    List<Update.Event> its = new ArrayList<>(0);
    byte[] reply =
        write
            .update()
            .inTransaction()
            .run(write.keys().stream().map(this::draft).toList(), events == null ? null : its);
    if (events != null) {
      for (Update.Event event : its) {
        events.add(new Update.Event(placeOf(write.keys().get(event.key())), event.number()));
      }
    }
    return ReplyBytes.decode(reply);
  }
}
