package io.cartwheel.cluster.format;

import java.util.stream.IntStream;

/**
 * Which format of each kind of data each cluster version allows. A constant lists the numbers of
 * its formats by cluster version, from version 1 on; the last number holds for all later versions.
 * So {@code HINT(1, 1, 2)} says that hints have format 2 from cluster version 3 on.
 *
 * <p>Messages have an entry for their handshake and frames only: each layout of a message has a tag
 * of its own, and names its first cluster version in {@code MessageCodec}'s lists.
 */
public enum DataFormat {
  /** The handshake and the frames; nodes that differ in it cannot even compare their versions. */
  PEER_PROTOCOL(24),
  /** The set of tables, and the layout of their keys and of index pages. */
  TABLES(3),
  /** A stored row, and a row inside a message or a commit record. */
  ROW(1),
  PACKED_COLLECTION(2),
  /** What linked sites record of a write's past; 2 adds its source. By the shared version. */
  DERIVATION(1, 1, 2),
  /** The types that a key can have; 2 adds JSON documents, with their operation and events. */
  KEY_TYPES(1, 2),
  HINT(1),
  /** The value of a stream's consumer; 2 adds its active time. */
  STREAM_CONSUMER(1, 2),

  /** The note in the head of a set; 2 adds the encoding listpack. */
  SET_NOTE(1, 2),

  /** The context token that clients hold. */
  TOKEN(1),
  /** The hash that places a key on the ring. */
  POSITION_HASH(1),
  /** The hashes that nodes compare: of rows, of hash trees and of the ring. */
  DIGEST(1),
  /** The stored commit record of a transaction. */
  COMMIT_RECORD(1),
  /** The operations that a node forwards to a key's coordinator. */
  UPDATE(1),

  /** Times in those operations; 2 adds relative expiries, and a step that reports its instant. */
  UPDATE_TIMES(1, 1, 2),
  /** The operation that asks how many blocking pops may share a batch; 0 if it is unknown. */
  SUPPLY_QUERY(0, 0, 1),
  /** The stored members, partition table and keyspaces. */
  RING(5),
  /** A keyspace in the stored ring and in gossip; 2 adds options, if it has any. */
  KEYSPACE(1, 2),
  DIRECTORY_OWNER(1),
  LINEAGE(1),

  /** The counter by which peers recognize an old copy of a directory; from cluster version 3 on. */
  DISK_COUNTER(1),

  /** What a salvage has lost. Earlier releases ignore it, and refill all partitions. */
  SALVAGE(1),
  USER(1),
  FUNCTION_LIBRARY(1),
  IMPORT_STATE(1),

  /** The record of an import. Format 2 adds a client certificate, COMPARE, and the job's health. */
  IMPORT_JOB(1, 2),
  /** The manifest and the files of a backup. */
  BACKUP(1, 2);

  /** The version of a data directory that records none. */
  public static final int FIRST_VERSION = 1;

  /** The cluster versions that this build supports. */
  public static final VersionRange SUPPORTED = new VersionRange(1, 3);

  @SuppressWarnings("ImmutableEnumChecker") // Never written, and never handed out.
  private final int[] byVersion;

  DataFormat(int... byVersion) {
    this.byVersion = byVersion;
  }

  /** The format to write while a cluster version is active. */
  public int at(int clusterVersion) {
    return byVersion[Math.min(clusterVersion, byVersion.length) - 1];
  }

  /**
   * The format, for code that does not look at the active version.
   *
   * @throws IllegalStateException if the supported versions differ in it: that code must then use
   *     {@link #at}
   */
  public int only() {
    int format = at(SUPPORTED.oldest());
    if (IntStream.rangeClosed(SUPPORTED.oldest(), SUPPORTED.newest())
        .anyMatch(version -> at(version) != format)) {
      throw new IllegalStateException(this + " depends on the active cluster version");
    }
    return format;
  }
}
