package io.cartwheel.cluster.collection;

/**
 * A {@link Draft} that stays open for the following commands of a batch, so that the key's head is
 * decoded and written once. Each command brings its own {@link ExecutionContext}, and begins at a
 * savepoint. For one thread at a time.
 */
public final class SharedDraft {
  /** About what a draft and its parts take without any element. */
  private static final int OVERHEAD_BYTES = 1_024;

  private static final Runnable NO_SAVEPOINT = () -> {};

  private final Draft draft;
  private long latestMillis;
  private long nextExpiryMillis;
  private Runnable toSavepoint = NO_SAVEPOINT;
  private int savedRevision;
  private boolean isChanged;

  /**
   * @param draft a new one, which {@link #canShare}
   * @param nextExpiryMillis as {@link RemoteKey#nextExpiryAfter} the draft's instant
   */
  public SharedDraft(Draft draft, long nextExpiryMillis) {
    this.draft = draft;
    this.latestMillis = draft.execution().nowMillis();
    this.nextExpiryMillis = nextExpiryMillis;
  }

  /** Whether a new draft can serve more than one command. */
  public static boolean canShare(Draft draft) {
    return draft.isResumable();
  }

  public Draft draft() {
    return draft;
  }

  /** Neither the key nor a field expires before this time. */
  public long nextExpiryMillis() {
    return nextExpiryMillis;
  }

  /** A draft judges expiry when it is made, so it is valid only until something expires. */
  public boolean isValidAt(long instantMillis) {
    return latestMillis <= instantMillis && instantMillis < nextExpiryMillis;
  }

  /** Whether a command that has ended has changed the key. */
  public boolean isChanged() {
    return isChanged;
  }

  /** Begins a command, and sets its savepoint. */
  public Draft begin(ExecutionContext command) {
    latestMillis = command.nowMillis();
    savedRevision = draft.revision();
    toSavepoint = draft.resume(command);
    return draft;
  }

  /** Whether the present command has changed the draft. */
  public boolean isChangedByCommand() {
    return draft.revision() != savedRevision;
  }

  /** If not, the present command must finish the draft, which may miss rows. */
  public boolean canStayOpen() {
    return draft.isResumable() && draft.hasChanges() == (isChanged || isChangedByCommand());
  }

  /** Ends the command, if the draft {@link #canStayOpen}. */
  public void end() {
    if (isChangedByCommand()) {
      isChanged = true;
      draft.suspend();
      nextExpiryMillis = Math.min(nextExpiryMillis, draft.execution().firstNewExpiryMillis());
      toSavepoint = NO_SAVEPOINT;
    } else {
      // A reader must not become the key's writer.
      rollBack();
    }
  }

  /** Undoes a command that has thrown. The draft must be finished next. */
  public void rollBack() {
    toSavepoint.run();
    toSavepoint = NO_SAVEPOINT;
  }

  /** About what it takes on the heap, with its share of the commit record. */
  public long sizeBytes() {
    return OVERHEAD_BYTES + draft.sizeBytes();
  }
}
