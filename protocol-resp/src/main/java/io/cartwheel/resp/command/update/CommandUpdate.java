package io.cartwheel.resp.command.update;

import java.util.List;
import io.cartwheel.resp.push.KeyEvent;
import io.cartwheel.cluster.version.Reading;
import java.util.ArrayList;
import io.cartwheel.cluster.request.Update;

/**
 * An update that a command makes. Its bytes are an {@link Opcode} and the fields that the opcode's
 * reader takes. Immutable.
 */
public interface CommandUpdate extends Update {

  /** Whether it overwrites whatever is there, instead of computing something from it. */
  default boolean isPlain() {
    return false;
  }

  /** Whether it answers the value that was there before, and so counts as a read of the key too. */
  default boolean answersValue() {
    return false;
  }

/** What Redis calls it when this command stores a value; nothing if it never does. */
default List<KeyEvent> eventsOfPut() { return List.of(); }

@Override
default List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
 List<Event> events = new ArrayList<>();
 for (int key = 0; key < current.size(); key++) {
  Change change = decision.changes().get(key);
  boolean existed = current.get(key).exists();
  if (change instanceof Change.Put) {
    if (!existed) { events.add(KeyEvent.NEW.of(key)); }
    for (KeyEvent event : eventsOfPut()) { events.add(event.of(key)); }
  } else if (change instanceof Change.Delete && existed) { events.add(KeyEvent.DEL.of(key)); }
 }
 return events;
}
}
