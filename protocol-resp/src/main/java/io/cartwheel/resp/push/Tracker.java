package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.AccessedKeys.Access;
import io.cartwheel.resp.push.TrackingMode.Choice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** CLIENT TRACKING of one connection. On its loop, unless said otherwise. */
public final class Tracker implements ClientCache {
  private static final Reply INVALIDATE = Reply.bulk("invalidate");
  private static final Reply MESSAGE = Reply.bulk("message");
  private static final Reply CHANNEL = Reply.bulk("__redis__:invalidate");
  private static final Reply BROKEN = Reply.bulk("tracking-redir-broken");

  /** What a prefix takes besides its bytes. */
  private static final int PREFIX_OVERHEAD_BYTES = 64;

  /** As in Redis, each key gets its own message, unless more than so many change at once. */
  private static final int MAX_SINGLE_MESSAGES = 8;

  /** What a key takes in a message that waits, besides its bytes. */
  private static final int KEY_OVERHEAD_BYTES = 40;

  private final PushRouter board;
  private final Receiver own;
  private volatile @Nullable Reader reader;
  private volatile @Nullable TrackingMode mode;
  private volatile boolean isRedirectBroken;
  private boolean hasOpted;
  private long sizeBytes;

  public Tracker(PushRouter board, Receiver own) {
    this.board = board;
    this.own = own;
  }

  /** Null while tracking is off. From any thread. */
  public @Nullable TrackingMode mode() {
    return mode;
  }

  /**
   * Id of the connection that is told instead, 0 for none, -1 while tracking is off. From any
   * thread.
   */
  public long redirect() {
    TrackingMode now = mode;
    return now == null ? -1 : now.redirect();
  }

  /** Whether that connection has been found to be gone. From any thread. */
  public boolean isRedirectBroken() {
    return isRedirectBroken;
  }

  /** About how much memory its prefixes take. */
  public long sizeBytes() {
    return sizeBytes;
  }

  /** What {@link #begin} would add to {@link #sizeBytes}. */
  public long growthBytes(TrackingMode next) {
    return sizeOf(next) - sizeBytes;
  }

  private static long sizeOf(TrackingMode mode) {
    return mode.prefixes().stream().mapToLong(p -> PREFIX_OVERHEAD_BYTES + p.length()).sum();
  }

  /**
   * Tracks from now on, or goes on with other options.
   *
   * @param done run on any loop once no change can go untold
   */
  public void begin(TrackingMode next, Runnable done) {
    mode = next;
    isRedirectBroken = false;
    sizeBytes = sizeOf(next);
    Reader known = reader;
    Reader connection = known != null ? known : board.trackers().enter(this);
    reader = connection;
    if (next.isBroadcast()) {
      board.trackers().broadcast(connection, next);
      board.announce(done);
    } else {
      done.run();
    }
  }

  /** Tracks no more, if it did. */
  public void end() {
    TrackingMode before = mode;
    Reader connection = reader;
    if (before != null && connection != null) {
      mode = null;
      reader = null;
      isRedirectBroken = false;
      hasOpted = false;
      sizeBytes = 0;
      board.trackers().leave(connection);
      if (before.isBroadcast()) {
        board.announce(() -> {});
      }
    }
  }

  /** Whether CLIENT CACHING has made an exception for the next command. */
  public boolean hasOpted() {
    return hasOpted;
  }

  public void opted(boolean yes) {
    hasOpted = yes;
  }

  /** Whether what the next command reads is to be tracked. */
  public boolean tracksNext() {
    TrackingMode now = mode;
    return now != null
        && (now.choice() == Choice.OPTIN ? hasOpted : now.choice() != Choice.OPTOUT || !hasOpted);
  }

  /**
   * A key is about to be read. From any thread.
   *
   * @param done run on any loop when it may be
   */
  public void track(Key key, Runnable done) {
    trackSince(key, PushRouter.NOW, done);
  }

  void trackSince(Key key, long readMillis, Runnable done) {
    TrackingMode now = mode;
    Reader connection = reader;
    if (now == null || connection == null || !now.covers(key)) {
      done.run();
    } else if (now.isBroadcast()) {
      // Owners tell of its changes anyway, but may not be watching for its expiry.
      board.notices().track(key, readMillis, done);
    } else {
      board.track(connection, key, readMillis, done);
    }
  }

  PushRouter router() {
    return board;
  }

