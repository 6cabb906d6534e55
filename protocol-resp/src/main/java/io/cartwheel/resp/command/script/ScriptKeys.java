package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.plan.AtomicExecutor;
import io.cartwheel.resp.command.plan.AtomicStep;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.update.KeyUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The drafts that one run of a script has, on which it carries out the plans of its commands. */
final class ScriptKeys extends AtomicExecutor {
  private static final Reply ALONE_ONLY =
      Reply.err("not possible in a script: CONTEXT with a token, R, W, and what needs more steps");

  private final List<Draft> drafts;
  private final Map<Key, Integer> places = new HashMap<>();
  private final WorkingSet keys;

  ScriptKeys(List<Draft> drafts, long nowMillis, boolean hasEvents) {
    this.drafts = new ArrayList<>(drafts);
    this.keys = WorkingSet.ofDrafts(this.drafts, nowMillis, hasEvents);
    drafts.forEach(draft -> places.put(draft.key(), places.size()));
  }

  /** It stands still while the script runs. */
  long nowMillis() {
    return keys.nowMillis();
  }

  /** As {@link WorkingSet#events}. */
  @Nullable List<Update.Event> events() {
    return keys.events();
  }

  Set<Key> all() {
    return places.keySet();
  }

  Draft draft(Key key) {
    return drafts.get(indexOf(key));
  }

  /** Replaces a draft that has thrown; the run no longer counts. */
  Draft afresh(Key key) {
    drafts.set(indexOf(key), draft(key).afresh());
    return draft(key);
  }

  @Override
  protected int indexOf(Key key) {
    return Objects.requireNonNull(places.get(key));
  }

  /** Carries out a command's plan; throws what a {@link Draft} does. */
  Reply run(Plan plan) {
    return add(plan).get();
  }

  @Override
  protected Supplier<UpdateResult> addStep(AtomicStep step) {
    UpdateResult result = step.execute(keys);
    return () -> result;
  }

  @Override
  protected boolean accepts(Plan.Write write) {
    return write.w() == 0;
  }

  @Override
  protected Reply unsupported() {
    return ALONE_ONLY;
  }

  @Override
  protected Reply show(Plan.Read read, Reading reading) {
    Reply reply = read.view().of(read.key(), reading);
    // A script would take the array of concurrent values for a value, and cannot resolve them.
    return reading.isConflict() && reply instanceof Reply.Array
        ? KeyUpdate.conflict(reading.live().size())
        : reply;
  }
}
