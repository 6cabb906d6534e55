package io.cartwheel.resp.simulate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One round of a {@link WakeWorkload}, on keys of its own. Up to three clients at any nodes block
 * on all of them, and one writer changes some, at the same moment or later. A round that overlaps a
 * fault of the cluster is not judged.
 */
@NullMarked
final class WakeRound {
  /** The names under which runs count their rounds. */
  static final String JUDGED = "judged rounds of blocked clients";

  static final String WHOLE_TRANSACTIONS = "transactions that a blocked reader got whole";

  /** About as long as a command takes between nodes. */
  private static final long RACE_NANOS = 3_000_000;

  /** By then, the readers of a healthy cluster have resolved {@code $} and taken their places. */
  private static final long SETTLED_MILLIS = 200;

  private static final String OLD_ID = "1-1";

  private enum Kind {
    XREAD,
    XREADGROUP,
    BLPOP,
    BZPOPMIN
  }

  private final Connection writer;
  private final Simulation site;
  private final Runnable done;
  private final Kind kind;
  private final List<String> keys;
  private final List<String> filled;
  private final boolean isRace;
  private final boolean isTransaction;

  /** Whether the write deletes the streams of a group, whose consumers are then owed an error. */
  private final boolean deletesGroup;

  private final long beganNanos;
  private final List<Connection> readers = new ArrayList<>();
  private final List<Call> reads = new ArrayList<>();

  /** Null until it has an outcome. */
  private @Nullable Call write;

  private boolean isOver;

  WakeRound(Connection writer, String name, Runnable done) {
    this.writer = writer;
    this.site = writer.simulation;
    this.done = done;
    this.kind =
        site.any(List.of(Kind.XREAD, Kind.XREAD, Kind.XREADGROUP, Kind.BLPOP, Kind.BZPOPMIN));
    int count = site.random.nextInt(20) == 0 ? WakeWorkload.MANY_KEYS : site.random.nextInt(1, 5);
    String prefix = site.random.nextInt(3) == 0 ? "{" + name + "}" : name;
    this.keys = IntStream.range(0, count).mapToObj(i -> prefix + ":" + i).toList();
    this.filled = site.some(Math.min(count, site.random.nextInt(1, 4)), keys);
    this.isRace = site.random.nextBoolean();
    this.isTransaction = site.random.nextBoolean();
    this.deletesGroup = kind == Kind.XREADGROUP && site.random.nextInt(4) == 0;
    this.beganNanos = site.time.monotonicNanos();
  }

  void start() {
    List<Call> setUp =
        switch (kind) {
          case XREAD ->
              filled.stream().map(key -> new Call("XADD", key, OLD_ID, "f", "old")).toList();
          case XREADGROUP ->
              keys.stream()
                  .map(key -> new Call("XGROUP", "CREATE", key, "g", 0, "MKSTREAM"))
                  .toList();
          case BLPOP, BZPOPMIN -> List.of(new Call("EXISTS", keys));
        };
    writer.send(
        setUp,
        () -> {
          if (setUp.stream().allMatch(Call::isAcknowledged)) {
            blockAndWrite();
          } else {
            end();
          }
        });
  }

  private void blockAndWrite() {
    for (int left = site.random.nextInt(1, 4); left > 0; left--) {
      Connection reader = site.connect(writer.database);
      if (reader != null) {
        readers.add(reader);
        site.time.after(site.random.nextLong(RACE_NANOS), () -> block(reader));
      }
    }
    long settledMillis = SETTLED_MILLIS + site.distances.allowanceMillis();
    long delayNanos = isRace ? site.random.nextLong(RACE_NANOS) : settledMillis * 1_000_000;
    site.time.after(delayNanos, this::write);
  }

