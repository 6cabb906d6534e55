package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Coordinator.QueryRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An update that a command makes. Its bytes are an {@link Opcode} and the fields that the opcode's
 * reader takes. Immutable.
 */
public interface CommandUpdate extends Update<byte[]> {
  /**
   * @param changes one for each key, {@link Change#NONE} to leave it as it is
   */
  record Decision(List<Change> changes, byte[] reply) {}

  /** Decides from what each key holds. */
  Decision decide(List<Reading> current, long nowMillis);

  @Override
  default byte[] execute(WorkingSet keys) {
    if (usesElements()) {
      return run(keys.drafts(), keys.events());
    }
    return decideOn(keys);
  }

  /** Carries the update out on drafts of its keys. */
  default byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    WorkingSet drafts =
        WorkingSet.ofDrafts(keys, keys.get(0).occasion().nowMillis(), events != null);
    byte[] reply = decideOn(drafts);
    if (events != null) {
      events.addAll(Objects.requireNonNull(drafts.events()));
    }
    return reply;
  }

  private byte[] decideOn(WorkingSet keys) {
    List<Reading> current = keys.readings();
    Decision decision = decide(current, keys.nowMillis());
    for (int k = 0; k < keys.size(); k++) {
      keys.apply(k, decision.changes().get(k));
    }
    List<Event> events = keys.events();
    if (events != null) {
      events.addAll(events(current, decision, keys.nowMillis()));
    }
    return decision.reply();
  }

  @Override
  default Codec<byte[]> results() {
    return Codec.BYTES;
  }

  /** Where it may run if it is a query, as {@link QueryRequest#place}. */
  default int place() {
    return QueryRequest.COORDINATOR;
  }

  /** Sends it as a query or as a read-modify-write, whichever it is. */
  default void send(Coordinator coordinator, List<Key> keys, Consumer<Result<byte[]>> done) {
    if (isQuery()) {
      coordinator.query(new QueryRequest<>(keys, this, place()), done);
    } else {
      coordinator.write(Coordinator.WriteRequest.readModifyWrite(keys, this, 0), done);
    }
  }

  /** An update that uses elements. */
  interface OfElements extends CommandUpdate {
    @Override
    default boolean usesElements() {
      return true;
    }

    @Override
    default Decision decide(List<Reading> current, long nowMillis) {
      throw new IllegalStateException("an update of elements needs drafts");
    }

    @Override
    byte[] run(List<Draft> keys, @Nullable List<Event> events);
  }

  /** Leaves all keys as they are, and answers this. */
  static Decision unchanged(List<Reading> current, Reply reply) {
    return new Decision(Collections.nCopies(current.size(), Change.NONE), ReplyBytes.encode(reply));
  }

  /** Whether it overwrites whatever is there, instead of computing something from it. */
  default boolean isPlain() {
    return false;
  }

  /** Whether it answers the value that was there before, and so counts as a read of the key too. */
  default boolean answersValue() {
    return false;
  }

  /** The same as a part of a transaction, where it has only one step. */
  default CommandUpdate inTransaction() {
    return this;
  }

  /** Whether it only reads elements. */
  default boolean isQuery() {
    return false;
  }

  /** What Redis calls it when this command stores a value; nothing if it never does. */
  default List<KeyEvent> eventsOfPut() {
    return List.of();
  }

  /** What has happened to the keys, in order, for those who listen. */
  default List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    List<Event> events = new ArrayList<>();
    for (int key = 0; key < current.size(); key++) {
      Change change = decision.changes().get(key);
      boolean existed = current.get(key).exists();
      if (change instanceof Change.Put) {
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
