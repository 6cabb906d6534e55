package io.cartwheel.resp.command.update;

/**
 * A constant that travels between nodes as a number. The number is never given another meaning, for
 * the same reason as an {@link UpdateCode}'s.
 */
public interface Coded {
  /** 0 to 255. */
  int code();

  /**
   * The constant with this code.
   *
   * @throws IllegalArgumentException if there is none
   */
  static <C extends Coded> C of(C[] constants, int code) {
    for (C constant : constants) {
      if (constant.code() == code) {
        return constant;
      }
    }
    throw new IllegalArgumentException("no constant " + code);
  }
}
