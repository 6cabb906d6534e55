package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a node must still honour after a restart, for the sake of strict keys. Promises share a
 * table with the chunks of commit records, and differ from them in their first byte.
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
    /** A replica counts towards the quorums of a {@link Votes.Group}. */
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
    return new ByteWriter(2 * Long.BYTES + subject.length + details.length)
        .writeByte(tagOf(kind))
        .writeLong(directory)
        .writeBytes(subject)
        .writeBytes(details)
        .finish();
  }

  /** The name of a chunk has a sequence number, which is never negative, in place of the -1. */
  static byte[] nameOf(Kind kind, byte[] subject) {
    return new ByteWriter(3 * Long.BYTES + subject.length)
        .writeLong(tagOf(kind))
        .writeLong(-1)
        .writeBytes(subject)
        .finish();
  }

  /** The subject of a vote. Version 8 has only those for three copies, and names no number. */
  public static byte[] subjectOfVote(Votes.Group group) {
    ByteWriter subject = new ByteWriter().writeVarint(group.partition());
    return (group.copies() == Consistency.STRICT_COPIES
            ? subject
            : subject.writeVarint(group.copies()))
        .finish();
  }

  /** The group of a promise of the kind {@link Kind#VOTE}. */
  public Votes.Group votedGroup() {
    ByteReader in = new ByteReader(subject);
    int partition = in.readVarint(Position.SLOTS - 1);
    return new Votes.Group(
        partition, in.remaining() == 0 ? Consistency.STRICT_COPIES : in.readVarint(Keyspace.MAX_N));
  }

  /** The keys under which a partition's votes can be stored. */
  public static Stream<byte[]> namesOfVotes(int partition) {
    return IntStream.rangeClosed(1, Keyspace.MAX_N)
        .mapToObj(copies -> nameOf(Kind.VOTE, subjectOfVote(new Votes.Group(partition, copies))));
  }

  @SuppressWarnings("EnumOrdinal")
  private static int tagOf(Kind kind) {
    return FIRST_TAG + kind.ordinal();
  }
}
