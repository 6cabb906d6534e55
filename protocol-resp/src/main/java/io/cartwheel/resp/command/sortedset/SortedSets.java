package io.cartwheel.resp.command.sortedset;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.collection.Score;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.DoubleFunction;

/** What all commands on sorted sets have in common, also those of other packages. */
public final class SortedSets {
  /** The note of a sorted set that has outgrown Redis's compact encoding. */
  private static final byte[] SKIPLIST = {1};

  private SortedSets() {}

  /** What OBJECT ENCODING would say in Redis. */
  public static String encoding(Draft key) {
    return isCompact(key) ? "listpack" : "skiplist";
  }

  static boolean isCompact(Draft key) {
    return !Arrays.equals(key.note(), SKIPLIST);
  }

  /**
   * The members of a key; none if it does not exist.
   *
   * @throws ReplyException if it is of another type
   */
  public static Elements members(Step step, int key) throws ReplyException {
    return step.elements(key, ElementKind.SCORE);
  }

  /**
   * @param score not NaN
   */
  public static Element member(byte[] name, double score) {
    return new Element(name, Score.encode(score));
  }

  public static double score(Element member) {
    return Score.decode(member.value());
  }

  /** Puts members into a key that is a sorted set or does not exist. */
  public static void add(Draft key, List<Element> added, EncodingLimits limits) {
    Elements members = key.elements(ElementKind.SCORE);
    members.expect(added.stream().map(Element::name).toList());
    for (Element member : added) {
      if (members.put(member)) {
        onAdded(key, member.name(), limits);
      }
    }
  }

  /**
   * Replaces a key of any type with distinct members; with none, deletes it.
   *
   * @return their number
   */
  public static Reply store(Step step, int key, List<Element> members, KeyEvent event) {
    if (members.size() > step.execution().maxChanged()) {
      // Before all their rows are fetched in vain.
      throw new StepTooLarge();
    }
    Draft destination = step.key(key);
    if (destination.type() != Draft.NONE) {
      destination.delete();
    }
    if (!members.isEmpty()) {
      add(destination, members, step.limits());
      step.tell(key, event);
    }
    return Reply.integer(members.size());
  }

  /** An array with a reply for each name in the first key; {@code absent} where it is no member. */
  public static Reply lookUp(
      Step step, List<byte[]> names, Reply absent, DoubleFunction<Reply> ofScore)
      throws ReplyException {
    Elements members = members(step, 0);
    if (members.size() > 0) {
      members.expect(names);
    }
    List<Reply> replies = new ArrayList<>(names.size());
    for (byte[] name : names) {
      Element member = members.get(name);
      replies.add(member == null ? absent : ofScore.apply(score(member)));
    }
    return new Reply.Array(replies);
  }

  /** Keeps the encoding right after a new member has been put. */
  static void onAdded(Draft key, byte[] name, EncodingLimits limits) {
    if (name.length > limits.sortedSetValueBytes()
        || key.elements(ElementKind.SCORE).size() > limits.sortedSetEntries()) {
      key.note(SKIPLIST);
    }
  }
}
