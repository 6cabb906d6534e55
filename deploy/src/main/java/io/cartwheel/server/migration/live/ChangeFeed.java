package io.cartwheel.server.migration.live;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.migration.sink.Selection;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Collects the names of the keys that change at one server, on a connection and a thread of its
 * own. It keeps names and not changes, so a key that is written a thousand times is copied once.
 *
 * <p>A Redis is followed by its keyspace notifications. Cartwheel is followed by broadcast tracking
 * instead: that needs no setting, and says so when it may have missed a change.
 */
final class ChangeFeed implements Closeable {
  /** In place of the database, which nodes up to 1.3.0 do not name in an invalidation. */
  static final int ANY_DATABASE = -1;

  /** Pings keep a quiet connection from timing out, and reveal a dead one. */
  private static final long PING_MILLIS = 5_000;

  /** A node holds an invalidation back for less than this, to join it with others. */
  private static final long ANNOUNCEMENT_MILLIS = 100;

  private static final Pattern CHANNEL =
      Pattern.compile("__key(event|space)@(\\d{1,9})__:(.*)", Pattern.DOTALL);

  /** How the server announces changes. */
  private enum Mechanism {
    /** A Redis notifies of all classes of events. */
    ALL_NOTIFICATIONS,
    /** A Redis may leave out the events of modules. */
    CORE_NOTIFICATIONS,
    /** A node names each changed key, and its database. */
    INVALIDATIONS,
    /** A node names only the key. */
    BARE_INVALIDATIONS;

    boolean isOfCartwheel() {
      return this == INVALIDATIONS || this == BARE_INVALIDATIONS;
    }
  }

  private final RedisConnection connection;
  private final Selection selection;
  private final long maxBacklogBytes;
  private final Mechanism mechanism;

  /** Guarded by this, like what follows. */
  private final Backlog changed = new Backlog();

  private @Nullable String gap;
  private long pingsSent;
  private long pongsReceived;
  private @Nullable IOException failure;

  private ChangeFeed(
      RedisConnection connection, Selection selection, long maxBacklogBytes, Mechanism mechanism) {
    this.mechanism = mechanism;
    this.maxBacklogBytes = maxBacklogBytes;
    this.connection = connection;
    this.selection = selection;
  }

  /** Whether a value of {@code notify-keyspace-events} announces every change of a key. */
  static boolean isComplete(String flags) {
    return (flags.contains("E") || flags.contains("K"))
        && (flags.contains("A") || "g$lshztxe".chars().allMatch(flag -> flags.indexOf(flag) >= 0));
  }

  /**
   * Changes from the return on are collected.
   *
   * @param flags the server's {@code notify-keyspace-events}; null if unknown
   */
  static ChangeFeed open(
      Shard shard, @Nullable String flags, Selection selection, long maxBacklogBytes)
      throws IOException {
    RedisConnection connection = RedisConnection.open(shard.url());
    Mechanism mechanism;
    try {
      mechanism = shard.traits().isCartwheel() ? track(connection) : subscribe(connection, flags);
    } catch (IOException e) {
      connection.close();
      throw e;
    }
    ChangeFeed feed = new ChangeFeed(connection, selection, maxBacklogBytes, mechanism);
    startDaemon("migration-changes", feed::listen);
    startDaemon("migration-pings", feed::keepAlive);
    return feed;
  }

  private static Mechanism track(RedisConnection node) throws IOException {
    long id = Replies.number(node.call("CLIENT", "ID"));
    boolean namesDatabases =
        node.ask("CLIENT", "TRACKING", "ON", "REDIRECT", id, "BCAST", "WITHDB").equals(Reply.OK);
    if (!namesDatabases) {
      node.call("CLIENT", "TRACKING", "ON", "REDIRECT", id, "BCAST");
    }
    node.call("SUBSCRIBE", "__redis__:invalidate");
    return namesDatabases ? Mechanism.INVALIDATIONS : Mechanism.BARE_INVALIDATIONS;
  }

  private static Mechanism subscribe(RedisConnection redis, @Nullable String flags)
      throws IOException {
    String kind = flags == null ? "*" : flags.contains("E") ? "event" : "space";
    redis.call("PSUBSCRIBE", "__key" + kind + "@*__:*");
    return flags != null && flags.matches(".*[Ad].*")
        ? Mechanism.ALL_NOTIFICATIONS
        : Mechanism.CORE_NOTIFICATIONS;
  }

