package io.cartwheel.cluster.coordinate.transaction.execute.run;

/** A command would change a key whose writes another site takes. */
final class ReadOnlyException extends RuntimeException {
  private static final long serialVersionUID = 1;
  final String reason;

  ReadOnlyException(String reason) {
    super(reason, null, false, false);
    this.reason = reason;
  }
}
