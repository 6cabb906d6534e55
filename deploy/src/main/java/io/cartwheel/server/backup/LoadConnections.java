package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.client.ServerUrl;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Pipelines the writes of a restore over several connections, because a node serves each connection
 * on one event loop. All parts of a key take the same connection, which keeps them in order. An
 * error that is peculiar to a key is reported and counted; any other is thrown. For one thread.
 */
final class LoadConnections implements Closeable {
  private static final int CONNECTIONS = 4;

  // What is sent over all connections before the answers are read.
  private static final int WINDOW_COMMANDS = 2_048;
  private static final int WINDOW_BYTES = 4 << 20;

  /** The least that max-value-size can be. Pieces are longer only if a value is much longer. */
  private static final int PIECE_BYTES = 1_024;

  private static final int MAX_PIECES = 256;

  /** How the errors begin for a write that was planned for an eventual key, and meets another. */
  private static final List<String> LEVEL_CHANGED =
      List.of("ERR CONTEXT needs a keyspace", "ERR a write in doubt cannot be repeated");

  /** What the answer to a command says about its key. */
  private enum Role {
    /** Nothing: the command is a SELECT. */
    SELECTS,
    /** Further parts of the key follow. */
    CONTINUES,
    /** It decides how the key is counted. */
    COMPLETES,
    /** The whole key has been counted as written, and is written again. */
    REPEATS
  }

  /** A command whose answer is outstanding. */
  private record Sent(int database, byte[] name, Role role) {
    Key key() {
      return new Key(database, name);
    }
  }

  private static final class Link {
    final RedisConnection connection;
    final Queue<Sent> unanswered = new ArrayDeque<>();
    int database = -1;

    Link(RedisConnection connection) {
      this.connection = connection;
    }
  }

  private final ServerUrl url;
  private final List<Link> links = new ArrayList<>();
  private final Listener listener;

  /** The keys of which a part has failed, until the answer to their last part. */
  private final Set<Key> failing = new HashSet<>();

  private int windowCommands;
  private long windowBytes;
  private Counts counts;
  private @Nullable IOException failure;

  LoadConnections(ServerUrl url, Counts before, Listener listener) {
    this.listener = listener;
    this.url = url;
    this.counts = before;
  }

  /** Of the keys whose answers have been read. */
  Counts counts() {
    return counts;
  }

  /** Counts a key that needs no write. */
  void countKept() {
    counts = counts.plus("KEPT");
  }

  /** Counts a key that was written without a command. */
  void countWritten() {
    counts = counts.plus("OK");
  }

  void countExpired() {
    counts = counts.plus("EXPIRED");
  }

  boolean targetHasKeyOf(StoredPart stored) throws IOException {
    Link link = linkFor(stored);
    drain();
    return Replies.number(Retries.call(link.connection, "EXISTS", stored.key())) != 0;
  }

  /** Counts and names a key that is not sent, because the target would refuse it. */
  void countUnfit(StoredPart stored) {
    counts = counts.plusFailed(false);
    listener.note(
        StoredPart.nameOf(stored.toKey()) + " was not restored: it does not fit the target");
  }

  /** Whether a key of which parts are still to come has failed, by the answers read so far. */
  boolean isWithinFailedKey() {
    return !failing.isEmpty();
  }

  /** Drops the further parts of a key once one is known to have failed. */
  void send(StoredPart stored, boolean completesKey, String onConflict) throws IOException {
    if (failing.isEmpty() || !failing.contains(stored.toKey())) {
      send(stored, completesKey ? Role.COMPLETES : Role.CONTINUES, onConflict);
    } else if (completesKey) {
      drain();
      failing.remove(stored.toKey());
      counts = counts.plusFailed(false);
    }
  }

  /** Overwrites a whole key that has been counted as written. */
  void sendAgain(StoredPart stored) throws IOException {
    send(stored, Role.REPEATS, "REPLACE");
  }

