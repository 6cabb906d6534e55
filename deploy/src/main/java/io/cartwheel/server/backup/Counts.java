package io.cartwheel.server.backup;

/**
 * What a restore has done with the keys of a backup.
 *
 * @param kept those that the target had, in a merge
 * @param expired those whose time has passed since the backup
 * @param failed those that the target has refused to write, in whole or in part, or to delete
 */
public record Counts(long written, long kept, long expired, long failed) {
  static final Counts NONE = new Counts(0, 0, 0);

  /** The counts of a restore in which no key has failed. */
  public Counts(long written, long kept, long expired) {
    this(written, kept, expired, 0);
  }

  Counts plus(Counts other) {
    return new Counts(
        written + other.written, kept + other.kept, expired + other.expired, failed + other.failed);
  }

  /**
   * With one more key that has failed.
   *
   * @param wasWritten whether it has been counted as written
   */
  Counts plusFailed(boolean wasWritten) {
    return new Counts(written - (wasWritten ? 1 : 0), kept, expired, failed + 1);
  }

  /** With one more key, by the answer of RESTORER LOAD. */
  Counts plus(String outcome) {
    return switch (outcome) {
      case "KEPT" -> new Counts(written, kept + 1, expired, failed);
      case "EXPIRED" -> new Counts(written, kept, expired + 1, failed);
      default -> new Counts(written + 1, kept, expired, failed);
    };
  }
}
