package io.cartwheel.resp.command;

import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;

/** Understands one command: turns its words into a plan. */
@FunctionalInterface
public interface Handler {
  /**
   * What the call wants done. Called on the session's loop with an arity that fits; must not block,
   * and leaves everything as it is.
   *
   * @throws ReplyException if the words are wrong
   */
  Plan plan(Call call) throws ReplyException;

  /** Of a command that can block: false if with these words it never does. */
  default boolean mayWait(byte[][] argv) {
    return true;
  }

  /**
   * Of a command with movable keys: whether with these words it may concern the connection's other
   * commands whatever their keys, so that it runs alone.
   */
  default boolean reachesBeyondKeys(byte[][] argv) {
    return false;
  }

  /** The handler of a command that this node answers alone, at once. */
  static Handler local(LocalCommand command) {
    return call -> new Plan.Local(() -> command.answer(call));
  }

  /** Does what a call wants, and answers it. */
  @FunctionalInterface
  interface LocalCommand {
    /**
     * @throws ReplyException if the words are wrong
     */
    Reply answer(Call call) throws ReplyException;
  }

  /** About how many times its own size a call moves through the cluster, for admission control. */
  default int amplification(byte[][] argv) {
    return 1;
  }
}
