package io.cartwheel.server.console;

import io.cartwheel.resp.command.PeerProbe;
import io.cartwheel.resp.command.PeerProbe.Gathered;
import io.cartwheel.resp.command.Services;
import io.cartwheel.server.console.Reports.SlowCommand;
import java.util.List;

/**
 * The slow logs of all nodes as one, the latest first.
 *
 * @param thresholdMicros the {@code slowlog-log-slower-than} of the node that has collected them
 */
record SlowCommands(long thresholdMicros, List<SlowCommand> commands, List<String> silentNodes) {
  static SlowCommands collect(Services node, Reports reports) {
    return reports
        .collectedByMember(node.ring(), Reports.CLUSTER_SLOW_LOG, SlowCommands.class)
        .orElseGet(() -> of(node, Waiting.forResult(node.process().peers()::slowCommands)));
  }

  static SlowCommands of(Services node, Gathered<PeerProbe.SlowCommand> log) {
    return new SlowCommands(
        node.config().slowLogMicros(),
        log.items().stream().map(SlowCommand::of).toList(),
        log.silentNodes());
  }
}
