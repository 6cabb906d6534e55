package io.cartwheel.resp.command;

import io.cartwheel.resp.command.update.ScriptReport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Decides the {@link Touch} of commands and scripts. */
@NullMarked
public final class TouchRules {
  private TouchRules() {}

  public static Touch of(CommandSpec spec) {
    if (!spec.hasKeys()
        || (spec.order() != CommandSpec.Order.KEYS && spec.order() != CommandSpec.Order.WAITING)) {
      return Touch.NEVER;
    }
    return spec.isWrite() ? Touch.ALWAYS : ofRead(spec.name());
  }

  private static Touch ofRead(String name) {
    return switch (name) {
      case "touch" -> Touch.ALWAYS;
      case "exists",
          "type",
          "ttl",
          "pttl",
          "expiretime",
          "pexpiretime",
          "memory|usage",
          "object|encoding",
          "object|freq",
          "object|idletime",
          "object|refcount" ->
          Touch.NEVER;
      default -> Touch.BY_DEFAULT;
    };
  }

  /**
   * What a script that has ended has done to its KEYS. It may have run at another node, whose
   * report names the commands but not their keys.
   *
   * @param report null if the script has failed without one
   */
  public static Touch ofScript(@Nullable ScriptReport report, CommandTable table) {
    if (report == null) {
      return Touch.BY_DEFAULT;
    }
    Touch strongest = Touch.NEVER;
    for (int i = 0; i < report.commands().size(); i++) {
      String name = report.commands().get(i).name();
      if (name.equals("object|idletime")) {
        // Such a script runs at its client's node, where each command has touched its own keys.
        return Touch.NEVER;
      }
      CommandSpec spec = table.named(name);
      Touch touch = spec == null ? Touch.BY_DEFAULT : of(spec);
      strongest = touch.compareTo(strongest) > 0 ? touch : strongest;
    }
    return strongest;
  }
}
