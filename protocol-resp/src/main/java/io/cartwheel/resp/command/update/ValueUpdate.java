package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** An update that is a pure function of what its keys hold as a whole. */
public interface ValueUpdate extends CommandUpdate {
  /**
   * @param changes one for each key, {@link Change#NONE} to leave it as it is
   */
  record Decision(List<Change> changes, Reply reply) {}

  /** Leaves all keys as they are, and answers this. */
  static Decision unchanged(List<Reading> current, Reply reply) {
    return new Decision(Collections.nCopies(current.size(), Change.NONE), reply);
  }

  /**
   * @param current what each key holds
   * @param nowMillis a new expiry up to this time has passed, see {@link
   *     WorkingSet#expiredUpToMillis}
   */
  Decision decide(List<Reading> current, long nowMillis);

  @Override
  default Traits traits() {
    return Traits.READ_MODIFY_WRITE;
  }

  @Override
  default UpdateResult execute(WorkingSet keys) {
    List<Reading> current = keys.readings();
    Decision decision = decide(current, keys.expiredUpToMillis());
    for (int k = 0; k < current.size(); k++) {
      keys.apply(k, decision.changes.get(k));
      if (deletesHidden() && !current.get(k).exists()) {
        keys.deleteHidden(k);
      }
    }
    List<Event> events = keys.events();
    if (events != null) {
      events.addAll(events(current, decision, keys.nowMillis()));
    }
    return new UpdateResult.Done(decision.reply);
  }

  /**
   * Whether it deletes unconditionally, and so also {@linkplain WorkingSet#deleteHidden what is
   * hidden}.
   */
  default boolean deletesHidden() {
    return false;
  }

  /** What Redis calls it when this command stores a value; nothing if it never does. */
  default List<KeyEvent> eventsOfPut() {
    return List.of();
  }

  /** What a decision does to the keys, in order, for keyspace notifications. */
  default List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    List<Event> events = new ArrayList<>();
    for (int key = 0; key < current.size(); key++) {
      Change change = decision.changes().get(key);
      boolean existed = current.get(key).exists();
      if (change instanceof Change.Put || change instanceof Change.Edit) {
        if (!existed) {
          events.add(KeyEvent.NEW.of(key));
        }
        for (KeyEvent event : eventsOfPut()) {
          events.add(event.of(key));
        }
      } else if (change instanceof Change.Delete && existed) {
        events.add(KeyEvent.DEL.of(key));
      }
    }
    return events;
  }
}
