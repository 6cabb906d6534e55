package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;

/** All that clients can learn of a key, except for idle times and versions. */
@NullMarked
final class KeyView {
  /** The workloads use only the first databases. */
  static final int DATABASES = 3;

  // The aspects. Those of a stream's group are followed by its name.
  static final String TYPE = "type";
  static final String SIBLINGS = "siblings";
  static final String ENTRIES = "entries";
  static final String PENDING = "pending in ";
  static final String OWED = "owed to ";
  static final String NEW_ENTRY = "new entries for ";

  private static final String GROUPS = "groups";
  private static final String VALUE = "value";
  private static final String FIELDS = "fields";
  private static final String FIELD_EXPIRIES = "expiries of fields";
  private static final List<String> TOTALS =
      List.of("last-generated-id", "max-deleted-entry-id", "entries-added");

  /** Where a key is. */
  record Place(int database, String name) implements Comparable<Place> {
    Place above(int databases) {
      return new Place(database + databases, name);
    }

    @Override
    public int compareTo(Place other) {
      return Comparator.comparingInt(Place::database)
          .thenComparing(Place::name)
          .compare(this, other);
    }
  }

  /** A call whose reply tells an aspect. */
  private record Question(String aspect, Call call, Function<Call, List<String>> lines) {}

  /** The lines of each aspect. Those about a stream's entries begin with the ID. */
  final Map<String, List<String>> aspects = new TreeMap<>();

  /** As PEXPIRETIME answers. */
  private final long expiryMillis;

  private final String name;

  private KeyView(String name, String type, long expiryMillis) {
    this.name = name;
    this.expiryMillis = expiryMillis;
    aspects.put(TYPE, List.of(type));
    aspects.put("expiry", List.of(Long.toString(expiryMillis)));
  }

  static List<Place> keysOf(Simulation cluster) {
    List<Place> everything =
        IntStream.range(0, DATABASES).mapToObj(n -> new Place(n, "*")).toList();
    List<Place> keys = new ArrayList<>();
    askEach(cluster, everything, all -> new Call("KEYS", "*"))
        .forEach(
            (all, call) -> call.texts().forEach(key -> keys.add(new Place(all.database, key))));
    return keys.stream().sorted().toList();
  }

  static long nowMillis(Simulation cluster) {
    return (Long.parseLong(cluster.query("TIME").texts().get(0)) + 1) * 1_000;
  }

  /**
   * Reads those of the keys that exist. It changes streams, whose groups get what they are owed.
   */
  static SortedMap<Place, KeyView> read(Simulation cluster, Collection<Place> keys) {
    SortedMap<Place, KeyView> views = peek(cluster, keys);
    deliver(cluster, views);
    return views;
  }

  /** The same without the deliveries, so that nothing changes. */
  static SortedMap<Place, KeyView> peek(Simulation cluster, Collection<Place> keys) {
    Map<Place, Call> expiries = askEach(cluster, keys, key -> new Call("PEXPIRETIME", key.name));
    SortedMap<Place, KeyView> views = new TreeMap<>();
    askEach(cluster, keys, key -> new Call("TYPE", key.name))
        .forEach((key, type) -> {
          long expiryMillis = Long.parseLong(expiries.get(key).texts().get(0));
          if (!type.texts().equals(List.of("none"))) {
            views.put(key, new KeyView(key.name, type.texts().get(0), expiryMillis));
          }
        });
    answer(cluster, views, KeyView::aboutValue);
    answer(cluster, views, KeyView::aboutParts);
    return views;
  }

  /** Has each group read what it is owed, and then an entry that is added afterwards. */
  static void deliver(Simulation cluster, Map<Place, KeyView> views) {
    answer(cluster, views, KeyView::aboutDeliveries);
  }

  /** Whether the key or one of its fields has expired by then, or has while it was read (-2). */
  boolean expiresBy(long nowMillis) {
    if (is("hash") && aspects.get(FIELDS).isEmpty()) {
      // Its last field has expired after TYPE was answered.
      return true;
    }
    return LongStream.concat(
            LongStream.of(expiryMillis),
            aspects.getOrDefault(FIELD_EXPIRIES, List.of()).stream().mapToLong(Long::parseLong))
        .anyMatch(millis -> millis != -1 && millis <= nowMillis);
  }

  boolean is(String type) {
    return aspects.get(TYPE).equals(List.of(type));
  }

  private List<Question> aboutValue() {
    return switch (aspects.get(TYPE).get(0)) {
      case "string" ->
          List.of(
              new Question(
                  VALUE, new Call("GET", name), get -> hasSiblings(get) ? List.of() : get.texts()),
              new Question(SIBLINGS, new Call("GET", name), KeyView::siblings));
      case "hash" ->
          List.of(
              new Question(VALUE, new Call("HGETALL", name), all -> pairs(all.texts())),
              new Question(FIELDS, new Call("HKEYS", name), KeyView::sorted));
      case "set" -> List.of(new Question(VALUE, new Call("SMEMBERS", name), KeyView::sorted));
      case "zset" -> List.of(exactly(VALUE, "ZRANGE", name, 0, -1, "WITHSCORES"));
      case "list" -> List.of(exactly(VALUE, "LRANGE", name, 0, -1));
      case "ReJSON-RL" -> List.of(exactly(VALUE, "JSON.GET", name));
      case "MBbloom--" -> List.of(exactly(VALUE, "BF.INFO", name), exactly("bits", "DUMP", name));
      case "stream" ->
          List.of(
              new Question(ENTRIES, new Call("XRANGE", name, "-", "+"), all -> lines(all.items())),
              new Question("totals", new Call("XINFO", "STREAM", name), KeyView::totals),
              new Question(GROUPS, new Call("XINFO", "GROUPS", name), KeyView::names));
      default -> throw new AssertionError(name + " has the unknown type " + aspects.get(TYPE));
    };
  }

