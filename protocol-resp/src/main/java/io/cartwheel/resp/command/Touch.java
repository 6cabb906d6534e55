package io.cartwheel.resp.command;

import org.jspecify.annotations.NullMarked;

/** Whether a command counts as a use of its keys for OBJECT IDLETIME. In ascending order. */
@NullMarked
public enum Touch {
  /** The command only inspects its keys, or leaves touching them to the commands that it runs. */
  NEVER,
  /** The command reads its keys, which counts unless the client has set NO-TOUCH. */
  BY_DEFAULT,
  /** The command is a write, or TOUCH. */
  ALWAYS
}
