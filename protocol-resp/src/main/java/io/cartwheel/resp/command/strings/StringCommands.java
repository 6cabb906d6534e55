package io.cartwheel.resp.command.strings;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.update.UpdateCode;
import java.util.ArrayList;
import java.util.List;

/** All commands on strings. */
public final class StringCommands {
  private StringCommands() {}

  public static List<CommandSpec> specs() {
    List<CommandSpec> all = new ArrayList<>();
    all.addAll(ReadCommands.specs());
    all.addAll(SetCommands.specs());
    all.add(MsetexCommand.spec());
    all.addAll(ChangeCommands.specs());
    all.add(IncrexCommand.spec());
    all.addAll(LcsCommand.specs());
    all.addAll(ComparingCommands.specs());
    return all;
  }

  /** The opcodes of the updates that they make. */
  public static List<UpdateCode> opcodes() {
    return List.of(
        SetUpdate.OPCODE,
        SetIfUpdate.OPCODE,
        DeleteIfUpdate.OPCODE,
        SetAllUpdate.OPCODE,
        SetEachUpdate.OPCODE,
        GetDeleteUpdate.OPCODE,
        GetExpireUpdate.OPCODE,
        AppendUpdate.OPCODE,
        SetRangeUpdate.OPCODE,
        IncrementUpdate.OPCODE,
        IncrementFloatUpdate.OPCODE,
        BoundedIncrementUpdate.OPCODE);
  }
}