  /** The length of the arguments into which a record's part is cut. */
  static int pieceBytes(StoredPart stored) {
    return Math.max(PIECE_BYTES, stored.part().length / MAX_PIECES);
  }

  private void send(StoredPart stored, Role role, String onConflict) throws IOException {
    List<Object> words = new ArrayList<>(List.of("RESTORER", "LOAD", stored.key(), onConflict));
    byte[] bytes = stored.part();
    int pieceBytes = pieceBytes(stored);
    for (int at = 0; at < bytes.length; at += pieceBytes) {
      words.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + pieceBytes)));
    }
    send(linkFor(stored), words, new Sent(stored.database(), stored.key(), role));
    windowBytes += stored.key().length + bytes.length;
    if (windowCommands >= WINDOW_COMMANDS || windowBytes >= WINDOW_BYTES) {
      drain();
    }
  }

  /** The SELECT is pipelined too, because the keys of all databases are interleaved. */
  private Link linkFor(StoredPart stored) throws IOException {
    while (links.size() < CONNECTIONS) {
      links.add(new Link(RedisConnection.open(url)));
    }
    Link link = links.get(Math.floorMod(Arrays.hashCode(stored.key()), CONNECTIONS));
    if (stored.database() != link.database) {
      send(
          link,
          List.of("SELECT", stored.database()),
          new Sent(stored.database(), stored.key(), Role.SELECTS));
      link.database = stored.database();
    }
    return link;
  }

  private void send(Link link, List<?> words, Sent sent) throws IOException {
    try {
      link.connection.send(words);
      link.unanswered.add(sent);
      windowCommands++;
    } catch (LinkException e) {
      onBroken(link, e);
      drain();
    }
  }

  /** Reads all answers before it throws, so that no write of this attempt overtakes the next. */
  void drain() throws IOException {
    for (Link link : links) {
      try {
        link.connection.flush();
      } catch (LinkException e) {
        onBroken(link, e);
      }
    }
    for (Link link : links) {
      try {
        while (!link.unanswered.isEmpty()) {
          onAnswer(link.unanswered.remove(), link.connection.receive());
        }
      } catch (LinkException e) {
        onBroken(link, e);
      }
    }
    windowCommands = 0;
    windowBytes = 0;
    if (failure != null) {
      throw failure;
    }
  }

  private void onAnswer(Sent sent, Reply reply) throws IOException {
    if (reply instanceof Reply.Error error) {
      onError(sent, new ErrorReplyException(error.text()));
    }
    if (sent.role == Role.COMPLETES || sent.role == Role.REPEATS) {
      if (!failing.isEmpty() && failing.remove(sent.key())) {
        counts = counts.plusFailed(sent.role == Role.REPEATS);
      } else if (sent.role == Role.COMPLETES && !(reply instanceof Reply.Error)) {
        counts = counts.plus(Replies.text(reply));
      }
    }
  }

  private void onError(Sent sent, ErrorReplyException error) {
    String name = StoredPart.nameOf(sent.key());
    if (LEVEL_CHANGED.stream().anyMatch(error.text()::startsWith)) {
      // The next attempt reads the keyspaces again.
      fail(new ErrorReplyException("TRYAGAIN the consistency level of " + name + " is changing"));
    } else if (sent.role == Role.SELECTS || !concernsOneKey(error)) {
      fail(new ErrorReplyException(error.text() + " (" + name + ")"));
    } else if (failing.add(sent.key())) {
      listener.note(name + " was not restored, or only in part: " + error.text());
    }
  }

  /** A restore's user has the right to all keys, so it can only have lost that to a command. */
  static boolean concernsOneKey(ErrorReplyException error) {
    return error.concernsOneKey() && !error.code().equals("NOPERM");
  }

  private void onBroken(Link link, LinkException cause) {
    link.unanswered.clear();
    fail(cause);
  }

  private void fail(IOException cause) {
    failure = failure == null ? cause : failure;
  }

  @Override
  public void close() throws IOException {
    for (Link link : links) {
      link.connection.close();
    }
  }
}
