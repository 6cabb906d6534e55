package io.cartwheel.resp.push;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Channels} of all members and gateways together. Long lists travel in pages. Safe for
 * use by all threads.
 *
 * <pre>
 * counts: question = false, kind, names, [patterns, [action, hold]]
 *         answer   = a count for each name, [granted]
 * names:  question = true, kind, pattern, first name
 *         answer   = names, the next name if there is one
 * </pre>
 *
 * <p>With the flag {@code patterns}, a count includes the subscribers of matching patterns. The
 * action is one of a {@link CountHold}.
 */
@NullMarked
public final class ClusterChannels {
  private static final int PAGE_BYTES = 128 << 10;

  /** What a name costs besides its bytes. It also bounds the number of names in a page. */
  private static final int NAME_OVERHEAD_BYTES = 64;

  private static final Reply NO_ANSWER =
      new Reply.Error("NOQUORUM a node has not reported its subscribers in time");
  private static final Reply TOO_LONG =
      Reply.err("the names of the channels exceed clients.max-memory; use a narrower pattern");

  /** A kind travels as its index in this list. */
  private static final List<Channels.Kind> KINDS =
      List.of(Channels.Kind.CHANNEL, Channels.Kind.PATTERN, Channels.Kind.SHARD);

  private final PushRouter router;
  private final Channels own;
  private final UsageView cluster;
  private final EventLoop loop;
  private final ChannelHolds holds;

  /**
   * Only the first listing runs, so that only one holds names. The others are bounded as commands
   * are.
   */
  private final Queue<Listing> listings = new ArrayDeque<>();

  public ClusterChannels(PushRouter router, UsageView cluster, EventLoop loop, Clock clock) {
    this.loop = loop;
    this.holds = new ChannelHolds(loop, clock);
    this.router = router;
    this.own = router.channels();
    this.cluster = cluster;
  }

  /** Begins to answer the questions of all nodes. */
  public void serve() {
    cluster.serveSubscriptions((question, reply) -> {
      byte[] answer = answer(new ByteReader(question));
      router.afterSubscribersAreKnown(() -> reply.accept(answer));
    });
  }

  /** Replies with each name and the number of its subscribers. */
  public void countSubscribers(Channels.Kind kind, List<String> names, Consumer<Reply> done) {
    countFrom(kind, names, new ArrayList<>(), done);
  }

  private void countFrom(
      Channels.Kind kind, List<String> names, List<Reply> items, Consumer<Reply> done) {
    List<String> page = takePage(names.listIterator(items.size() / 2));
    if (page.isEmpty()) {
      done.accept(new Reply.Array(items));
      return;
    }
    long[] sums = new long[page.size()];
    ask(
        question(false, kind).writeList(page, ClusterChannels::writeName),
        bytesOf(page),
        in -> Arrays.setAll(sums, i -> sums[i] + in.readVarint()),
        () -> {
          for (int i = 0; i < sums.length; i++) {
            items.add(bulk(page.get(i)));
            items.add(Reply.integer(sums[i]));
          }
          countFrom(kind, names, items, done);
        },
        done);
  }

  /** What scripts hold of this node's channels. */
  public ChannelHolds holds() {
    return holds;
  }

  /**
   * Begins the hold of a script's run.
   *
   * @param id which no other run has
   */
  public CountHold newHold(String id, BooleanSupplier isAborted) {
    return new CountHold(this::askForHold, loop, id, isAborted).start();
  }

  private void askForHold(
      CountHold.Action action,
      String id,
      Channels.Kind kind,
      List<String> channels,
      Consumer<Long> done) {
    ByteWriter question = question(false, kind).writeList(channels, ClusterChannels::writeName);
    question
        .writeBoolean(kind == Channels.Kind.CHANNEL)
        .writeVarint(CountHold.Action.ALL.indexOf(action))
        .writeString(id);
    cluster.pollSubscriptions(
        question.finish(),
        bytesOf(channels),
        answers -> {
          long[] counts =
              answers.stream().mapToLong(answer -> countIn(answer, channels.size())).toArray();
          done.accept(
              LongStream.of(counts).anyMatch(count -> count == CountHold.REFUSED)
                  ? CountHold.REFUSED
                  : LongStream.of(counts).sum());
        });
  }

  private static List<byte[]> bytesOf(List<String> names) {
    return names.stream().map(name -> name.getBytes(ISO_8859_1)).toList();
  }

  private static long countIn(byte[] answer, int channels) {
    try {
      ByteReader in = new ByteReader(answer);
      long count = 0;
      for (int i = 0; i < channels; i++) {
        count += in.readVarint();
      }
      return in.remaining() == 0 || in.readBoolean() ? count : CountHold.REFUSED;
    } catch (MalformedException e) {
      return 0;
    }
  }

  /**
   * Replies with the matching names that have subscribers, unless they take more than {@code
   * maxBytes}.
   */
  public void listNames(Channels.Kind kind, byte[] pattern, long maxBytes, Consumer<Reply> done) {
    enqueue(new Listing(kind, pattern, new ArrayList<>(), maxBytes, done));
  }

  /** Replies with the number of distinct patterns that have subscribers. */
  public void countPatterns(Consumer<Reply> done) {
    enqueue(new Listing(Channels.Kind.PATTERN, new byte[0], null, Long.MAX_VALUE, done));
  }

