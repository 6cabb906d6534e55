package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.collection.Together;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The entries that a group is owed.
 *
 * <p>Redis's last delivered ID does not tell them here: entries with lesser IDs may still come,
 * from the other side of a cut or by a hint, in any order. So the group remembers exactly which it
 * has been given. That takes little room, since the {@linkplain Entry#span spans} of one writer's
 * entries join into one unless an entry is missing between them. And the entries have a second
 * order, by writer and position, in which all that lies between the group's spans is owed. To find
 * it takes O(log n) for each writer and each missing stretch.
 *
 * <p>A span says "whatever lives here has been delivered". That stays true whichever rows come
 * later, so concurrent spans are united; and to forget one can only deliver something twice.
 */
final class Backlog {
  /** Entries of one writer, whose IDs ascend, with the name of the first. */
  private record Run(byte[] firstName, Ranks ranks) {
    Run(Ranks ranks) {
      this(ranks.first(1).names().get(0), ranks);
    }
  }

  /**
   * @param entriesRead or {@link Totals#UNKNOWN}
   */
  record Position(StreamId lastId, long entriesRead) {}

  private final StreamKey stream;
  private final GroupProgress progress;
  private final Ranking byWriter;
  private final List<Run> runs = new ArrayList<>();

  /** Those of the group's spans in which any entry is left. */
  private final List<Span> inhabited = new ArrayList<>();

  Backlog(StreamKey stream, GroupProgress progress) {
    this.stream = stream;
    this.progress = progress;
    this.byWriter = stream.draft().elements(ElementKind.ENTRY).byValue();
    List<Ranks> delivered = Together.map(progress.delivered(), span -> span.in(byWriter));
    long from = 0;
    for (int i = 0; i < delivered.size(); i++) {
      if (delivered.get(i).size() > 0) {
        inhabited.add(progress.delivered().get(i));
        addRuns(from, delivered.get(i).from());
        from = delivered.get(i).to();
      }
    }
    addRuns(from, byWriter.size());
  }

  private void addRuns(long from, long to) {
    for (long begin = from; begin < to; ) {
      long writer = Span.ofRanked(byWriter.at(begin)).writer();
      long end = Math.min(to, Span.all(writer).in(byWriter).to());
      if (isAfterStart(end - 1)) {
        runs.add(new Run(new Ranks(byWriter, firstAfterStart(begin, end - 1), end)));
      }
      begin = end;
    }
  }

  private long firstAfterStart(long first, long last) {
    if (isAfterStart(first)) {
      return first;
    }
    // Each probe may read another page. The order by ID tells how many entries of all writers are
    // on either side, which leaves nothing to search if there is only one.
    long after = stream.within(Interval.after(progress.startId())).size();
    long low = Math.max(first, last + 1 - after);
    long high = Math.min(last, first + stream.length() - after);
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (isAfterStart(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private boolean isAfterStart(long rank) {
    return StreamId.of(byWriter.at(rank).name()).isAfter(progress.startId());
  }

  long size() {
    return runs.stream().mapToLong(run -> run.ranks.size()).sum();
  }

  /**
   * The group's position in Redis's terms, in which a group is owed the entries after one ID. That
   * ID is set back before any entry that has come late, so a copy that knows only the position
   * delivers some entries again, but skips none.
   */
  Position position() {
    StreamId lastId = completeUpTo();
    return new Position(
        lastId, lastId.equals(progress.lastId()) ? progress.entriesRead() : Totals.UNKNOWN);
  }

  /** The last delivered ID; or, if an entry has come late, the ID before that. */
  StreamId completeUpTo() {
    return runs.stream()
        .map(run -> StreamId.of(run.firstName).previous())
        .reduce(progress.lastId(), StreamId::min);
  }

  /** Its first entries, in order of their IDs. */
  List<Entry> first(Portion portion) {
    // Fetches the pages together, which the merge would ask for one by one.
    Together.map(
        runs,
        run ->
            run.ranks
                .first(Math.min(portion.entries(), ExecutionContext.MAX_CHANGED / runs.size()))
                .names());
    PriorityQueue<Run> queue =
        new PriorityQueue<>(Comparator.comparing(Run::firstName, Arrays::compareUnsigned));
    queue.addAll(runs);
    List<byte[]> names = new ArrayList<>();
    while (names.size() < portion.entries() && !queue.isEmpty()) {
      Run run = queue.remove();
      names.add(run.firstName);
      if (run.ranks.size() > 1) {
        queue.add(new Run(run.ranks.withoutFirst(1)));
      }
    }
    List<Ranks> found = Together.map(names, name -> Ranks.of(stream.all().order(), name));
    return stream.named(names.subList(0, stream.fitting(found, portion.bytes()).size()));
  }

  /** The group's progress once it has been given these. */
  GroupProgress after(List<Entry> given) {
    Totals totals = stream.totals();
    StreamId lastId = progress.lastId();
    long read = progress.entriesRead();
    for (Entry entry : given) {
      boolean isCounted =
          read != Totals.UNKNOWN
              && !totals.firstId().isAfter(lastId)
              && !totals.hasHolesFrom(lastId);
      read = isCounted ? read + 1 : totals.addedUpTo(entry.id());
      lastId = lastId.max(entry.id());
    }
    if (!completeUpTo().equals(progress.lastId())) {
      read = totals.added() - size() + given.size();
    }
    List<Span> spans = new ArrayList<>(inhabited);
    spans.addAll(
        Together.map(
            Span.union(given.stream().map(Entry::span).toList()),
            new Gaps(stream.draft())::widened));
    return new GroupProgress(progress.epoch(), progress.startId(), lastId, read, Span.union(spans));
  }
}
