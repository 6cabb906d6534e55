package io.cartwheel.cluster.request;

/** A property of an {@link Update} that decides how the update is routed, prepared or stored. */
public enum Trait {
  /** The update reads or changes elements, and so needs {@link WorkingSet#drafts}. */
  USES_ELEMENTS(Inherited.FROM_ANY),

  /**
   * The update always runs as a transaction: it needs {@link WorkingSet#readUndeclared}, or more
   * than one step can do.
   */
  USES_UNDECLARED_KEYS(Inherited.FROM_ANY),

  /** The update reads a snapshot that an earlier step has left, which no transaction can open. */
  READS_SNAPSHOT(Inherited.FROM_ANY),

  /** The update neither reads nor keeps stored strings and documents, so they may be omitted. */
  IGNORES_VALUES(Inherited.FROM_ALL),

  /**
   * The update reads and edits a stored value only through its blocks, and neither its result nor
   * another key keeps them. So a transaction may fetch only the blocks that it touches. An
   * {@linkplain WorkingSet#execute inner command} without this trait still gets whole values.
   */
  READS_PARTS(Inherited.FROM_ALL),

  /** A slice of the expired fields is removed before the update runs, even if there are many. */
  REMOVES_EXPIRED(Inherited.FROM_ANY),

  /** The update is sent as a write, but may turn out to only read, as a script can. */
  MAY_ONLY_READ(Inherited.FROM_ALL),

  /**
   * The update is sent as a write, but is expected to change nothing. It is first tried without
   * locks, so a wrong guess costs only time.
   */
  LIKELY_READ_ONLY(Inherited.NEVER),
  /** The update's deletes may also take elements that have not reached the coordinator. */
  DELETES_UNSEEN(Inherited.FROM_ALL),

  /**
   * The query decides whether a blocked client goes on waiting. It runs at the keys' coordinator at
   * every consistency level, on the latest rows there. No other query may take a place in a line.
   */
  PROBE(Inherited.FROM_ALL),

  /** The result is the key's previous value, so the update also counts as a read of the key. */
  ANSWERS_VALUE(Inherited.NEVER),

  /**
   * The update brings back a sibling that a merge had made. Merges know no limit on the number of
   * siblings, so the row need only fit into a message.
   */
  RESTORES_SIBLING(Inherited.NEVER),

  /** The update may not share a request with other commands on its key. */
  UNBATCHED(Inherited.FROM_ANY);

  /** Which of its steps must have a trait for a {@linkplain Traits#ofSteps sequence} to have it. */
  enum Inherited {
    FROM_ANY,
    FROM_ALL,
    NEVER
  }

  final Inherited inherited;

  Trait(Inherited inherited) {
    this.inherited = inherited;
  }
}
