package io.cartwheel.server.migration.report;

/**
 * The copy of a large key has broken off, because the source's key or the target's temporary key
 * vanished midway. Reading the key again is likely to succeed.
 */
public final class TornCopyException extends SkippedKeyException {
  private static final long serialVersionUID = 1;

  public TornCopyException(String detail) {
    super(Problem.Reason.REFUSED, detail);
  }
}
