package io.cartwheel.server.backup;

/**
 * What a restore has done with the keys of a backup.
 *
 * @param kept those that the target had, in a merge
 * @param expired those whose time has passed since the backup
 */
public record Counts(long written, long kept, long expired) {
  static final Counts NONE = new Counts(0, 0, 0);

  Counts plus(Counts other) {
    return new Counts(written + other.written, kept + other.kept, expired + other.expired);
  }

  /** With one more key, by the answer of RESTORER LOAD. */
  Counts plus(String outcome) {
    return switch (outcome) {
      case "KEPT" -> new Counts(written, kept + 1, expired);
      case "EXPIRED" -> new Counts(written, kept, expired + 1);
      default -> new Counts(written + 1, kept, expired);
    };
  }
}
