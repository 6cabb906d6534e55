package io.cartwheel.resp.command.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Demand;
import io.cartwheel.resp.command.collection.KeyList;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Timeouts;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** XREAD and XREADGROUP. Not changed once parsed. */
final class StreamRead implements Action {
  private static final long NO_BLOCK = -1;
  private static final long NO_CLAIM = -1;

  /** No write marks the moment when an entry becomes idle, so a blocked CLAIM polls. */
  private static final long MIN_POLL_MILLIS = 50;

  private static final long MAX_POLL_MILLIS = 1_000;

  private final byte[][] argv;
  private final boolean isForGroup;
  private long timeoutMillis = NO_BLOCK;
  private long count = Long.MAX_VALUE;
  private boolean awaitsAck = true;
  private long minIdleMillis = NO_CLAIM;

  /** The indexes of words; the consumer follows the group. */
  private int groupAt;

  private int keysAt;

  StreamRead(byte[][] argv, boolean isForGroup) throws ReplyException {
    this.argv = argv;
    this.isForGroup = isForGroup;
    for (int i = 1; keysAt == 0; i++) {
      int more = argv.length - i - 1;
      if (more >= 1 && Args.is(argv[i], "block")) {
        timeoutMillis = Timeouts.ofMillis(argv[++i]);
      } else if (more >= 1 && Args.is(argv[i], "count")) {
        long given = Arguments.integer(argv[++i]);
        count = given > 0 ? given : Long.MAX_VALUE;
      } else if (more >= 1 && Args.is(argv[i], "claim")) {
        Replies.require(
            isForGroup,
            "The CLAIM option is only supported by XREADGROUP. You called XREAD instead.");
        OptionalLong given = RedisNumbers.parseLong(argv[++i]);
        Replies.require(given.isPresent(), "min-idle-time is not an integer or out of range");
        minIdleMillis = given.getAsLong();
        Replies.require(minIdleMillis >= 0, "min-idle-time must be a positive integer");
      } else if (more >= 1 && Args.is(argv[i], "streams")) {
        Replies.require(
            more % 2 == 0,
            isForGroup
                ? "Unbalanced 'xreadgroup' list of streams: for each stream key an ID or '>' must be specified."
                : "Unbalanced 'xread' list of streams: for each stream key an ID or '$' must be specified.");
        keysAt = i + 1;
      } else if (more >= 2 && Args.is(argv[i], "group")) {
        Replies.require(
            isForGroup,
            "The GROUP option is only supported by XREADGROUP. You called XREAD instead.");
        groupAt = i + 1;
        i += 2;
      } else if (more >= 0 && Args.is(argv[i], "noack")) {
        Replies.require(
            isForGroup,
            "The NOACK option is only supported by XREADGROUP. You called XREAD instead.");
        awaitsAck = false;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    Replies.require(!isForGroup || groupAt > 0, "Missing GROUP option for XREADGROUP");
  }

  /** Where the keys are among the words; nowhere if these are wrong. */
  static IntStream keys(byte[][] argv, boolean isForGroup) {
    try {
      int at = new StreamRead(argv, isForGroup).keysAt;
      return IntStream.range(at, at + (argv.length - at) / 2);
    } catch (ReplyException wrong) {
      return IntStream.empty();
    }
  }

  @Override
  public Reply run(Step step) throws ReplyException {
    List<Integer> keys =
        IntStream.range(0, step.keyCount()).filter(key -> !step.isHidden(key)).boxed().toList();
    byte[][] again = argv.clone();
    StreamId[] after = new StreamId[step.keyCount()];
    Together.forEach(
        step.execution(),
        keys,
        key -> {
          int at = keysAt + step.keyCount() + key;
          after[key] = isForGroup ? idForGroup(step, key, argv[at]) : id(step, key, argv[at]);
          if (Args.is(argv[at], "$")) {
            again[at] = after[key].toString().getBytes(ISO_8859_1);
          }
        });
    Portion portion = Portion.toRead(step, count, streamsInReply(step, keys, after));
    List<Reply> items = new ArrayList<>();
    Together.forEach(
        step.execution(),
        keys,
        key -> {
          List<Reply> entries = read(step, key, after[key], portion);
          if (!entries.isEmpty() || isHistory(after[key])) {
            List<Reply> pair = List.of(Reply.bulk(argv[keysAt + key]), new Reply.Array(entries));
            items.addAll(step.isResp3() ? pair : List.of(new Reply.Array(pair)));
          }
        });
    if (!items.isEmpty()) {
      return step.isResp3() ? new Reply.Map(items) : new Reply.Array(items);
    }
    return timeoutMillis == NO_BLOCK ? Reply.NULL_ARRAY : step.block(Reply.NULL_ARRAY, again);
  }

  /** At most how many streams share the reply; thousands of quiet ones must not shorten it. */
  private int streamsInReply(Step step, List<Integer> keys, StreamId[] after) {
    if (keys.size() <= 1 || minIdleMillis != NO_CLAIM) {
      return Math.max(1, keys.size());
    }
    List<Boolean> shown = Together.map(keys, key -> mayShow(step, key, after[key]));
    return Math.max(1, Collections.frequency(shown, true));
  }

  private boolean mayShow(Step step, int key, StreamId after) {
    return isForGroup
        ? isHistory(after) || group(step, key).backlog().size() > 0
        : new StreamKey(step.key(key)).within(Interval.after(after)).size() > 0;
  }

  @Override
  public @Nullable Demand demand() {
    if (timeoutMillis == NO_BLOCK) {
      return null;
    }
    KeyList keyList = KeyList.withIds(keysAt);
    if (!isForGroup) {
      return new Demand(Demand.Mode.READ, ElementKind.ENTRY, keyList, "", 1, timeoutMillis, 0);
    }
    int idsAt = keysAt + (argv.length - keysAt) / 2;
    boolean wantsOnlyNew = IntStream.range(idsAt, argv.length).allMatch(i -> Args.is(argv[i], ">"));
    boolean claims = minIdleMillis != NO_CLAIM;
    return new Demand(
        wantsOnlyNew && !claims ? Demand.Mode.GROUP : Demand.Mode.GROUP_WITH_IDS,
        ElementKind.ENTRY,
        keyList,
        Args.text(argv[groupAt]),
        1,
        timeoutMillis,
        claims ? Math.max(MIN_POLL_MILLIS, Math.min(MAX_POLL_MILLIS, minIdleMillis / 10)) : 0);
  }

  /** Reads the consumer's history after the last possible ID, which only marks it as seen. */
  @Override
  public byte @Nullable [][] checkIn() {
    if (!isForGroup) {
      return null;
    }
    int keys = (argv.length - keysAt) / 2;
    List<byte[]> given = Arrays.asList(argv);
    List<byte[]> words = new ArrayList<>(given.subList(0, 1));
    words.addAll(given.subList(groupAt - 1, groupAt + 2));
    words.addAll(given.subList(keysAt - 1, keysAt + keys));
    words.addAll(
        Collections.nCopies(keys, StreamId.MAX.previous().toString().getBytes(ISO_8859_1)));
    return words.toArray(byte[][]::new);
  }

  private static StreamId id(Step step, int key, byte[] word) throws ReplyException {
    StreamKey stream = StreamKey.of(step, key);
    Replies.require(
        !Args.is(word, ">"),
        "The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
    if (Args.is(word, "+")) {
      return stream.length() > 0 ? stream.topId().previous() : stream.lastId();
    }
    return Args.is(word, "$") ? stream.lastId() : StreamId.parse(word);
  }

  /** As in Redis, the greatest ID is the same as {@code >}. */
  private StreamId idForGroup(Step step, int key, byte[] word) throws ReplyException {
    if (!new Group(StreamKey.of(step, key), argv[groupAt]).exists()) {
      throw new ReplyException(
          new Reply.Error(
              Replies.noKeyOrGroup(argv[keysAt + key], argv[groupAt]).text()
                  + " in XREADGROUP with GROUP option"));
    }
    if (Args.is(word, "$") || Args.is(word, "+")) {
      throw new ReplyException(
          Reply.err(
              "The %1$s ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a proper ID, or use the > ID to get new messages. The %1$s ID would just return an empty result set."
                  .formatted(Args.text(word))));
    }
    return Args.is(word, ">") ? StreamId.MAX : StreamId.parse(word);
  }

  private boolean isHistory(StreamId after) {
    return isForGroup && !after.equals(StreamId.MAX);
  }

  private Group group(Step step, int key) {
    return new Group(new StreamKey(step.key(key)), argv[groupAt]);
  }

  private List<Reply> read(Step step, int key, StreamId after, Portion portion) {
    if (isForGroup) {
      return isHistory(after)
          ? deliverAgain(step, key, after, portion)
          : claimAndDeliver(step, key, portion);
    }
    StreamKey stream = new StreamKey(step.key(key));
    Ranks shown = portion.of(stream.within(Interval.after(after)));
    return Entry.in(stream.withWholeIds(shown)).stream()
        .map(entry -> entry.shown(step.execution()))
        .toList();
  }

  private List<Reply> claimAndDeliver(Step step, int key, Portion portion) {
    if (minIdleMillis == NO_CLAIM) {
      return deliver(step, key, portion).stream()
          .map(entry -> entry.shown(step.execution()))
          .toList();
    }
    Group group = group(step, key);
    byte[] consumer = argv[groupAt + 1];
    List<Reply> replies = IdleEntries.claim(step, group, consumer, minIdleMillis, portion);
    if (!replies.isEmpty()) {
      group.onActive(consumer, step, key);
    }
    Portion rest = new Portion(Math.max(0, portion.entries() - replies.size()), portion.bytes());
    deliver(step, key, rest).forEach(entry -> replies.add(IdleEntries.shown(step, entry, 0, 0)));
    return replies;
  }

  private List<Entry> deliver(Step step, int key, Portion portion) {
    Group group = group(step, key);
    Backlog backlog = group.backlog();
    List<Entry> entries = backlog.first(portion);
    if (backlog.size() > entries.size()) {
      step.onBacklog(key);
    }
    byte[] consumer = argv[groupAt + 1];
    if (entries.isEmpty()) {
      // A blocked client stays idle, as in Redis, however often its node tries again.
      if (!step.hasWaited()) {
        group.onSeen(consumer, step, key);
      }
      return List.of();
    }
    group.store(backlog.after(entries));
    if (!awaitsAck) {
      group.onSeen(consumer, step, key);
    } else {
      group.onActive(consumer, step, key);
      List<StreamId> ids = entries.stream().map(Entry::id).toList();
      group.pending().expect(ids);
      ids.forEach(id -> group.pending().put(new Pending(id, consumer, step.nowMillis(), 1)));
    }
    return entries;
  }

  private List<Reply> deliverAgain(Step step, int key, StreamId after, Portion portion) {
    Group group = group(step, key);
    StreamKey stream = group.stream();
    byte[] consumer = argv[groupAt + 1];
    List<Pending> owned =
        group.pending().read(portion.of(group.pending().of(consumer, Interval.after(after))));
    List<List<Entry>> entries =
        stream.entriesOf(
            stream.fitting(Together.map(owned, one -> stream.withId(one.id())), portion.bytes()));
    group.onSeen(consumer, step, key);
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < entries.size(); i++) {
      Pending one = owned.get(i);
      if (entries.get(i).isEmpty()) {
        replies.add(Replies.array(one.id().reply(), Reply.NULL_ARRAY));
      } else {
        entries.get(i).forEach(entry -> replies.add(entry.shown(step.execution())));
        group
            .pending()
            .put(new Pending(one.id(), consumer, step.nowMillis(), one.deliveries() + 1));
      }
    }
    return replies;
  }
}
