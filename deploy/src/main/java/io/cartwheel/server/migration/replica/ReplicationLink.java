package io.cartwheel.server.migration.replica;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The replica's side of the replication protocol, on one connection. */
final class ReplicationLink {
  /** The latest Valkey whose snapshots the decoder reads. Without it, Valkey sends RDB 11. */
  private static final String VALKEY_VERSION = "9.1.0";

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int MARK_BYTES = 40;
  private static final Pattern FULL = Pattern.compile("\\+FULLRESYNC (\\w{40}) (\\d{1,18})");
  private static final Pattern PARTIAL = Pattern.compile("\\+CONTINUE(?: (\\w{40}))?");
  private static final Pattern SNAPSHOT = Pattern.compile("\\$(?:(\\d{1,18})|EOF:(\\w{40}))");

  /**
   * The source's answer to PSYNC.
   *
   * @param offset of the first command that it will send
   * @param hasSnapshot whether a snapshot comes first
   */
  record Start(StreamOffset offset, boolean hasSnapshot) {}

  private final RedisConnection connection;
  private final byte[] buffer = new byte[MARK_BYTES + BUFFER_BYTES];

  ReplicationLink(RedisConnection connection) {
    this.connection = connection;
  }

  /**
   * Asks for the stream. It announces no listening port: Sentinel would find a master there, ignore
   * its priority, and try to reconfigure it. A replica that Sentinel cannot reach is never
   * promoted.
   *
   * @param from null to ask for a snapshot
   * @throws ErrorReplyException if the source refuses
   */
  Start synchronize(String psyncCommand, @Nullable StreamOffset from) throws IOException {
    // A source that lacks any of these works without it.
    connection.ask("CLIENT", "SETNAME", "cartwheel-import");
    connection.ask("REPLCONF", "capa", "eof", "capa", "psync2");
    connection.ask("REPLCONF", "version", VALKEY_VERSION);
    connection.send(
        psyncCommand,
        from == null ? "?" : from.replicationId(),
        from == null ? -1 : from.offset() + 1);
    String answer = line();
    Matcher full = FULL.matcher(answer);
    Matcher partial = PARTIAL.matcher(answer);
    if (full.matches()) {
      return new Start(new StreamOffset(full.group(1), Long.parseLong(full.group(2))), true);
    } else if (partial.matches() && from != null) {
      // After a failover, the same history goes on under a new ID.
      String id = partial.group(1) == null ? from.replicationId() : partial.group(1);
      return new Start(new StreamOffset(id, from.offset()), false);
    }
    // Redis takes a command that rename-command has made of PSYNC for SYNC, which has no offsets.
    throw new ProtocolException(connection.url() + " does not answer as to PSYNC; use --mode scan");
  }

  private String line() throws IOException {
    String line = connection.receiveLine();
    if (line.startsWith("-")) {
      throw new ErrorReplyException(line.substring(1));
    }
    return line;
  }

  /** Copies the snapshot without its framing. */
  void receiveSnapshot(Spool spool) throws IOException {
    Matcher head = SNAPSHOT.matcher(line());
    if (!head.matches()) {
      throw Replies.unexpected("a snapshot");
    } else if (head.group(1) == null) {
      receiveUntil(head.group(2).getBytes(US_ASCII), spool);
      return;
    }
    for (long left = Long.parseLong(head.group(1)); left > 0; ) {
      int count = connection.receiveBytes(buffer, 0, (int) Math.min(left, BUFFER_BYTES));
      spool.write(buffer, count);
      left -= count;
    }
  }

  /**
   * A diskless snapshot ends with a mark. The source then waits for an acknowledgement, so the mark
   * is the last that arrives, and it is enough to hold back the last bytes of each read.
   */
  private void receiveUntil(byte[] mark, Spool spool) throws IOException {
    int held = 0;
    while (held < MARK_BYTES || !Arrays.equals(buffer, 0, MARK_BYTES, mark, 0, MARK_BYTES)) {
      held += connection.receiveBytes(buffer, held, BUFFER_BYTES);
      if (held > MARK_BYTES) {
        spool.write(buffer, held - MARK_BYTES);
        System.arraycopy(buffer, held - MARK_BYTES, buffer, 0, MARK_BYTES);
        held = MARK_BYTES;
      }
    }
  }

  /** Copies the next bytes of the command stream, and returns their number. */
  int receiveCommands(Spool spool) throws IOException {
    int count = connection.receiveBytes(buffer, 0, BUFFER_BYTES);
    spool.write(buffer, count);
    return count;
  }

  /** May be called by a second thread, once the snapshot is received. */
  void acknowledge(long offset) throws IOException {
    connection.send("REPLCONF", "ACK", offset);
    connection.flush();
  }
}
