package io.cartwheel.resp.lua;

/**
 * Ends a script, whatever it does about errors. It is an {@link Error}, so that the commands that a
 * script calls do not catch it.
 */
public final class Halt extends Error {
  private static final long serialVersionUID = 1;

  /**
   * @param reply the error for the client, with its code
   */
  public Halt(String reply) {
    super(reply, null, false, false);
  }

  /**
   * @param cause to be thrown on by whoever runs the script
   */
  public Halt(RuntimeException cause) {
    super(null, cause, false, false);
  }

  /** The script has gone beyond a bound. */
  public static Halt beyond(String bound) {
    return new Halt("ERR script exceeds " + bound + "; nothing was written");
  }

  /**
   * The interpreter or a library has failed. They hold nothing but this run, so the node goes on.
   */
  public static Halt ofFault(RuntimeException fault) {
    return new Halt(
        "ERR internal error of the interpreter ("
            + fault.getClass().getSimpleName()
            + "); nothing was written");
  }
}
