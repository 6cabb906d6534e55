package io.cartwheel.resp.command.sortedset;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A key that goes into a union, an intersection or a difference: a sorted set, or a set whose
 * members all count as 1. Names are {@linkplain Args#text texts} here, to be the keys of maps.
 *
 * @param weight by which its scores are multiplied; zero times infinity gives NaN
 */
record InputSet(Elements members, boolean hasScores, double weight) {
  /**
   * @throws ReplyException if the key is of another type
   */
  static InputSet of(Step step, int key) throws ReplyException {
    boolean isSet = step.key(key).type() == ElementKind.MEMBER.type();
    return new InputSet(
        step.elements(key, isSet ? ElementKind.MEMBER : ElementKind.SCORE), !isSet, 1);
  }

  InputSet times(double factor) {
    return new InputSet(members, hasScores, factor);
  }

  /** The same members, each of which counts as 1. */
  InputSet withoutScores() {
    return new InputSet(members, false, weight);
  }

  long size() {
    return members.size();
  }

  /** The weighted scores of all members, in a new map. */
  Map<String, Double> all() {
    return range(0, size());
  }

  /** The same for a range of ranks. */
  Map<String, Double> range(long from, long to) {
    Map<String, Double> scores = new LinkedHashMap<>();
    for (Element member : (hasScores ? members.byValue() : members.byName()).range(from, to)) {
      scores.put(Args.text(member.name()), weighted(member));
    }
    return scores;
  }

  /** The same for those of these names that are members, and perhaps for others. */
  Map<String, Double> covering(Set<String> names) {
    // The index has many members in a page, but each name is a row of its own.
    if (size() <= 2L * names.size()) {
      return all();
    }
    List<byte[]> wanted = names.stream().map(name -> name.getBytes(ISO_8859_1)).toList();
    members.expect(wanted);
    Map<String, Double> scores = new LinkedHashMap<>();
    for (byte[] name : wanted) {
      Element member = members.get(name);
      if (member != null) {
        scores.put(Args.text(name), weighted(member));
      }
    }
    return scores;
  }

  private double weighted(Element member) {
    return hasScores ? weight * SortedSets.score(member) : weight;
  }
}
