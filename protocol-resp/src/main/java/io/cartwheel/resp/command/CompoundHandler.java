package io.cartwheel.resp.command;

import java.util.List;

/** The handler of a command whose words hold other commands, each of which needs its own rights. */
public interface CompoundHandler extends Handler {
  /** None if the words are wrong. */
  List<Inner> innerCommands(byte[][] argv);

  record Inner(CommandSpec spec, byte[][] argv) {}
}
