package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Ranking;
import io.cartwheel.resp.command.collection.Together;
import java.util.ArrayList;
import java.util.List;

/**
 * The spans of entries that were deleted behind a living entry of their writer. Without them a
 * group could not tell a deleted entry from one that is still on its way, and would remember, and
 * look into, a hole for each. Neighbours are joined, and a gap goes with the last entry before it:
 * so there are no more gaps than entries.
 */
final class Gaps {
  private final Elements gaps;
  private final Ranking byWriter;

  Gaps(Draft draft) {
    this.gaps = draft.elements(ElementKind.GAP);
    this.byWriter = draft.elements(ElementKind.ENTRY).byValue();
  }

  boolean isEmpty() {
    return gaps.size() == 0;
  }

  /** A span together with the gap that leads up to it, if there is one. */
  Span widened(Span span) {
    if (isEmpty() || span.first() == 0) {
      return span;
    }
    List<byte[]> near =
        new Span(span.writer(), span.first() - 1, span.last()).in(gaps.byName()).first(1).names();
    return near.isEmpty()
        ? span
        : new Span(
            span.writer(), Math.min(span.first(), Span.of(near.get(0)).first()), span.last());
  }

  /** The entries of these spans have just been removed. */
  void onRemoved(List<Span> removed) {
    List<Span> spans = Span.union(removed);
    List<Span> vacancies = Together.map(spans, this::vacancyAround);
    // Many spans can lie in one vacancy, whose gaps are read only once.
    List<Span> distinct = vacancies.stream().distinct().toList();
    List<List<byte[]>> found = Together.map(distinct, vacancy -> vacancy.in(gaps.byName()).names());
    List<byte[]> old = new ArrayList<>();
    List<Span> kept = new ArrayList<>();
    for (int i = 0; i < distinct.size(); i++) {
      old.addAll(found.get(i));
      if (distinct.get(i).first() > 0) {
        found.get(i).forEach(name -> kept.add(Span.of(name)));
      }
    }
    for (int i = 0; i < spans.size(); i++) {
      if (vacancies.get(i).first() > 0) {
        kept.add(spans.get(i));
      }
    }
    List<byte[]> fresh = Span.union(kept).stream().map(Span::bytes).toList();
    gaps.expect(old);
    gaps.expect(fresh);
    old.forEach(gaps::remove);
    fresh.forEach(name -> gaps.put(new Element(name, Element.NO_VALUE)));
  }

  /** All between the writer's nearest living entries. */
  private Span vacancyAround(Span span) {
    Ranks all = Span.all(span.writer()).in(byWriter);
    Ranks here = span.in(byWriter);
    return new Span(
        span.writer(),
        here.from() == all.from() ? 0 : Span.ofRanked(byWriter.at(here.from() - 1)).last() + 1,
        here.to() == all.to() ? Long.MAX_VALUE : Span.ofRanked(byWriter.at(here.to())).last() - 1);
  }
}
