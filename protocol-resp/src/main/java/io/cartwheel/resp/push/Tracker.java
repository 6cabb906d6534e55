package io.cartwheel.resp.push;

import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.TrackingMode.Choice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** CLIENT TRACKING of one connection. On its loop, unless said otherwise. */
public final class Tracker {
  private static final Reply INVALIDATE = Reply.bulk("invalidate");
  private static final Reply MESSAGE = Reply.bulk("message");
  private static final Reply CHANNEL = Reply.bulk("__redis__:invalidate");
  private static final Reply BROKEN = Reply.bulk("tracking-redir-broken");

  /** What a prefix takes besides its bytes. */
  private static final int PREFIX_OVERHEAD_BYTES = 64;

  private final PushRouter board;
  private final Receiver own;
  private final Trackers.Cache cache = this::invalidate;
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

  /**
   * Tracks from now on, or goes on with other options.
   *
   * @param done run on any loop once no change can go untold
   */
  public void begin(TrackingMode next, Runnable done) {
    mode = next;
    isRedirectBroken = false;
    sizeBytes = next.prefixes().stream().mapToLong(p -> PREFIX_OVERHEAD_BYTES + p.length()).sum();
    board.trackers().enter(cache, next);
    if (next.choice() == Choice.BCAST) {
      board.announce(done);
    } else {
      done.run();
    }
  }

  /** Tracks no more, if it did. */
  public void end() {
    TrackingMode before = mode;
    if (before != null) {
      mode = null;
      isRedirectBroken = false;
      hasOpted = false;
      sizeBytes = 0;
      board.trackers().leave(cache);
      if (before.choice() == Choice.BCAST) {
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
    TrackingMode now = mode;
    if (now != null && now.choice() != Choice.BCAST) {
      board.trackers().remember(cache, key);
      board.notices().track(key, done);
    } else if (now != null && now.follows(key)) {
      // Owners tell of its changes anyway, but may not be watching for its expiry.
      board.notices().track(key, done);
    } else {
      done.run();
    }
  }

  /** Whether the next change of this key will be told. */
  public boolean watches(Key key) {
    TrackingMode now = mode;
    return (now != null && now.choice() == Choice.BCAST)
        ? now.follows(key)
        : board.trackers().remembers(cache, key);
  }

  /** Whether this connection's own writes go untold. */
  public boolean isNoLoop() {
    TrackingMode now = mode;
    return now != null && now.noLoop();
  }

  /** This request is such a write. From any thread. */
  public void onOwnWrite(RequestId request) {
    board.trackers().spare(cache, request);
  }

  /**
   * A command that may have changed this key is being answered: its client must not find the old
   * value in its cache next.
   */
  public void onWritten(Key key) {
    board.trackers().onWritten(key, isNoLoop() ? cache : null);
  }

  /**
   * Even what is redirected waits for this connection's replies, one of which may bring the value.
   */
  private void invalidate(@Nullable EntryId key) {
    TrackingMode now = mode;
    if (key != null && now != null && now.choice() == Choice.BCAST && !own.mayKnowOf(key.key())) {
      return;
    }
    long bytes = key == null ? 0 : key.key().length;
    Reply keys = key == null ? Reply.NULL : new Reply.Array(List.of(Reply.bulk(key.key())));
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
