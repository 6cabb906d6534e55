package io.cartwheel.cluster.transport;

import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.transport.frame.Frames;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What waits to leave on one connection: short messages gather in batches, long ones are cut into
 * chunks. Batches and chunks take turns, and so do the long messages among themselves, so that
 * neither holds up the other.
 *
 * <p>A long message may be <em>kept</em>: if the receiver has no room, it drops what arrives of the
 * message, and asks for it again once there is room. Until then the message counts as under way.
 *
 * <p>{@link #reserve} may be called from any thread, the rest on the connection's loop.
 */
final class Outbox {
  private static final int LENGTH = Frames.LENGTH_BYTES;
  private static final int HEADER = Frames.HEADER_BYTES;

  /** So much room is taken at once for short messages. */
  private static final int AHEAD_BYTES = 8 * 1024;

  /** The least size of a batch; most turns need no more. */
  private static final int LEAST_BATCH_BYTES = 4 * 1024;

  /** Short messages that leave as one frame. */
  private static final class Batch {
    private final ByteBuf frame;

    /** What was taken for them. */
    private long budget;

    Batch(ByteBuf frame) {
      this.frame = frame;
    }
  }

  private static final class Stream {
    private final int id;
    private final byte[] message;
    private final int size;
    private final boolean isKept;
    private int sent;

    /** Whether it may be forgotten once it has been sent. */
    private boolean isTaken;

    Stream(int id, byte[] message, int size, boolean isKept) {
      this.id = id;
      this.message = message;
      this.size = size;
      this.isKept = isKept;
      this.isTaken = !isKept;
    }
  }

  private final ByteBufAllocator allocator;
  private final ByteBudget own;
  private final ByteBudget all;
  private final LongSupplier hybridTime;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private final Queue<Stream> underWay = new ArrayDeque<>();
  private final Queue<Stream> waiting = new ArrayDeque<>();

  /**
   * Kept messages that have been sent, but for which the receiver is not yet known to have room.
   */
  private final List<Stream> keptBack = new ArrayList<>(Frames.MAX_STREAMS);

  /**
   * Room that has been taken, and is not used yet: so not every message has to touch the numbers
   * that all connections share.
   */
  private long ahead;

  private int lastStream;
  private boolean chunkNext;
  private boolean closed;

  /**
   * What is to be written next.
   *
   * @param budget of the messages that leave with it, to be given back then. A long message gives
   *     back its room with its last chunk; a kept one perhaps only when the receiver has room
   */
  record Piece(ByteBuf buffer, long budget) {}

  /**
   * @param own room for what waits here, frames' headers included
   * @param all room for what waits on all connections
   * @param hybridTime read for every frame
   */
  Outbox(ByteBufAllocator allocator, ByteBudget own, ByteBudget all, LongSupplier hybridTime) {
    this.allocator = allocator;
    this.own = own;
    this.all = all;
    this.hybridTime = hybridTime;
  }

  /** Bytes that a message of this size takes in the queue and on the wire, at most. */
  static long wireBytes(int size) {
    int chunks = size <= Frames.CHUNK_BYTES ? 0 : (size - 1) / Frames.CHUNK_BYTES + 1;
    return chunks == 0
        ? LENGTH + HEADER + LENGTH + (long) size
        : size + (long) chunks * (LENGTH + HEADER + Frames.CHUNK_HEADER_BYTES);
  }

  /**
   * Takes room for a message of this size; false if there is none. On the connection's loop {@link
   * #reserveHere} is quicker.
   */
  boolean reserve(int size) {
    return take(wireBytes(size));
  }

  /** The same, on the connection's loop; {@link #settle} follows in this turn. */
  boolean reserveHere(int size) {
    long bytes = wireBytes(size);
    if (bytes > AHEAD_BYTES) {
      return take(bytes);
    }
    if (ahead < bytes) {
      if (!take(AHEAD_BYTES)) {
        return take(bytes);
      }
      ahead += AHEAD_BYTES;
    }
    ahead -= bytes;
    return true;
  }

  /** Gives back the room that was taken ahead. */
  void settle() {
    onLeft(ahead);
    ahead = 0;
  }

  private boolean take(long bytes) {
    if (!own.take(bytes)) {
      return false;
    }
    if (!all.take(bytes)) {
      own.giveBack(bytes);
      return false;
    }
    return true;
  }

  /**
   * Appends a message for which room was taken; a short one is copied, and the array of a long one
   * is kept.
   *
   * @param isKept whether it is kept until the receiver has room; makes no difference for a short
   *     one
   */
  void add(byte[] bytes, int size, boolean isKept) {
    if (closed) {
      onLeft(wireBytes(size));
      return;
    }
    if (size > Frames.CHUNK_BYTES) {
      waiting.add(new Stream(++lastStream, bytes, size, isKept));
      return;
    }
    Batch batch = batches.peekLast();
    if (batch == null || batch.budget + wireBytes(size) > Frames.CHUNK_BYTES) {
      int alone = LENGTH + HEADER + LENGTH + size;
      batch = new Batch(allocator.directBuffer(Math.max(alone, LEAST_BATCH_BYTES)));
      batch.frame.writeZero(LENGTH + HEADER);
      batches.add(batch);
    }
    batch.frame.writeInt(size).writeBytes(bytes, 0, size);
    batch.budget += wireBytes(size);
  }

  /**
   * The bytes to write next, null if nothing waits. The caller reports to {@link #onLeft} when they
   * have left.
   */
  @Nullable Piece poll() {
    while (underWay.size() + keptBack.size() < Frames.MAX_STREAMS && !waiting.isEmpty()) {
      underWay.add(waiting.remove());
    }
    boolean chunk = !underWay.isEmpty() && (chunkNext || batches.isEmpty());
    chunkNext = !chunk;
    if (chunk) {
      return nextChunk();
    }
    Batch batch = batches.poll();
    if (batch == null) {
      return null;
    }
    ByteBuf frame = batch.frame;
    frame.setInt(0, frame.readableBytes() - LENGTH);
    frame.setByte(LENGTH, Frames.MESSAGE);
    // Taken now, so that it is not earlier than any time in the messages.
    frame.setLong(LENGTH + 1, hybridTime.getAsLong());
    return new Piece(frame, batch.budget);
  }

  private Piece nextChunk() {
    Stream stream = underWay.remove();
    int from = stream.sent;
    int size = Math.min(Frames.CHUNK_BYTES, stream.size - from);
    stream.sent += size;
    int rest = stream.size - stream.sent;
    if (rest > 0) {
      underWay.add(stream);
    } else if (!stream.isTaken) {
      keptBack.add(stream);
    }
    int type = stream.isKept ? Frames.KEPT_CHUNK : Frames.CHUNK;
    ByteBuf header = allocator.directBuffer(LENGTH + HEADER + Frames.CHUNK_HEADER_BYTES);
    header.writeInt(HEADER + Frames.CHUNK_HEADER_BYTES + size);
    header.writeByte(type);
    header.writeLong(hybridTime.getAsLong());
    header.writeInt(stream.id);
    header.writeInt(rest);
    ByteBuf chunk =
        Unpooled.wrappedBuffer(header, Unpooled.wrappedBuffer(stream.message, from, size));
    boolean isGone = rest == 0 && stream.isTaken;
    return new Piece(chunk, isGone ? wireBytes(stream.size) : 0);
  }

  /** The receiver has room for the message of a stream. */
  void onTaken(int id) {
    Stream sent = removeKeptBack(id);
    if (sent != null) {
      onLeft(wireBytes(sent.size));
      return;
    }
    underWay.stream().filter(s -> s.id == id).forEach(s -> s.isTaken = true);
  }

  /** The receiver has room for the message of a stream, and has dropped what was sent of it. */
  void onAgain(int id) {
    Stream sent = removeKeptBack(id);
    if (sent != null) {
      underWay.add(sent);
    }
    for (Stream stream : underWay) {
      if (stream.id == id) {
        stream.sent = 0;
        stream.isTaken = true;
      }
    }
  }

  private @Nullable Stream removeKeptBack(int id) {
    for (Iterator<Stream> all = keptBack.iterator(); all.hasNext(); ) {
      Stream stream = all.next();
      if (stream.id == id) {
        all.remove();
        return stream;
      }
    }
    return null;
  }

  boolean isEmpty() {
    return batches.isEmpty() && underWay.isEmpty() && waiting.isEmpty() && keptBack.isEmpty();
  }

  /** What was polled has left, or never will: its room is free again; from any thread. */
  void onLeft(long budget) {
    if (budget > 0) {
      own.giveBack(budget);
      all.giveBack(budget);
    }
  }

  /** Drops what waits, and takes nothing more in. */
  void close() {
    closed = true;
    for (Batch batch : batches) {
      onLeft(batch.budget);
      batch.frame.release();
    }
    batches.clear();
    for (Collection<Stream> streams : List.of(underWay, waiting, keptBack)) {
      streams.forEach(stream -> onLeft(wireBytes(stream.size)));
      streams.clear();
    }
  }
}
