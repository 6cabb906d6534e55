package io.cartwheel.cluster.request;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.request.Update.Change;
import io.cartwheel.cluster.request.Update.Event;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.Sibling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a request as its {@link Update} sees and changes them. Each change is visible to what
 * follows it, and nothing is stored before the update has returned. For one thread.
 */
public final class WorkingSet {
  /** Of a value that the update has made, and that has no version yet. */
  private static final Dot NO_DOT = new Dot(0, 1);

  private static final RequestId NO_REQUEST = new RequestId(0, 1);

  /** A key whose elements are not needed, which saves opening its index. */
  private static final class Value {
    private final Reading original;
    private Change change = Change.NONE;
    private boolean deletesHidden;

    Value(Reading original) {
      this.original = original;
    }
  }

  // Exactly one of the two is null.
  private final Value @Nullable [] values;
  private final @Nullable List<Draft> drafts;

  private final long nowMillis;
  private final @Nullable List<Event> events;

  /** Null outside a transaction. */
  private @Nullable BiConsumer<List<Key>, Consumer<Draft>> undeclared;

  /** Null unless long values may be present only in part. */
  private @Nullable Consumer<List<Draft>> requireWholeValues;

  private WorkingSet(
      Value @Nullable [] values, @Nullable List<Draft> drafts, long nowMillis, boolean hasEvents) {
    this.values = values;
    this.drafts = drafts;
    this.nowMillis = nowMillis;
    this.events = hasEvents ? new ArrayList<>() : null;
  }

  /** For an update that uses no elements; its changes are collected in {@link #change}. */
  public static WorkingSet ofValues(List<Reading> current, long nowMillis, boolean hasEvents) {
    Value[] values = new Value[current.size()];
    for (int k = 0; k < values.length; k++) {
      values[k] = new Value(current.get(k));
    }
    return new WorkingSet(values, null, nowMillis, hasEvents);
  }

  /** For any update; its changes go to the drafts. */
  public static WorkingSet ofDrafts(List<Draft> drafts, long nowMillis, boolean hasEvents) {
    return new WorkingSet(null, drafts, nowMillis, hasEvents);
  }

  /** The same in a transaction, where {@code undeclared} serves {@link #readUndeclared}. */
  public static WorkingSet ofTransaction(
      List<Draft> drafts,
      long nowMillis,
      boolean hasEvents,
      BiConsumer<List<Key>, Consumer<Draft>> undeclared) {
    WorkingSet keys = ofDrafts(drafts, nowMillis, hasEvents);
    keys.undeclared = undeclared;
    return keys;
  }

  /**
   * Declares that long values may be present only in part.
   *
   * @param requireWhole gets the keys of each {@linkplain #execute inner command} that needs whole
   *     values, before it runs; it may throw as a {@link Draft} does
   */
  public void guardPartialValues(Consumer<List<Draft>> requireWhole) {
    requireWholeValues = requireWhole;
  }

  public int size() {
    return values != null ? values.length : drafts().size();
  }

  /** The update's instant, by which expiry is judged and from which relative times count. */
  public long nowMillis() {
    return nowMillis;
  }

  /** As {@link ExecutionContext#expiredUpToMillis}. */
  public long expiredUpToMillis() {
    return drafts == null ? nowMillis : drafts.get(0).execution().expiredUpToMillis();
  }

  /** Collects what happens to the keys, in order; null if nobody listens. */
  public @Nullable List<Event> events() {
    return events;
  }

  /** Adds the events of the expired elements that drafts remove by themselves, before an update. */
  public void addExpiryEvents() {
    for (int k = 0; events != null && k < size(); k++) {
      Draft draft = drafts().get(k);
      if (draft.expiredElements() > 0) {
        events.add(new Event(k, ClusterBus.ELEMENTS_EXPIRED));
        if (draft.type() == Draft.NONE && !draft.isOverdue()) {
          events.add(new Event(k, ClusterBus.DELETED));
        }
      }
    }
  }

  /** The keys with their elements; only for an update with {@link Trait#USES_ELEMENTS}. */
  public List<Draft> drafts() {
    return Objects.requireNonNull(drafts, "the update has not asked for elements");
  }

  /**
   * Shows the reader a draft of each key in turn, which it may neither change nor keep; for an
   * update with {@link Trait#USES_UNDECLARED_KEYS}. It may throw as a {@link Draft} does.
   */
  public void readUndeclared(List<Key> keys, Consumer<Draft> reader) {
    Objects.requireNonNull(undeclared, "the update has not asked for undeclared keys")
        .accept(keys, reader);
  }