  private List<Question> aboutParts() {
    List<Question> questions = new ArrayList<>();
    List<String> fields = aspects.getOrDefault(FIELDS, List.of());
    if (!fields.isEmpty()) {
      Call expiries = new Call("HPEXPIRETIME", name, "FIELDS", fields.size(), fields);
      questions.add(new Question(FIELD_EXPIRIES, expiries, Call::texts));
    }
    for (String group : aspects.getOrDefault(GROUPS, List.of())) {
      Call consumers = new Call("XINFO", "CONSUMERS", name, group);
      Call pending = new Call("XPENDING", name, group, "-", "+", Integer.MAX_VALUE);
      questions.add(new Question("consumers of " + group, consumers, KeyView::names));
      questions.add(new Question(PENDING + group, pending, KeyView::withoutIdleTimes));
    }
    return questions;
  }

  private List<Question> aboutDeliveries() {
    List<String> groups = aspects.getOrDefault(GROUPS, List.of());
    List<Question> questions = new ArrayList<>();
    groups.forEach(
        group -> questions.add(new Question(OWED + group, readNew(group), KeyView::delivered)));
    if (!groups.isEmpty()) {
      Call add = new Call("XADD", name, "*", "job", "new");
      questions.add(new Question(NEW_ENTRY, add, added -> List.of()));
    }
    Function<Call, List<String>> withoutIds =
        read -> delivered(read).stream().map(line -> line.split(" ", 2)[1]).toList();
    groups.forEach(
        group -> questions.add(new Question(NEW_ENTRY + group, readNew(group), withoutIds)));
    return questions;
  }

  private Call readNew(String group) {
    return new Call("XREADGROUP", "GROUP", group, "oracle", "NOACK", "STREAMS", name, ">");
  }

  private static Question exactly(String aspect, Object... words) {
    return new Question(
        aspect,
        new Call(words),
        call ->
            List.of(
                new String(RespEncoder.encode(call.reply, 2), ISO_8859_1).replace("\r\n", " ")));
  }

  private static boolean hasSiblings(Call get) {
    return get.reply instanceof Reply.Array;
  }

  /** Without the token. */
  private static List<String> siblings(Call get) {
    return hasSiblings(get) ? get.texts().stream().skip(1).sorted().toList() : List.of();
  }

  private static List<String> sorted(Call call) {
    return call.texts().stream().sorted().toList();
  }

  private static List<String> pairs(List<String> texts) {
    return IntStream.range(0, texts.size() / 2)
        .mapToObj(i -> texts.get(2 * i) + " " + texts.get(2 * i + 1))
        .sorted()
        .toList();
  }

  /** Sorted, because entries of one ID come in any order. */
  private static List<String> lines(List<Reply> items) {
    return items.stream().map(item -> String.join(" ", Call.texts(item))).sorted().toList();
  }

  private static List<String> totals(Call info) {
    return TOTALS.stream().map(total -> info.texts().get(info.texts().indexOf(total) + 1)).toList();
  }

  private static List<String> names(Call info) {
    return info.items().stream().map(item -> Call.texts(item).get(1)).toList();
  }

  private static List<String> withoutIdleTimes(Call pending) {
    return pending.items().stream()
        .map(Call::texts)
        .map(columns -> String.join(" ", columns.get(0), columns.get(1), columns.get(3)))
        .toList();
  }

  private static List<String> delivered(Call read) {
    return read.reply instanceof Reply.Map streams
        ? lines(((Reply.Array) streams.keysAndValues().get(1)).items())
        : List.of();
  }

  private static void answer(
      Simulation cluster, Map<Place, KeyView> views, Function<KeyView, List<Question>> ask) {
    SortedMap<Place, List<Question>> questions = new TreeMap<>();
    views.forEach((key, view) -> questions.put(key, ask.apply(view)));
    send(
        cluster,
        questions.keySet(),
        key -> questions.get(key).stream().map(Question::call).toList());
    questions.forEach((key, asked) ->
        asked.forEach(one -> views.get(key).aspects.put(one.aspect, one.lines.apply(one.call))));
  }

  static SortedMap<Place, Call> askEach(
      Simulation cluster, Collection<Place> keys, Function<Place, Call> call) {
    SortedMap<Place, Call> calls = new TreeMap<>();
    keys.forEach(key -> calls.put(key, call.apply(key)));
    send(cluster, calls.keySet(), key -> List.of(calls.get(key)));
    return calls;
  }

  /** Sends one pipeline, which selects the database of each key. */
  private static void send(
      Simulation cluster, Collection<Place> keys, Function<Place, List<Call>> callsOf) {
    List<Call> pipeline = new ArrayList<>();
    int selected = -1;
    for (Place key : keys) {
      List<Call> calls = callsOf.apply(key);
      if (!calls.isEmpty() && key.database != selected) {
        selected = key.database;
        pipeline.add(new Call("SELECT", selected));
      }
      pipeline.addAll(calls);
    }
    if (!pipeline.isEmpty()) {
      cluster.query(pipeline);
    }
  }
}
