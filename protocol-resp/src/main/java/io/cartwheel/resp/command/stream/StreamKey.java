package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.Rewrite;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** The entries of a stream, and what it knows of itself. A key that does not exist has none. */
final class StreamKey {

  private final Draft draft;
  private final Elements entries;
  private final Elements state;

  StreamKey(Draft draft) {
    this.draft = draft;
    this.entries = draft.elements(ElementKind.ENTRY);
    this.state = draft.elements(ElementKind.STREAM_STATE);
  }

  /**
   * @throws ReplyException if the key is of another type
   */
  static StreamKey of(Step step, int key) throws ReplyException {
    step.elements(key, ElementKind.ENTRY);
    return new StreamKey(step.key(key));
  }

  Draft draft() {
    return draft;
  }

  boolean exists() {
    return draft.type() != Draft.NONE;
  }

  long length() {
    return entries.size();
  }

  Ranks all() {
    return new Ranks(entries.byName(), 0, length());
  }

  Ranks within(Interval ids) {
    return Ranks.of(entries.byName(), Element.NO_VALUE, ids);
  }

  /** None or one; more only if several sides of a cut were given this ID. */
  Ranks withId(StreamId id) {
    return Ranks.of(entries.byName(), id.bytes());
  }

  /** These and all others of the same IDs, which a reader who goes on after an ID would miss. */
  Ranks withWholeIds(Ranks some) {
    return some.size() == 0 ? some : within(new Interval(idOf(some.first(1)), idOf(some.last(1))));
  }

  private static StreamId idOf(Ranks one) {
    return one.size() == 0 ? StreamId.MIN : StreamId.of(one.names().get(0));
  }

  /** How many entries have lesser IDs. */
  long rank(StreamId id) {
    return entries.byName().rank(id.bytes());
  }

  /** Of these entries by their IDs, the first ones that have about so many bytes; one at least. */
  List<Ranks> fitting(List<Ranks> found, long maxBytes) {
    List<Long> sizes =
        Together.map(found, one -> one.size() == 0 ? 0 : one.order().bytesAt(one.from()));
    int count = 0;
    for (long bytes = 0; count < sizes.size() && bytes <= maxBytes; count++) {
      bytes += sizes.get(count);
    }
    return found.subList(0, count);
  }

  /** 0-0 if there is no entry. */
  StreamId firstId() {
    return idOf(all().first(1));
  }

  /** Of the last entry; 0-0 if there is none. */
  StreamId topId() {
    return idOf(all().last(1));
  }

  /** The next entry gets a greater one. */
  StreamId lastId() {
    return topId().max(Past.of(state).lastId()).max(Tail.of(draft.note()).lastId());
  }

  StreamId maxDeletedId() {
    return Past.of(state).maxDeletedId();
  }

  /** How many entries it has ever had. */
  long added() {
    return length() + Past.of(state).removed();
  }

  /** Sets what it knows of itself; it exists from now on. */
  void reset(StreamId lastId, StreamId maxDeletedId, long added) {
    state.put(new Past(lastId, maxDeletedId, added - length()).element());
    draft.note(Tail.of(draft.note()).endingAt(lastId).note());
  }

  /** Adds an entry whose ID is after all that are there; no other element changes. */
  void append(byte[] name, byte[] packed, EncodingLimits limits) {
    Dot dot = draft.dot();
    List<Element> previous = Span.all(dot.actor()).in(entries.byValue()).last(1).elements();
    Span span =
        new Span(
            dot.actor(),
            previous.isEmpty() ? 0 : Span.ofRanked(previous.get(0)).last() + 1,
            dot.counter() * ExecutionContext.MAX_CHANGED + draft.elementWrites());
    Tail tail = Tail.of(draft.note()).with(StreamId.of(name), packed.length, topId(), limits);
    entries.put(Entry.of(name, span, tail.node(), packed).element());
    draft.note(tail.note());
  }

  /** Removes the first entries. */
  void trim(long count) {
    Gaps gaps = new Gaps(draft);
    // Gaps are updated from the spans of the removed entries, which a rewrite does not read.
    if (gaps.isEmpty() && tryKeepFrom(count)) {
      return;
    }
    draft.execution().expectRows(count);
    List<Span> removed = remove(Entry.in(all().first(count)), StreamId.MIN);
    if (!gaps.isEmpty()) {
      gaps.onRemoved(removed);
    }
  }

  private boolean tryKeepFrom(long rank) {
    StreamId lastId = lastId();
    long added = added();
    if (draft.tryKeepOnly(entries.byName(), List.of(new Rewrite.Range(rank, length()))).isEmpty()) {
      return false;
    }
    reset(lastId, maxDeletedId(), added);
    return true;
  }

  /** Removes the entries of these names, which may lie between others. */
  void trim(List<byte[]> names) {
    new Gaps(draft).onRemoved(remove(named(names), StreamId.MIN));
  }

  /** Removes the entries with these IDs; returns how many there were. */
  int delete(List<StreamId> ids) {
    List<byte[]> found = new ArrayList<>();
    Together.map(new TreeSet<>(ids), id -> withId(id).names()).stream()
        .flatMap(List::stream)
        .forEach(found::add);
    if (!found.isEmpty()) {
      new Gaps(draft).onRemoved(remove(named(found), StreamId.of(found.get(found.size() - 1))));
    }
    return found.size();
  }

  /** The entries of these names, which must exist. */
  List<Entry> named(List<byte[]> names) {
    entries.expect(names);
    return names.stream()
        .map(name -> new Entry(Objects.requireNonNull(entries.get(name))))
        .toList();
  }

  /** The entries of each of these ranges; unlike {@link Entry#in} it fetches no neighbours. */
  List<List<Entry>> entriesOf(List<Ranks> found) {
    return Together.map(found, one -> named(one.names()));
  }

  private List<Span> remove(List<Entry> going, StreamId deletedId) {
    StreamId lastId = lastId();
    long added = added();
    going.forEach(entry -> entries.remove(entry.element().name()));
    reset(lastId, maxDeletedId().max(deletedId), added);
    return going.stream().map(Entry::span).toList();
  }

  /** Redis's statistics of it, as it is now. */
  Totals totals() {
    return new Totals(length(), firstId(), lastId(), maxDeletedId(), added());
  }
}
