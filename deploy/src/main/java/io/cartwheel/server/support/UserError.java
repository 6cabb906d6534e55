package io.cartwheel.server.support;

/** Something that the user can fix; shown as one line, without a stack trace. */
public final class UserError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Wrong usage or settings. */
  public static final int USAGE = 2;

  /** The environment lacks something. */
  public static final int ENVIRONMENT = 3;

  /** Anything else. */
  public static final int OTHER = 1;

  private final int exitCode;

  public UserError(int exitCode, String message) {
    super(message, null, false, false);
    this.exitCode = exitCode;
  }

  public static UserError usage(String message) {
    return new UserError(USAGE, message);
  }

  /**
   * The JVM decodes arguments and environment variables by the locale, and puts U+FFFD for bytes
   * that do not fit it.
   *
   * @throws UserError if that has happened to the text
   */
  public static void requireDecoded(String source, String text) {
    if (text.indexOf('\uFFFD') >= 0) {
      throw usage(
          source
              + " has bytes that cannot be decoded; allowed: UTF-8, with a UTF-8 locale such as"
              + " LC_ALL=C.UTF-8");
    }
  }

  public int exitCode() {
    return exitCode;
  }
}