  private synchronized void enqueue(Listing listing) {
    listings.add(listing);
    if (listings.size() == 1) {
      listing.askFrom("");
    }
  }

  private synchronized void onListingEnded() {
    listings.remove();
    if (!listings.isEmpty()) {
      listings.element().askFrom("");
    }
  }

  private void ask(
      ByteWriter question,
      @Nullable List<byte[]> channels,
      Consumer<ByteReader> onEach,
      Runnable onAll,
      Consumer<Reply> onError) {
    cluster.askSubscriptions(
        question.finish(),
        channels,
        answers -> {
          if (answers == null) {
            onError.accept(NO_ANSWER);
            return;
          }
          try {
            answers.forEach(answer -> onEach.accept(new ByteReader(answer)));
          } catch (MalformedException e) {
            onError.accept(Reply.err("a node has reported its subscribers with " + e.getMessage()));
            return;
          }
          onAll.run();
        });
  }

  private static ByteWriter question(boolean asksForNames, Channels.Kind kind) {
    return new ByteWriter().writeBoolean(asksForNames).writeVarint(KINDS.indexOf(kind));
  }

  private byte[] answer(ByteReader question) {
    boolean asksForNames = question.readBoolean();
    Channels.Kind kind = KINDS.get(question.readVarint(KINDS.size() - 1));
    ByteWriter out = new ByteWriter();
    if (!asksForNames) {
      List<String> channels = question.readList(ClusterChannels::readName);
      boolean addsPatterns = question.remaining() > 0 && question.readBoolean();
      boolean isOfHold = question.remaining() > 0;
      boolean isGranted = isOfHold && changeHold(question, channels);
      for (String channel : channels) {
        out.writeVarint(
            own.count(kind, channel) + (addsPatterns ? own.countByPatterns(channel) : 0));
      }
      return (isOfHold ? out.writeBoolean(isGranted) : out).finish();
    }
    GlobPattern pattern = new GlobPattern(question.readBytes());
    Iterator<String> names = own.namesFrom(kind, readName(question)).iterator();
    List<String> page = takePage(names);
    // NUMPAT takes no pattern.
    page.removeIf(
        name -> kind != Channels.Kind.PATTERN && !pattern.matches(name.getBytes(ISO_8859_1)));
    out.writeList(page, ClusterChannels::writeName).writeBoolean(names.hasNext());
    if (names.hasNext()) {
      writeName(out, names.next());
    }
    return out.finish();
  }

  private boolean changeHold(ByteReader question, List<String> channels) {
    CountHold.Action action =
        CountHold.Action.ALL.get(question.readVarint(CountHold.Action.ALL.size() - 1));
    String id = question.readString();
    switch (action) {
      case HOLD, HOLD_ALL -> {
        return holds.tryHold(id, action == CountHold.Action.HOLD ? channels : null);
      }
      case RENEW -> holds.renew(id);
      case RELEASE -> holds.release(id);
    }
    return true;
  }

  private static List<String> takePage(Iterator<String> names) {
    List<String> page = new ArrayList<>();
    long bytes = 0;
    while (bytes < PAGE_BYTES && names.hasNext()) {
      String name = names.next();
      page.add(name);
      bytes += NAME_OVERHEAD_BYTES + name.length();
    }
    return page;
  }

  private static void writeName(ByteWriter out, String name) {
    out.writeBytes(name.getBytes(ISO_8859_1));
  }

  private static String readName(ByteReader in) {
    return new String(in.readBytes(), ISO_8859_1);
  }

  private static Reply bulk(String name) {
    return Reply.bulk(name.getBytes(ISO_8859_1));
  }

  /**
   * Merges the nodes' sorted pages. Each round ends at the first name that some node has held back.
   */
  private final class Listing {
    private final Channels.Kind kind;
    private final byte[] pattern;

    /** Null if the names are only counted. */
    private final @Nullable List<Reply> listed;

    private final Consumer<Reply> done;
    private long spareBytes;
    private long count;

    Listing(
        Channels.Kind kind,
        byte[] pattern,
        @Nullable List<Reply> listed,
        long maxBytes,
        Consumer<Reply> done) {
      this.kind = kind;
      this.pattern = pattern;
      this.listed = listed;
      this.spareBytes = maxBytes;
      this.done = done.andThen(reply -> onListingEnded());
    }

    void askFrom(String first) {
      NavigableSet<String> names = new TreeSet<>();
      NavigableSet<String> heldBack = new TreeSet<>();
      ByteWriter question = question(true, kind).writeBytes(pattern);
      writeName(question, first);
      ask(
          question,
          null,
          in -> {
            names.addAll(in.readList(ClusterChannels::readName));
            if (in.readBoolean()) {
              heldBack.add(readName(in));
            }
          },
          () -> onRound(names, heldBack.pollFirst()),
          done);
    }

    private void onRound(SortedSet<String> names, @Nullable String next) {
      for (String name : next == null ? names : names.headSet(next)) {
        count++;
        if (listed != null) {
          listed.add(bulk(name));
          spareBytes -= NAME_OVERHEAD_BYTES + name.length();
        }
      }
      if (spareBytes < 0) {
        done.accept(TOO_LONG);
      } else if (next != null) {
        askFrom(next);
      } else {
        done.accept(listed == null ? Reply.integer(count) : new Reply.Array(listed));
      }
    }
  }
}
