package io.cartwheel.resp.acl;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ACL LOG: the latest denials and failed logins at this node. Safe for use by all threads. */
public final class AclLog {
  /** As in Redis, an event is counted into a like entry among the latest few of the last minute. */
  private static final int GROUPED_ENTRIES = 10;

  private static final long GROUPED_MILLIS = 60_000;

  /** Clients choose the texts, so longer ones are cut. */
  private static final int MAX_TEXT_BYTES = 1_024;

  /** The newest first. */
  private final Deque<Entry> entries = new ArrayDeque<>();

  private long nextId;

  public record Event(Denial.Reason reason, Denial.Context context, String object, String user) {}

  public record Entry(
      long id,
      Event event,
      long count,
      String clientInfo,
      long createdMillis,
      long updatedMillis) {}

  synchronized void add(Event whole, String clientInfo, long nowMillis, int maxEntries) {
    Event event = new Event(whole.reason, whole.context, cut(whole.object), cut(whole.user));
    Entry like = removeLike(event, nowMillis);
    entries.addFirst(
        like == null
            ? new Entry(nextId++, event, 1, cut(clientInfo), nowMillis, nowMillis)
            : new Entry(
                like.id, event, like.count + 1, cut(clientInfo), like.createdMillis, nowMillis));
    while (entries.size() > maxEntries) {
      entries.removeLast();
    }
  }

  private @Nullable Entry removeLike(Event event, long nowMillis) {
    Iterator<Entry> latest = entries.iterator();
    for (int i = 0; i < GROUPED_ENTRIES && latest.hasNext(); i++) {
      Entry entry = latest.next();
      if (entry.event.equals(event) && nowMillis - entry.updatedMillis <= GROUPED_MILLIS) {
        latest.remove();
        return entry;
      }
    }
    return null;
  }

  private static String cut(String text) {
    return text.length() <= MAX_TEXT_BYTES ? text : text.substring(0, MAX_TEXT_BYTES);
  }

  /** The newest first. */
  public synchronized List<Entry> latest(long count) {
    return entries.stream().limit(count).toList();
  }

  public synchronized void reset() {
    entries.clear();
  }
}
