package io.cartwheel.cluster.transport.frame;

import io.cartwheel.cluster.message.Message;

/**
 * The frames between two nodes: length of what follows (4 bytes), type (1 byte), the sender's
 * hybrid time (8 bytes), body.
 */
public final class Frames {
  /** The dialer tells who it is. */
  public static final int HELLO = 1;

  /** The acceptor tells who it is, and proves it. */
  public static final int WELCOME = 2;

  /** The dialer proves who it is. */
  public static final int PROOF = 3;

  /** The acceptor accepts the connection. */
  public static final int ACCEPTED = 4;

  /** The acceptor knows now who dials, and will dial back. */
  public static final int INTRODUCED = 5;

  /** The sender refuses to talk to the receiver; the body says why. */
  public static final int REFUSED = 6;

  /**
   * The sender's last unencrypted frame. The receiver answers with the same; then the dialer begins
   * a TLS handshake, and further frames travel inside TLS.
   */
  public static final int START_TLS = 7;

  /** Whole messages, each after its length (4 bytes): all that leaves in one turn, if it fits. */
  public static final int MESSAGE = 16;

  /**
   * A part of a message: stream (4 bytes), how many bytes follow in later chunks (4 bytes), bytes.
   */
  public static final int CHUNK = 17;

  /** The same, of a message that the sender keeps until it hears that there is room for it. */
  public static final int KEPT_CHUNK = 18;

  /** There is room for the message of this stream (4 bytes), whose beginning has come. */
  public static final int TAKEN = 19;

  /** There is room now for the message of this stream (4 bytes): send it again from the start. */
  public static final int AGAIN = 20;

  public static final int LENGTH_BYTES = 4;
  public static final int HEADER_BYTES = 1 + 8;
  public static final int CHUNK_HEADER_BYTES = 4 + 4;

  /**
   * Longer messages travel in chunks of this many bytes, between which short messages pass: at 1
   * Gbit/s a chunk takes half a millisecond.
   */
  public static final int CHUNK_BYTES = 64 * 1024;

  /** How many long messages may be under way in chunks on one connection; others wait. */
  public static final int MAX_STREAMS = 4;

  /** No frame is longer, not counting its length field. */
  public static final int MAX_FRAME_BYTES = HEADER_BYTES + CHUNK_HEADER_BYTES + CHUNK_BYTES;

  /**
   * No frame of the handshake is longer, not counting its length field: the peer has not proved yet
   * who it is.
   */
  public static final int MAX_HANDSHAKE_FRAME_BYTES = 16 * 1024;

  /** The most loops that a node may have: one for each shard, and the control loop. */
  public static final int MAX_LANES = (1 << Message.SHARD_BITS) + 1;

  private Frames() {}
}
