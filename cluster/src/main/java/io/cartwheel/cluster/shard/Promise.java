package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;

/**
 * What a node must still honour after a restart, for the sake of linearizable keys. Promises share
 * a table with the chunks of commit records, and differ from them in their first byte.
 *
 * @param directory the data directory that has made it; a copy of that directory is not bound
 */
public record Promise(Kind kind, long directory, byte[] subject, byte[] details) {
  /** Above the formats of commit records. */
  private static final int FIRST_TAG = 0x80;

  /** Ordinals are stored. */
  public enum Kind {
    /** An attempt holds the lock of a key. */
    LOCK,
    /** The record of an attempt is refused. */
    FENCE,
    /** The records of all attempts up to an age are refused. */
    FENCED_AGE,
    /** The replica of a partition counts towards majorities. */
    VOTE
  }

  /** Whether a stored value is a promise. */
  public static boolean isOne(byte[] value) {
    return Byte.toUnsignedInt(value[0]) >= FIRST_TAG;
  }

  public static Promise decode(byte[] value) {
    ByteReader in = new ByteReader(value);
    int kind = in.readByte() - FIRST_TAG;
    if (kind >= Kind.values().length) {
      throw new MalformedException("a promise of kind " + kind);
    }
    return new Promise(Kind.values()[kind], in.readLong(), in.readBytes(), in.readBytes());
  }

  byte[] encode() {
    return new ByteWriter()
        .writeByte(tagOf(kind))
        .writeLong(directory)
        .writeBytes(subject)
        .writeBytes(details)
        .finish();
  }

  /** The name of a chunk has a sequence number, which is never negative, in place of the -1. */
  static byte[] nameOf(Kind kind, byte[] subject) {
    return new ByteWriter().writeLong(tagOf(kind)).writeLong(-1).writeBytes(subject).finish();
  }

  /** The subject of a partition's vote. */
  public static byte[] subjectOfVote(int partition) {
    return new ByteWriter().writeVarint(partition).finish();
  }

  /** The key under which that vote is stored. */
  public static byte[] nameOfVote(int partition) {
    return nameOf(Kind.VOTE, subjectOfVote(partition));
  }

  @SuppressWarnings("EnumOrdinal")
  private static int tagOf(Kind kind) {
    return FIRST_TAG + kind.ordinal();
  }
}