  boolean namesDatabases() {
    return mechanism != Mechanism.BARE_INVALIDATIONS;
  }

  /** Whether every change of such a key reaches this feed. */
  boolean announces(DataType type) {
    return mechanism.isOfCartwheel()
        || (type.isAnnouncedByRedis()
            && (type.module() == null || mechanism == Mechanism.ALL_NOTIFICATIONS));
  }

  private static void startDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
  }

  private void listen() {
    try {
      while (true) {
        onMessage(Replies.items(connection.receivePush(), 2));
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private synchronized void keepAlive() {
    try {
      for (long dueNanos = System.nanoTime(); failure == null; await(PING_MILLIS)) {
        if (System.nanoTime() - dueNanos >= 0) {
          ping();
          dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PING_MILLIS);
        }
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  private synchronized void onMessage(List<Reply> message) throws IOException {
    String kind = Replies.text(message.get(0));
    Reply payload = message.get(message.size() - 1);
    if (kind.equals("pong")) {
      pongsReceived++;
      notifyAll();
    } else if (kind.equals("pmessage")) {
      Matcher channel =
          CHANNEL.matcher(new String(Replies.bytes(message.get(message.size() - 2)), ISO_8859_1));
      if (channel.matches()) {
        boolean isEvent = channel.group(1).equals("event");
        // A read of a missing key would otherwise pass for a deletion.
        if (!(isEvent ? channel.group(3) : Replies.text(payload)).equals("keymiss")) {
          add(
              Integer.parseInt(channel.group(2)),
              isEvent ? Replies.bytes(payload) : channel.group(3).getBytes(ISO_8859_1));
        }
      }
    } else if (Replies.isNull(payload)) {
      gap = "a node came or went, or could not announce all changes";
    } else {
      int first = namesDatabases() ? 1 : 0;
      List<Reply> items = Replies.items(payload, first);
      int database = namesDatabases() ? (int) Replies.number(items.get(0)) : ANY_DATABASE;
      for (Reply name : items.subList(first, items.size())) {
        add(database, Replies.bytes(name));
      }
    }
  }

  private void add(int database, byte[] name) {
    if ((database == ANY_DATABASE || selection.includesDatabase(database))
        && selection.includesName(name)) {
      changed.add(database, name, System.nanoTime());
      if (changed.bytes() > maxBacklogBytes) {
        changed.clear();
        gap = "keys changed faster than they could be copied";
      }
    }
  }

  private synchronized void fail(IOException cause) {
    failure = failure == null ? cause : failure;
    notifyAll();
  }

  /** How many changed keys wait to be taken. */
  synchronized long backlog() {
    return changed.size();
  }

  synchronized boolean isHalfFull() {
    return changed.bytes() > maxBacklogBytes / 2;
  }

  /** As {@link Backlog#oldestOr}; throws once the feed has ended. */
  synchronized long oldestOr(long nanos) throws IOException {
    requireAlive();
    return changed.oldestOr(nanos);
  }

  synchronized Backlog.Batch take(int maxKeys) {
    return changed.take(maxKeys);
  }

  /** Why changes were missed; null if none were. The feed goes on after a gap. */
  synchronized @Nullable String gap() {
    return gap;
  }

  synchronized void forgetGap() {
    gap = null;
  }

  /** Returns once the changes that the server has made so far are collected. */
  synchronized void catchUp() throws IOException {
    long announcementMillis = mechanism.isOfCartwheel() ? ANNOUNCEMENT_MILLIS : 0;
    long dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(announcementMillis);
    while (System.nanoTime() - dueNanos < 0) {
      await(announcementMillis);
    }
    for (long awaited = ping(); pongsReceived < awaited; await(PING_MILLIS)) {
      requireAlive();
    }
  }

  private long ping() throws IOException {
    connection.send("PING");
    connection.flush();
    return ++pingsSent;
  }

  private void requireAlive() throws IOException {
    if (failure != null) {
      throw failure;
    }
  }

  @SuppressWarnings("WaitNotInLoop") // Both callers loop.
  private synchronized void await(long millis) throws InterruptedIOException {
    try {
      wait(millis);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }

  /** The listening thread then fails, which ends the other one. */
  @Override
  public void close() throws IOException {
    connection.close();
  }
}