  /** What a key held before the request. */
  public Reading original(int key) {
    return values != null ? values[key].original : drafts().get(key).original();
  }

  /** What a key holds now. */
  public Reading reading(int key) {
    if (values == null) {
      return drafts().get(key).reading();
    }
    Value value = values[key];
    return value.change instanceof Change.None
        ? value.original
        : new Reading(value.original.context(), liveAfter(change(key)));
  }

  /** What all keys hold now. */
  public List<Reading> readings() {
    return size() == 1
        ? List.of(reading(0))
        : IntStream.range(0, size()).mapToObj(this::reading).toList();
  }

  private List<Sibling> liveAfter(Change change) {
    Sibling value;
    if (change instanceof Change.Put put) {
      value = unversioned(put.type(), put.expiryMillis()).holding(put.value());
    } else if (change instanceof Change.Edit edit) {
      value = unversioned(edit.type(), edit.expiryMillis()).holding(edit.value());
    } else {
      return List.of();
    }
    return value.isLive(nowMillis) ? List.of(value) : List.of();
  }

  private Sibling unversioned(byte type, long expiryMillis) {
    long time = HybridClock.ofMillis(nowMillis);
    return new Sibling(
        NO_DOT, time, expiryMillis, type, Sibling.Form.OMITTED, null, NO_REQUEST, true);
  }

  /** Changes a key as a whole. */
  public void apply(int key, Change change) {
    if (values != null) {
      values[key].change = Change.both(values[key].change, Change.resolved(change, nowMillis));
      return;
    }
    switch (change) {
      case Change.Put put -> put(drafts().get(key), put);
      case Change.Edit edit ->
          drafts()
              .get(key)
              .edit(edit.value(), edit.type(), edit.expiryMillis(), edit.isIncrement());
      case Change.Delete _ -> drafts().get(key).delete();
      case Change.None _ -> {}
    }
  }

  /** As {@link Draft#markMovedHere}. Without drafts, all keys are stored in one batch. */
  public void markMovedHere(int key) {
    if (drafts != null) {
      drafts.get(key).markMovedHere();
    }
  }

  /** For a delete that has found the key missing: its row may still need a tombstone. */
  public void deleteHidden(int key) {
    if (values != null) {
      values[key].deletesHidden = true;
    } else {
      drafts().get(key).deleteHidden();
    }
  }

  /** Whether {@link #deleteHidden} is all that has happened to a key of a set {@link #ofValues}. */
  public boolean deletesHidden(int key) {
    Value value = Objects.requireNonNull(values)[key];
    return value.deletesHidden && value.change instanceof Change.None;
  }

  /** Whether the change of such a key would end a collection. */
  public boolean overwrites(int key) {
    Change change = Objects.requireNonNull(values)[key].change;
    return change instanceof Change.Put put
        ? !Sibling.isCollection(put.type())
        : !(change instanceof Change.None);
  }

  private static void put(Draft key, Change.Put put) {
    if (Sibling.isCollection(put.type())) {
      key.expireAt(put.expiryMillis());
    } else if (put.isIncrement()) {
      key.increment(put.value(), put.expiryMillis());
    } else {
      key.set(put.value(), put.type(), put.expiryMillis());
    }
  }

  /** The net change of a key; only for a set {@link #ofValues}. */
  public Change change(int key) {
    return Objects.requireNonNull(values)[key].change;
  }

  /** The bytes of the values that have been put. Drafts count and limit theirs by themselves. */
  public long putBytes() {
    long bytes = 0;
    for (int k = 0; values != null && k < values.length; k++) {
      bytes += values[k].change instanceof Change.Put put ? put.value().length : 0;
      bytes += values[k].change instanceof Change.Edit edit ? edit.value().length() : 0;
    }
    return bytes;
  }

  /**
   * Executes one command of a transaction or a script on some of the keys.
   *
   * @param keys their indices here, in the order in which the command expects them
   */
  public <R> R execute(Update<R> command, int[] keys) {
    WorkingSet subset =
        new WorkingSet(
            values == null
                ? null
                : Arrays.stream(keys).mapToObj(k -> values[k]).toArray(Value[]::new),
            drafts == null ? null : Arrays.stream(keys).mapToObj(drafts::get).toList(),
            nowMillis,
            events != null);
    subset.undeclared = undeclared;
    subset.requireWholeValues = requireWholeValues;
    if (requireWholeValues != null && ValueNeed.of(command) == ValueNeed.ALL) {
      requireWholeValues.accept(subset.drafts());
    }
    R result = command.execute(subset);
    if (events != null && subset.events != null) {
      subset.events.forEach(event -> events.add(new Event(keys[event.key()], event.number())));
    }
    return result;
  }
}
