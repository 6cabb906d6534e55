package io.cartwheel.resp.command.stream;

import io.cartwheel.cluster.collection.Element;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.collection.Elements;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.push.KeyEvent;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;

/**
 * A consumer group of a stream, which need not exist. Its consumers and pending entries may have
 * outlived it, or have come before it; they belong to the next group of its name.
 */
final class Group {
  private static final byte[] GROUPS = {'g'};
  private static final int CONSUMERS = 'c';

  private final StreamKey stream;
  private final byte[] name;
  private final Elements state;
  private final byte[] consumerPrefix;
  private final PendingList pending;

  Group(StreamKey stream, byte[] name) {
    this.stream = stream;
    this.name = name;
    this.state = stream.draft().elements(ElementKind.STREAM_STATE);
    this.consumerPrefix = consumerPrefix(name);
    this.pending = new PendingList(stream.draft(), name);
  }

  /**
   * The group of a command that goes on with a key and a group.
   *
   * @throws ReplyException if there is none
   */
  static Group of(Step step, byte[][] argv) throws ReplyException {
    Group group = new Group(StreamKey.of(step, 0), argv[2]);
    if (!group.exists()) {
      throw new ReplyException(Replies.noKeyOrGroup(argv[1], argv[2]));
    }
    return group;
  }

  /** Those that exist, in order of their names. */
  static List<Group> allOf(StreamKey stream) {
    return Ranks.of(stream.draft().elements(ElementKind.STREAM_STATE).byName(), GROUPS)
        .elements()
        .stream()
        .map(group -> new Group(stream, nameAfter(GROUPS, group)))
        .toList();
  }

  private static byte[] consumerPrefix(byte[] group) {
    return new ByteWriter().writeByte(CONSUMERS).writeBytes(group).toByteArray();
  }

  private static byte[] nameAfter(byte[] prefix, Element element) {
    return Arrays.copyOfRange(element.name(), prefix.length, element.name().length);
  }

  StreamKey stream() {
    return stream;
  }

  byte[] name() {
    return name;
  }

  PendingList pending() {
    return pending;
  }

  boolean exists() {
    return state.get(Ranks.joined(GROUPS, name)) != null;
  }

  /** Of one that exists. */
  Progress progress() {
    return state.siblings(Ranks.joined(GROUPS, name)).stream()
        .map(one -> Progress.of(one.value()))
        .reduce(Progress::merge)
        .orElseThrow();
  }

  /** It exists from now on. */
  void store(Progress progress) {
    state.put(element(name, progress));
  }

  static Element element(byte[] group, Progress progress) {
    return new Element(Ranks.joined(GROUPS, group), progress.bytes());
  }

  Backlog backlog() {
    return new Backlog(stream, progress());
  }

  /** Removes a portion of what belongs to it, itself last; returns whether nothing is left. */
  boolean destroy(Portion portion) {
    Ranks entries = pending.within(Interval.ALL);
    if (pending.remove(pending.ids(portion.of(entries))) < entries.size()) {
      return false;
    }
    Ranks consumers = Ranks.of(state.byName(), consumerPrefix);
    List<Element> going = portion.of(consumers).elements();
    going.forEach(consumer -> state.remove(consumer.name()));
    if (going.size() < consumers.size()) {
      return false;
    }
    state.remove(Ranks.joined(GROUPS, name));
    return true;
  }

  /** When each was last seen, in order of names; 0 for one known only by its pending entries. */
  SortedMap<byte[], Long> consumers() {
    SortedMap<byte[], Long> seenMillis = pending.counts();
    seenMillis.replaceAll((consumer, count) -> 0L);
    for (Element consumer : Ranks.of(state.byName(), consumerPrefix).elements()) {
      seenMillis.put(
          nameAfter(consumerPrefix, consumer), new ByteReader(consumer.value()).readLong());
    }
    return seenMillis;
  }

  boolean has(byte[] consumer) {
    return state.get(Ranks.joined(consumerPrefix, consumer)) != null;
  }

  /** A consumer is seen now, and created if need be; this is a group of that key of the step. */
  void onSeen(byte[] consumer, Step step, int key) {
    if (state.put(consumerElement(name, consumer, step.nowMillis()))) {
      step.tell(key, KeyEvent.XGROUP_CREATECONSUMER);
    }
  }

  static Element consumerElement(byte[] group, byte[] consumer, long seenMillis) {
    return new Element(
        Ranks.joined(consumerPrefix(group), consumer),
        new ByteWriter().writeLong(seenMillis).toByteArray());
  }

  /** Leaves its pending entries; returns whether it was there. */
  boolean remove(byte[] consumer) {
    return state.remove(Ranks.joined(consumerPrefix, consumer)) != null;
  }
}
