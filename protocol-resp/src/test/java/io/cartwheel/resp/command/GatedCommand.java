package io.cartwheel.resp.command;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.resp.protocol.Reply;

/** {@code GATED key} stands for a command that needs the next cluster version. */
public final class GatedCommand {
  private GatedCommand() {}

  public static CommandSpec spec() {
    return CommandSpec.command("gated", 2)
        .flags("write")
        .key("RW")
        .build(
            "",
            call -> {
              FeatureGate.require("GATED", DataFormat.OLDEST_SERVED + 1, call);
              return Handler.local(_ -> Reply.OK).plan(call);
            });
  }
}
