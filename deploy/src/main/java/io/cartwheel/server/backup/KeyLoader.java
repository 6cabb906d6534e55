package io.cartwheel.server.backup;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Writes the keys of a backup over one connection, from a position on. Writing a record again does
 * no harm, so after any failure a new loader starts at the stored position.
 */
final class KeyLoader {
  // What is sent before the answers are read.
  private static final int WINDOW_COMMANDS = 1_024;
  private static final int WINDOW_BYTES = 4 << 20;

  /** The least that max-value-size can be. Pieces are longer only if a value is much longer. */
  private static final int PIECE_BYTES = 1_024;

  private static final int MAX_PIECES = 256;
  private static final int SHOWN_KEY_BYTES = 100;

  /** A command whose answer is outstanding. */
  private record Sent(byte[] key, boolean completesKey) {}

  private final RedisConnection target;
  private final RestoreOptions options;
  private final RestorePosition start;
  private final List<Sent> window = new ArrayList<>();
  private long windowBytes;
  private Counts counts;
  private int database = -1;

  /** In a merge: whether the key at hand is being written in several parts. */
  private boolean ownsKey;

  /** In a merge: whether the target has the key at hand, whose further parts are to be skipped. */
  private boolean skipsKey;

  KeyLoader(RedisConnection target, RestoreOptions options, RestorePosition start) {
    this.target = target;
    this.options = options;
    this.start = start;
    this.counts = start.counts();
    this.ownsKey = start.ownsKey();
  }

  Counts load(Manifest manifest, ChunkStore chunks, Listener listener) throws IOException {
    manifest.forEachSegment(
        (index, segment) -> {
          if (index >= start.chunk()) {
            if (load(index, new ByteReader(chunks.get(segment.chunks())))) {
              store(index + 1, 0);
            }
            listener.onProgress("restoring", (index + 1.0) / manifest.segments(), counts.written());
          }
        });
    return counts;
  }

  /** Returns whether any record was selected. */
  private boolean load(long chunk, ByteReader records) throws IOException {
    boolean hasAny = false;
    for (int record = 0; records.remaining() > 0; record++) {
      StoredPart stored = StoredPart.read(records);
      if ((chunk > start.chunk() || record >= start.record())
          && options.selects(stored.database(), stored.key())) {
        hasAny = true;
        KeyPart part = KeyPart.decode(stored.part());
        if (start.mode() == RestoreOptions.Mode.MERGE) {
          merge(stored, part, chunk, record);
        } else {
          send(stored, part, "REPLACE");
        }
      }
    }
    return hasAny;
  }

  /**
   * A key of several parts is claimed in the position first. Otherwise a resumed merge would take
   * its own half-written key for one of the target's.
   */
  private void merge(StoredPart stored, KeyPart part, long chunk, int record) throws IOException {
    if (!ownsKey && !skipsKey && part.isFirst()) {
      if (part.isLast()) {
        send(stored, part, "KEEP");
        return;
      }
      select(stored);
      drain();
      if (Replies.number(Retries.call(target, "EXISTS", stored.key())) == 0) {
        ownsKey = true;
        store(chunk, record);
      }
    }
    if (ownsKey) {
      send(stored, part, "REPLACE");
    } else if (part.isLast()) {
      counts = counts.plus("KEPT");
    }
    skipsKey = !ownsKey && !part.isLast();
    ownsKey &= !part.isLast();
  }

  /** Pipelined, because the keys of all databases are interleaved. */
  private void select(StoredPart stored) throws IOException {
    if (stored.database() != database) {
      target.send("SELECT", stored.database());
      window.add(new Sent(stored.key(), false));
      database = stored.database();
    }
  }

  private void send(StoredPart stored, KeyPart part, String onConflict) throws IOException {
    select(stored);
    List<Object> words = new ArrayList<>(List.of("RESTORER", "LOAD", stored.key(), onConflict));
    byte[] bytes = stored.part();
    int pieceBytes = Math.max(PIECE_BYTES, bytes.length / MAX_PIECES);
    for (int at = 0; at < bytes.length; at += pieceBytes) {
      words.add(Arrays.copyOfRange(bytes, at, Math.min(bytes.length, at + pieceBytes)));
    }
    target.send(words);
    window.add(new Sent(stored.key(), part.isLast()));
    windowBytes += stored.key().length + bytes.length;
    if (window.size() >= WINDOW_COMMANDS || windowBytes >= WINDOW_BYTES) {
      drain();
    }
  }

  /** Reads all answers before it throws, so that no write of this attempt overtakes the next. */
  private void drain() throws IOException {
    IOException failure = null;
    for (Sent sent : window) {
      Reply reply = target.receive();
      if (reply instanceof Reply.Error error) {
        failure = failure != null ? failure : failure(sent.key, error);
      } else if (sent.completesKey) {
        counts = counts.plus(Replies.text(reply));
      }
    }
    window.clear();
    windowBytes = 0;
    if (failure != null) {
      throw failure;
    }
  }

  private static IOException failure(byte[] key, Reply.Error error) {
    String shown = Args.text(key, SHOWN_KEY_BYTES).replaceAll("[^ -~]", "?");
    return new ErrorReplyException(error.text() + " (key '" + shown + "')");
  }

  private void store(long chunk, int record) throws IOException {
    drain();
    start.at(chunk, record, ownsKey, counts).store(target);
  }
}