  /** A write ahead of the command makes the two a batch. */
  private void block(Connection reader) {
    List<String> ids =
        Collections.nCopies(keys.size(), kind == Kind.XREADGROUP ? ">" : isRace ? OLD_ID : "$");
    Call read =
        switch (kind) {
          case XREAD -> new Call(kind, "BLOCK", 0, "STREAMS", keys, ids);
          case XREADGROUP ->
              new Call(kind, "GROUP", "g", reads.size(), "BLOCK", 0, "STREAMS", keys, ids)
                  .orError("NOGROUP");
          case BLPOP, BZPOPMIN -> new Call(kind, keys, 0);
        };
    reads.add(read);
    reader.send(
        site.random.nextInt(4) == 0
            ? List.of(new Call("DEL", keys.get(0) + ":none"), read)
            : List.of(read),
        this::endIfServed);
    endIfServed();
  }

  private void write() {
    List<Call> calls = new ArrayList<>();
    if (kind != Kind.XREADGROUP && site.random.nextInt(3) == 0) {
      // The clients are called in vain, and must keep their places.
      String key = site.any(keys);
      calls.addAll(Call.transaction(List.of(adding(key, "2-1", "gone"), new Call("DEL", key))));
    }
    List<Call> changes =
        filled.stream()
            .map(key -> deletesGroup ? new Call("DEL", key) : adding(key, "3-1", itemOf(key)))
            .toList();
    calls.addAll(isTransaction ? Call.transaction(changes) : changes);
    writer.send(
        calls,
        () -> {
          if (calls.stream().allMatch(Call::isAcknowledged)) {
            write = Call.last(calls);
            site.time.afterMillis(WakeWorkload.maxBlockedMillis(site), this::onDeadline);
            endIfServed();
          } else {
            end();
          }
        });
  }

  private Call adding(String key, String id, String item) {
    return switch (kind) {
      case XREAD, XREADGROUP -> new Call("XADD", key, id, "f", item);
      case BLPOP -> new Call("RPUSH", key, item);
      case BZPOPMIN -> new Call("ZADD", key, 1, item);
    };
  }

  private static String itemOf(String key) {
    return "item of " + key;
  }

  private List<String> items() {
    return filled.stream().map(WakeRound::itemOf).toList();
  }

  private List<String> delivered() {
    return reads.stream().flatMap(read -> read.texts().stream()).toList();
  }

  /** Whether a client is still blocked although a key has something for it. */
  private boolean isAnyOwed() {
    boolean isForAll = kind == Kind.XREAD || deletesGroup;
    return reads.stream().anyMatch(read -> read.outcome == Call.Outcome.PENDING)
        && (isForAll || !delivered().containsAll(items()));
  }

  private boolean isHealthy() {
    return site.timeline.untilRecovery(beganNanos, site.time.monotonicNanos()).isEmpty();
  }

  private void endIfServed() {
    if (!isOver && write != null && reads.size() == readers.size() && !isAnyOwed()) {
      if (isHealthy()) {
        checkReplies();
      }
      end();
    }
  }

  private void onDeadline() {
    if (!isOver && isHealthy()) {
      throw new AssertionError("a client stays blocked after " + write + ": " + this);
    }
    end();
  }

  private void checkReplies() {
    site.count(JUDGED);
    boolean competes = kind != Kind.XREAD && reads.size() > 1;
    for (Call read : reads) {
      List<String> texts = read.texts();
      boolean isRight =
          deletesGroup
              ? read.isRefused()
              : !texts.contains("gone") && !texts.contains("old") && !read.isRefused();
      if (!isRight && read.reply != null) {
        throw new AssertionError("a wrong reply after " + write + ": " + this);
      }
      boolean readsAll = kind == Kind.XREAD || (kind == Kind.XREADGROUP && !competes);
      if (readsAll && isTransaction && filled.size() > 1 && read.isAcknowledged()) {
        site.count(WHOLE_TRANSACTIONS);
        if (!texts.containsAll(items())) {
          throw new AssertionError("a reader has got half of " + write + ": " + this);
        }
      }
    }
    if (competes
        && items().stream().anyMatch(item -> Collections.frequency(delivered(), item) > 1)) {
      throw new AssertionError("an item was delivered twice: " + this);
    }
  }

  private void end() {
    if (!isOver) {
      isOver = true;
      readers.forEach(Connection::reset);
      done.run();
    }
  }

  @Override
  public String toString() {
    return "filled "
        + filled
        + ", "
        + reads.stream().map(read -> read + " at " + read.node).toList();
  }
}
