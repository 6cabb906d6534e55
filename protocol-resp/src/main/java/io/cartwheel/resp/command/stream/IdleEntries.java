package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/** The option CLAIM of XREADGROUP: a consumer takes over entries that have long been pending. */
final class IdleEntries {
  /**
   * No index orders pending entries by time, so a read looks at the first ones by ID: this many, or
   * as many as it may return if that is more.
   */
  private static final long MIN_EXAMINED = 1_024;

  private IdleEntries() {}

  /** Passes them to the consumer and returns them, the longest idle first. */
  static List<Reply> claim(
      Step step, Group group, byte[] consumer, long minIdleMillis, Portion portion) {
    StreamKey stream = group.stream();
    PendingList pending = group.pending();
    long nowMillis = step.nowMillis();
    // IDs before the first entry stay pending after a trim, and must not hide the others.
    Ranks examined =
        pending
            .within(new Interval(stream.firstId(), StreamId.MAX))
            .first(Math.max(MIN_EXAMINED, portion.entries()));
    List<Pending> idle =
        pending.read(examined).stream()
            .filter(one -> one.idleMillis(nowMillis) >= minIdleMillis)
            .sorted(Comparator.comparingLong(Pending::deliveredMillis))
            .toList();
    List<Ranks> found = Together.map(idle, one -> stream.withId(one.id()));
    List<Integer> living =
        IntStream.range(0, idle.size())
            .filter(i -> found.get(i).size() > 0)
            .limit(portion.entries())
            .boxed()
            .toList();
    List<List<Entry>> entries =
        stream.entriesOf(stream.fitting(living.stream().map(found::get).toList(), portion.bytes()));
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Pending old = idle.get(living.get(i));
      pending.put(new Pending(old.id(), consumer, nowMillis, old.deliveries() + 1));
      for (Entry entry : entries.get(i)) {
        replies.add(shown(step, entry, old.idleMillis(nowMillis), old.deliveries()));
      }
    }
    return replies;
  }

  /** With CLAIM every entry has two more fields, which are 0 for a new one. */
  static Reply shown(Step step, Entry entry, long idleMillis, long deliveries) {
    List<Reply> items = new ArrayList<>(((Reply.Array) entry.shown(step.execution())).items());
    items.add(Reply.integer(idleMillis));
    items.add(Reply.integer(deliveries));
    return new Reply.Array(items);
  }
}
