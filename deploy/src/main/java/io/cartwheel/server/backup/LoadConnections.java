package io.cartwheel.server.backup;

import io.cartwheel.resp.command.Args;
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
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Pipelines the writes of a restore over several connections, because a node serves each connection
 * on one event loop. All parts of a key take the same connection, which keeps them in order. For
 * one thread.
 */
final class LoadConnections implements Closeable {
  private static final int CONNECTIONS = 4;

  // What is sent over all connections before the answers are read.
  private static final int WINDOW_COMMANDS = 2_048;
  private static final int WINDOW_BYTES = 4 << 20;

  /** The least that max-value-size can be. Pieces are longer only if a value is much longer. */
  private static final int PIECE_BYTES = 1_024;

  private static final int MAX_PIECES = 256;
  private static final int SHOWN_KEY_BYTES = 100;

  /** A command whose answer is outstanding. */
  private record Sent(byte[] key, boolean completesKey) {}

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
  private int windowCommands;
  private long windowBytes;
  private Counts counts;
  private @Nullable IOException failure;

  LoadConnections(ServerUrl url, Counts before) {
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

  void send(StoredPart stored, boolean completesKey, String onConflict) throws IOException {
    List<Object> words = new ArrayList<>(List.of("RESTORER", "LOAD", stored.key(), onConflict));
    byte[] bytes = stored.part();
    int pieceBytes = Math.max(PIECE_BYTES, bytes.length / MAX_PIECES);
    for (int at = 0; at < bytes.length; at += pieceBytes) {
      words.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + pieceBytes)));
    }
    send(linkFor(stored), words, new Sent(stored.key(), completesKey));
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
      send(link, List.of("SELECT", stored.database()), new Sent(stored.key(), false));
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
      String shown = Args.text(sent.key, SHOWN_KEY_BYTES).replaceAll("[^ -~]", "?");
      fail(new ErrorReplyException(error.text() + " (key '" + shown + "')"));
    } else if (sent.completesKey) {
      counts = counts.plus(Replies.text(reply));
    }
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
