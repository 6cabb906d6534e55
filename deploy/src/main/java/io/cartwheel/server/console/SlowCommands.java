package io.cartwheel.server.console;

import io.cartwheel.resp.command.Services;
import io.cartwheel.server.console.Reports.SlowCommand;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * The slow logs of all nodes as one, the latest first.
 *
 * @param thresholdMicros this node's {@code slowlog-log-slower-than}
 */
record SlowCommands(long thresholdMicros, List<SlowCommand> commands, List<String> silentNodes) {
  private static final int MAX_COMMANDS = 200;

  static SlowCommands of(Services node, Reports reports) {
    SortedMap<String, SlowCommand[]> logs = reports.slowLogs();
    return new SlowCommands(
        node.config().slowLogMicros(),
        logs.values().stream()
            .flatMap(Stream::of)
            .sorted(Comparator.comparingLong(SlowCommand::timeMillis).reversed())
            .limit(MAX_COMMANDS)
            .toList(),
        node.ring().members().stream()
            .map(peer -> peer.member().name().value())
            .filter(name -> !logs.containsKey(name))
            .toList());
  }
}
