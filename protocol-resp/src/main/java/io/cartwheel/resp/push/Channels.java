package io.cartwheel.resp.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Who has subscribed to what at this node. Names have one char for each byte. Safe for use by all
 * threads.
 */
public final class Channels {
  /** The three things to subscribe to; each has names of its own. */
  public enum Kind {
    CHANNEL(""),
    PATTERN("p"),
    SHARD("s");

    private final String letter;

    Kind(String letter) {
      this.letter = letter;
    }

    /** Redis's word for this kind: {@code pmessage} for {@code message}. */
    public String word(String plain) {
      return letter + plain;
    }
  }

  /** The subscribers to one name, and that name read as a pattern. */
  private record Audience(GlobPattern pattern, Set<Receiver> receivers) {}

  private final Map<String, Audience> channels = new ConcurrentHashMap<>();
  private final Map<String, Audience> patterns = new ConcurrentHashMap<>();
  private final Map<String, Audience> shards = new ConcurrentHashMap<>();

  /** The same names in order, for listing them in pages. */
  private final Map<Kind, NavigableSet<String>> sorted = new EnumMap<>(Kind.class);

  private final MessageBudget budget;

  Channels(MessageBudget budget) {
    this.budget = budget;
    for (Kind kind : Kind.values()) {
      sorted.put(kind, new ConcurrentSkipListSet<>());
    }
  }

  private Map<String, Audience> of(Kind kind) {
    return switch (kind) {
      case CHANNEL -> channels;
      case PATTERN -> patterns;
      case SHARD -> shards;
    };
  }

  private NavigableSet<String> sorted(Kind kind) {
    return Objects.requireNonNull(sorted.get(kind));
  }

  synchronized void add(Kind kind, String name, Receiver receiver) {
    sorted(kind).add(name);
    of(kind)
        .computeIfAbsent(
            name,
            any ->
                new Audience(
                    new GlobPattern(name.getBytes(ISO_8859_1)), ConcurrentHashMap.newKeySet(1)))
        .receivers
        .add(receiver);
  }

  synchronized void remove(Kind kind, String name, Receiver receiver) {
    Audience audience = of(kind).get(name);
    if (audience != null && audience.receivers.remove(receiver) && audience.receivers.isEmpty()) {
      of(kind).remove(name);
      sorted(kind).remove(name);
    }
  }

  /** Those to which somebody has subscribed; a view. */
  public Set<String> names(Kind kind) {
    return Collections.unmodifiableSet(of(kind).keySet());
  }

  /** The {@link #names} in order, from this one on; a view. */
  Iterable<String> namesFrom(Kind kind, String first) {
    return sorted(kind).tailSet(first);
  }

  /** How many have subscribed to this one. */
  public int count(Kind kind, String name) {
    Audience audience = of(kind).get(name);
    return audience == null ? 0 : audience.receivers.size();
  }

  /** How many have subscribed to patterns that match the channel; a client counts for each. */
  int countByPatterns(String channel) {
    byte[] name = channel.getBytes(ISO_8859_1);
    return patterns.values().stream()
        .filter(audience -> audience.pattern.matches(name))
        .mapToInt(audience -> audience.receivers.size())
        .sum();
  }

  boolean isEmpty() {
    return channels.isEmpty() && patterns.isEmpty() && shards.isEmpty();
  }

  /** The subscribers of a channel: by its name, sharded or not, or by a pattern. */
  Stream<Receiver> subscribersOf(byte[] channel) {
    String name = new String(channel, ISO_8859_1);
    return Stream.concat(
            Stream.of(channels, shards).flatMap(all -> Stream.ofNullable(all.get(name))),
            patterns.values().stream().filter(audience -> audience.pattern.matches(channel)))
        .flatMap(audience -> audience.receivers.stream());
  }

  /** The subscribers that may get messages of a channel with this prefix. */
  Stream<Receiver> subscribersUnder(String prefix) {
    return Stream.of(Kind.values())
        .flatMap(kind ->
            of(kind).entrySet().stream().filter(one -> mayBeginWith(kind, one.getKey(), prefix)))
        .flatMap(one -> one.getValue().receivers.stream());
  }

  private static boolean mayBeginWith(Kind kind, String name, String prefix) {
    int differsAt = Arrays.mismatch(name.toCharArray(), prefix.toCharArray());
    return name.startsWith(prefix)
        || (kind == Kind.PATTERN
            && differsAt < name.length()
            && "*?[\\".indexOf(name.charAt(differsAt)) >= 0);
  }

  /** Sends a message to such of the subscribers as are meant; returns how many times. */
  int deliver(byte[] channel, byte[] payload, boolean sharded, Predicate<Receiver> meant) {
    Kind kind = sharded ? Kind.SHARD : Kind.CHANNEL;
    Audience direct = of(kind).get(new String(channel, ISO_8859_1));
    Broadcast shared = new Broadcast(budget, channel, payload);
    int sent = direct == null ? 0 : send(direct, meant, shared, kind, channel, payload);
    if (!sharded) {
      for (Map.Entry<String, Audience> one : patterns.entrySet()) {
        if (one.getValue().pattern.matches(channel)) {
          sent +=
              send(
                  one.getValue(),
                  meant,
                  shared,
                  Kind.PATTERN,
                  one.getKey().getBytes(ISO_8859_1),
                  channel,
                  payload);
        }
      }
    }
    shared.onSent(sent);
    return sent;
  }

  private static int send(
      Audience audience, Predicate<Receiver> meant, Broadcast shared, Kind kind, byte[]... words) {
    List<Reply> items = new ArrayList<>(List.of(Reply.bulk(kind.word("message"))));
    for (byte[] word : words) {
      items.add(Reply.bulk(word));
    }
    Reply message = new Reply.Push(items);
    int sent = 0;
    for (Receiver receiver : audience.receivers) {
      if (meant.test(receiver)) {
        // Who has unsubscribed meanwhile would take it for a reply.
        receiver.deliver(shared, () -> audience.receivers.contains(receiver) ? message : null);
        sent++;
      }
    }
    return sent;
  }
}
