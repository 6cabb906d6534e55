package io.cartwheel.cluster.ring;

import java.util.Locale;

/** What a keyspace promises while nodes fail, from the weakest level up. */
public enum Consistency {
  /** Any W nodes take a write, and concurrent writes are kept or merged. */
  EVENTUAL,
  /** Every write is a transaction at a quorum of owners: a command is right, or is refused. */
  TRANSACTIONAL,
  /** The same with three copies and synced logs, and without removals in several transactions. */
  LINEARIZABLE;

  /** Commands on transactional keys wait for owners that stall for up to this long. */
  public static final long MAX_STALL_MILLIS = 2_000;

  /** The n of a linearizable keyspace. */
  public static final int STRICT_COPIES = 3;

  /** Its r and w. */
  public static final int STRICT_QUORUM = 2;

  public static final String TOO_FEW_MEMBERS =
      "consistency linearizable needs a ring of at least " + STRICT_COPIES + " members";

  public static final String NOT_DURABLE =
      "consistency linearizable needs a storage engine that outlasts a restart, which memory does not";

  /** Whether every write is a transaction, as it also is for linearizable keys. */
  public boolean isTransactional() {
    return this != EVENTUAL;
  }

  /** The higher of the two. */
  public Consistency and(Consistency other) {
    return compareTo(other) >= 0 ? this : other;
  }

  /**
   * @throws IllegalArgumentException with a message for the user
   */
  public static Consistency parse(String word) {
    for (Consistency level : values()) {
      if (level.word().equalsIgnoreCase(word)) {
        return level;
      }
    }
    throw new IllegalArgumentException(
        "consistency must be one of: eventual, transactional, linearizable");
  }

  /** As in the settings. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
