package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.transport.frame.Frames;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Puts long messages together again from their chunks. At most {@link Frames#MAX_STREAMS} messages
 * are under way on a connection; memory grows with what has arrived, not with what was announced.
 * The room for a message is taken when its first chunk arrives. If there is none, the message is
 * dropped and whoever waits for it is told. A message that its sender keeps is dropped too, but
 * asked for again once there is room.
 */
final class Reassembly {
  /** Is told what becomes of messages; called on the connection's loop. */
  interface Verdicts {
    /** There is no room for the message that begins like this, and it is lost. */
    void onRefused(ByteReader head);

    /** There is room for a message that its sender keeps. */
    void onTaken(int stream);

    /**
     * There is room now for a message that its sender keeps, but what had arrived of it was
     * dropped.
     */
    void onAgain(int stream);
  }

  /** An incomplete message; {@code chunks} is null while what arrives is dropped. */
  private static final class Partial {
    private final long total;
    private final boolean isKept;
    private long rest;
    private @Nullable Queue<byte[]> chunks;

    /** Whether it was asked for again, and its start has yet to arrive. */
    private boolean beginsAgain;

    Partial(long total, boolean isKept) {
      this.total = total;
      this.isKept = isKept;
      this.rest = total;
    }

    boolean hasCapacity() {
      return chunks != null || beginsAgain;
    }
  }

  private final int maxMessageBytes;
  private final ReceiveBudget budget;
  private final ReceiveBudget.Share share;
  private final Executor loop;
  private final Verdicts verdicts;
  private final Map<Integer, Partial> partials = new HashMap<>();

  /**
   * @param maxMessageBytes there is never room for a longer message, such as one from a peer with a
   *     higher limit
   * @param budget for the messages of all connections
   * @param share of that room which the connection's link has
   * @param loop of this connection
   */
  Reassembly(
      int maxMessageBytes,
      ReceiveBudget budget,
      ReceiveBudget.Share share,
      Executor loop,
      Verdicts verdicts) {
    this.maxMessageBytes = maxMessageBytes;
    this.budget = budget;
    this.share = share;
    this.loop = loop;
    this.verdicts = verdicts;
  }

  /**
   * Takes the body of a chunk frame.
   *
   * @param isKept whether the sender keeps the message until it hears that there is room
   * @return the message if this was its last chunk, else null; the caller gives back the room for
   *     that many bytes
   * @throws MalformedException if it does not continue where the last chunk of its stream ended, or
   *     there are too many streams; the connection is then no longer usable
   */
  byte @Nullable [] add(byte[] body, boolean isKept) {
    ByteReader in = new ByteReader(body);
    int stream = in.readInt();
    int rest = in.readInt();
    int size = in.remaining();
    Partial partial = partials.get(stream);
    if (partial == null) {
      partial = begin(stream, (long) size + rest, rest, isKept, in);
    } else if (partial.beginsAgain && (long) size + rest == partial.total) {
      partial.beginsAgain = false;
      partial.chunks = new ArrayDeque<>();
    } else if ((long) size + rest != partial.rest || size == 0) {
      throw new MalformedException(
          "a chunk of " + size + " bytes before " + rest + " where " + partial.rest + " were left");
    }
    partial.rest = rest;
    if (partial.chunks != null) {
      partial.chunks.add(body);
    }
    if (rest > 0 || (partial.chunks == null && partial.isKept)) {
      return null;
    }
    partials.remove(stream);
    return partial.chunks == null ? null : whole(partial.chunks, (int) partial.total);
  }

  /** Lets go of each chunk as soon as it has been copied. */
  private static byte[] whole(Queue<byte[]> chunks, int size) {
    byte[] whole = new byte[size];
    int at = 0;
    for (byte[] body = chunks.poll(); body != null; body = chunks.poll()) {
      int taken = body.length - Frames.CHUNK_HEADER_BYTES;
      System.arraycopy(body, Frames.CHUNK_HEADER_BYTES, whole, at, taken);
      at += taken;
    }
    return whole;
  }

  private Partial begin(int stream, long total, int rest, boolean isKept, ByteReader in) {
    if (rest < 0) {
      throw new MalformedException("a chunk before " + rest + " bytes");
    }
    if (partials.size() == Frames.MAX_STREAMS) {
      throw new MalformedException("more than " + Frames.MAX_STREAMS + " messages in chunks");
    }
    boolean mayFit = total <= maxMessageBytes;
    boolean isTaken = mayFit && budget.take(share, total);
    Partial partial = new Partial(total, isKept && mayFit);
    partials.put(stream, partial);
    if (isTaken) {
      partial.chunks = new ArrayDeque<>();
    } else if (partial.isKept) {
      budget.await(share, total, () -> loop.execute(() -> onCapacity(stream, partial)));
    } else {
      verdicts.onRefused(in);
    }
    if (isKept && (isTaken || !mayFit)) {
      verdicts.onTaken(stream);
    }
    return partial;
  }

  private void onCapacity(int stream, Partial partial) {
    if (partials.get(stream) != partial) {
      budget.giveBack(share, partial.total);
      return;
    }
    partial.beginsAgain = true;
    verdicts.onAgain(stream);
  }

  /** Forgets incomplete messages, whose rest will not come. */
  void close() {
    for (Partial partial : partials.values()) {
      if (partial.hasCapacity()) {
        budget.giveBack(share, partial.total);
      }
    }
    partials.clear();
  }
}
