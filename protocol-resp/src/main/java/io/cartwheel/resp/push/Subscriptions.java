package io.cartwheel.resp.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.Channels.Kind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one connection has subscribed to. On its loop; the numbers may be read by any thread, as of
 * some moment.
 */
public final class Subscriptions {
  /** What a subscription takes besides two copies of its name. */
  private static final int OVERHEAD_BYTES = 360;

  private final Channels channels;
  private final Receiver receiver;
  private final Map<Kind, Set<String>> names = new EnumMap<>(Kind.class);
  private long sizeBytes;

  public Subscriptions(Channels channels, Receiver receiver) {
    this.channels = channels;
    this.receiver = receiver;
  }

  /** At most so much would {@link #subscribe} add to {@link #sizeBytes}. */
  public long growthBytes(Kind kind, List<String> wanted) {
    Set<String> present = of(kind);
    return wanted.stream()
        .filter(name -> !present.contains(name))
        .mapToLong(Subscriptions::sizeOf)
        .sum();
  }

  /** Subscribes, and returns the confirmations. */
  public Reply subscribe(Kind kind, List<String> wanted) {
    List<Reply> confirmations = new ArrayList<>();
    for (String name : wanted) {
      if (of(kind).add(name)) {
        channels.add(kind, name, receiver);
        sizeBytes += sizeOf(name);
      }
      confirmations.add(confirmation(kind, "subscribe", name));
    }
    return new Reply.Pushes(confirmations);
  }

  /**
   * Unsubscribes, and returns the confirmations.
   *
   * @param unwanted none for all
   */
  public Reply unsubscribe(Kind kind, List<String> unwanted) {
    List<Reply> confirmations = new ArrayList<>();
    for (String name : unwanted.isEmpty() ? List.copyOf(of(kind)) : unwanted) {
      if (of(kind).remove(name)) {
        channels.remove(kind, name, receiver);
        sizeBytes -= sizeOf(name);
      }
      confirmations.add(confirmation(kind, "unsubscribe", name));
    }
    return new Reply.Pushes(
        confirmations.isEmpty() ? List.of(confirmation(kind, "unsubscribe", null)) : confirmations);
  }

  /**
   * Accepts the channels whose subscribers change if these subscriptions begin or end.
   *
   * @param changed none for all of that kind that it has
   */
  public Predicate<String> channelsOf(Kind kind, List<String> changed) {
    Set<String> all = Set.copyOf(changed.isEmpty() ? of(kind) : changed);
    return kind != Kind.PATTERN
        ? all::contains
        : channel ->
            all.stream()
                .anyMatch(pattern ->
                    new GlobPattern(pattern.getBytes(ISO_8859_1))
                        .matches(channel.getBytes(ISO_8859_1)));
  }

  /** The same for all its subscriptions. */
  public Predicate<String> channels() {
    return Stream.of(Kind.values())
        .map(kind -> channelsOf(kind, List.of()))
        .reduce(Predicate::or)
        .orElseThrow();
  }

  /** Unsubscribes from everything without a word. */
  public void end() {
    names.forEach((kind, all) -> all.forEach(name -> channels.remove(kind, name, receiver)));
    names.clear();
    sizeBytes = 0;
  }

  /** Whether all of them pass a test of their name, and of whether that is a pattern. */
  public boolean allMatch(BiPredicate<byte[], Boolean> test) {
    return names.entrySet().stream()
        .allMatch(ofKind ->
            ofKind.getValue().stream()
                .allMatch(
                    name -> test.test(name.getBytes(ISO_8859_1), ofKind.getKey() == Kind.PATTERN)));
  }

  public int count(Kind kind) {
    Set<String> all = names.get(kind);
    return all == null ? 0 : all.size();
  }

  /** About how much memory they take; 0 exactly if there are none. */
  public long sizeBytes() {
    return sizeBytes;
  }

  private Set<String> of(Kind kind) {
    return names.computeIfAbsent(kind, any -> new LinkedHashSet<>());
  }

  private static long sizeOf(String name) {
    return OVERHEAD_BYTES + 2L * name.length();
  }

  private Reply confirmation(Kind kind, String what, @Nullable String name) {
    int left = kind == Kind.SHARD ? count(kind) : count(Kind.CHANNEL) + count(Kind.PATTERN);
    Reply shown = name == null ? Reply.NULL : Reply.bulk(name.getBytes(ISO_8859_1));
    return new Reply.Push(List.of(Reply.bulk(kind.word(what)), shown, Reply.integer(left)));
  }
}
