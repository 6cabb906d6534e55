package io.cartwheel.resp.server.io;

import io.cartwheel.resp.protocol.RespDecoder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;

/**
 * The bytes of a client that wait to be parsed, just as they came: a million small commands take
 * tens of megabytes this way, and several times that as objects. They are kept in pieces, so that
 * nothing is moved when more arrive. For one thread.
 */
final class InputBuffer {
  private static final int PIECE_BYTES = 32 * 1024;

  private final ArrayDeque<byte[]> pieces = new ArrayDeque<>();

  /** Where the free part of the last piece begins. */
  private int lastTo;

  private long bytes;

  boolean isEmpty() {
    return pieces.isEmpty();
  }

  /** How many bytes wait. */
  long bytes() {
    return bytes;
  }

  /** How many more fit into the last piece. */
  long freeBytes() {
    return pieces.isEmpty() ? 0 : PIECE_BYTES - lastTo;
  }

  /** Takes all readable bytes. */
  void add(ByteBuf in) {
    bytes += in.readableBytes();
    while (in.isReadable()) {
      if (pieces.isEmpty() || lastTo == PIECE_BYTES) {
        pieces.add(new byte[PIECE_BYTES]);
        lastTo = 0;
      }
      int length = Math.min(in.readableBytes(), PIECE_BYTES - lastTo);
      in.readBytes(pieces.getLast(), lastTo, length);
      lastTo += length;
    }
  }

  /** Hands over the oldest piece; false if there is none. */
  boolean feed(RespDecoder decoder) {
    byte[] piece = pieces.poll();
    if (piece == null) {
      return false;
    }
    int length = pieces.isEmpty() ? lastTo : PIECE_BYTES;
    decoder.feed(piece, 0, length);
    bytes -= length;
    return true;
  }

  void clear() {
    pieces.clear();
    bytes = 0;
  }
}
