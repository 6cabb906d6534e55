package io.cartwheel.cluster.site;

/** An operator's command changes nothing; the message says why. */
final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Whether news that is on its way from another site could end the refusal. */
  final boolean mayPass;

  RefusedException(String message, boolean mayPass) {
    super(message);
    this.mayPass = mayPass;
  }

  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new RefusedException(otherwise, false);
    }
  }
}