  /** Only while tracking is on. */
  Reader newTentativeReader() {
    return board.trackers().newTentativeReader(Objects.requireNonNull(reader));
  }

  /** Whether the next change of this key will be told. From any thread. */
  public boolean watches(Key key) {
    TrackingMode now = mode;
    Reader connection = reader;
    return now != null
        && connection != null
        && (now.isBroadcast() ? now.follows(key) : board.trackers().remembers(connection, key));
  }

  /** Whether this connection's own writes go untold. */
  public boolean isNoLoop() {
    TrackingMode now = mode;
    return now != null && now.noLoop();
  }

  /** This request is such a write. From any thread. */
  public void onOwnWrite(RequestId request) {
    Reader connection = reader;
    if (connection != null) {
      board.trackers().spare(connection, request);
    }
  }

  /**
   * A read may miss the connection's earlier writes. Its old value would stay cached if they went
   * untold when they arrive. From any thread.
   */
  public void onOwnWritesInDoubt() {
    Reader connection = reader;
    if (connection != null) {
      board.trackers().stopSparing(connection);
    }
  }

  /** A call is being answered: its client must not find the old values in its cache next. */
  public void onWritten(AccessedKeys keys) {
    if (isNoLoop()) {
      // The write makes the owners forget the key, so a read after it cannot stay cached.
      board.trackers().onWritten(keys.with(access -> access == Access.READ_AFTER_WRITE), null);
    }
    board.trackers().onWritten(keys.written(), isNoLoop() ? reader : null);
  }

  @Override
  public void invalidate(List<? extends EntryId> keys) {
    TrackingMode now = mode;
    if (now != null && now.withDatabase()) {
      SortedMap<Integer, List<EntryId>> byDatabase = new TreeMap<>();
      keys.forEach(
          key -> byDatabase.computeIfAbsent(key.database(), any -> new ArrayList<>()).add(key));
      byDatabase.forEach((database, its) ->
          byPrefix(its, now).forEach(names -> push(List.of(Reply.integer(database)), names)));
    } else if (now != null && now.isBroadcast()) {
      byPrefix(keys, now).forEach(this::push);
    } else if (keys.size() > MAX_SINGLE_MESSAGES) {
      push(keys.stream().map(EntryId::key).toList());
    } else {
      keys.forEach(key -> push(List.of(key.key())));
    }
  }

  /** The names that the user may know, sorted and each once, as Redis sends them. */
  private Collection<SortedSet<byte[]>> byPrefix(List<? extends EntryId> keys, TrackingMode now) {
    SortedMap<String, SortedSet<byte[]>> names = new TreeMap<>();
    for (EntryId key : keys) {
      String prefix = now.prefixOf(key);
      if (prefix != null && own.mayKnowOf(key.key())) {
        names.computeIfAbsent(prefix, any -> new TreeSet<>(Arrays::compareUnsigned)).add(key.key());
      }
    }
    return names.values();
  }

  @Override
  public void invalidateAll() {
    own.push(0, () -> route(Reply.NULL, 0));
  }

  private void push(Collection<byte[]> names) {
    push(List.of(), names);
  }

  /**
   * Even what is redirected waits for this connection's replies, one of which may bring the value.
   */
  private void push(List<Reply> header, Collection<byte[]> names) {
    long bytes = names.stream().mapToLong(name -> KEY_OVERHEAD_BYTES + name.length).sum();
    Reply keys =
        new Reply.Array(
            Stream.concat(header.stream(), names.stream().<Reply>map(Reply::bulk)).toList());
    own.push(bytes, () -> route(keys, bytes));
  }

  private @Nullable Reply route(Reply keys, long bytes) {
    long redirect = redirect();
    if (redirect <= 0) {
      return redirect == 0 ? inResp3(own, INVALIDATE, keys) : null;
    }
    Receiver other = board.connection(redirect);
    if (other == null) {
      isRedirectBroken = true;
      return inResp3(own, BROKEN, Reply.integer(redirect));
    }
    other.push(
        bytes,
        () ->
            other.protocolVersion() == 2 && other.isSubscribed()
                ? new Reply.Push(List.of(MESSAGE, CHANNEL, keys))
                : inResp3(other, INVALIDATE, keys));
    return null;
  }

  private static @Nullable Reply inResp3(Receiver to, Reply kind, Reply content) {
    return to.protocolVersion() == 3 ? new Reply.Push(List.of(kind, content)) : null;
  }
}
