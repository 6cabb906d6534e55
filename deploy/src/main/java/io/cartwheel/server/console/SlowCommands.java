package io.cartwheel.server.console;

import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.PeerProbe.Gathered;
import io.cartwheel.resp.command.Services;
import io.cartwheel.server.console.Reports.SlowCommand;
import java.util.List;

/**
 * The slow logs of all nodes as one, the latest first.
 *
 * @param thresholdMicros this node's {@code slowlog-log-slower-than}
 */
record SlowCommands(long thresholdMicros, List<SlowCommand> commands, List<String> silentNodes) {
  static SlowCommands of(Services node) {
    Gathered<PeerProbe.SlowCommand> log = Waiting.forResult(node.process().peers()::slowCommands);
    return new SlowCommands(
        node.config().slowLogMicros(),
        log.items().stream().map(SlowCommand::of).toList(),
        log.silentNodes());
  }
}
