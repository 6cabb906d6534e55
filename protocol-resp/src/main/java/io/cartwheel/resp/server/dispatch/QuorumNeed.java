package io.cartwheel.resp.server.dispatch;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.resp.command.Args;
import java.util.Arrays;

/** How many nodes a command needs at least, as far as its words tell. */
final class QuorumNeed {
  /** Messages need no quorum, but those of a node that is cut off miss most clients. */
  private static final int ALL_NODES = Integer.MAX_VALUE;

  private QuorumNeed() {}

  /** 0 for the commands of operators, and for those that concern only the connection. */
  static int of(ParsedCommand call) {
    if (call.isExec()) {
      int most = 0;
      for (int i = 0; i < call.queued().size(); i++) {
        most = Math.max(most, of(call.queued().get(i)));
      }
      return most;
    } else if (call.keys().isEmpty()) {
      return switch (call.name()) {
        case "publish", "spublish", "subscribe", "psubscribe", "ssubscribe" -> ALL_NODES;
        case "client|tracking" ->
            call.argv().length > 2 && Args.is(call.argv()[2], "ON") ? ALL_NODES : 0;
        case "scan", "keys", "flushdb", "flushall" -> ofKey(call, call.keyNamed(new byte[0]));
        default -> call.isScript() ? 1 : 0;
      };
    } else if (call.name().startsWith("ring|")) {
      return 0;
    }
    int most = 0;
    for (int i = 0; i < call.keys().size(); i++) {
      most = Math.max(most, ofKey(call, call.keys().get(i)));
    }
    return most;
  }

  private static int ofKey(ParsedCommand call, Key key) {
    Keyspace keyspace = call.keyspaceOf(key);
    int usual = call.isWrite() ? keyspace.w() : keyspace.r();
    int asked =
        switch (call.name()) {
          case "get" -> option(call.argv(), 2, "R", usual);
          case "set" -> option(call.argv(), 3, "W", usual);
          default -> usual;
        };
    boolean isSloppy =
        !keyspace.consistency().isTransactional()
            || (asked < usual && keyspace.hasSloppyTokens() && hasToken(call));
    return isSloppy ? asked : Math.max(usual, asked);
  }

  private static boolean hasToken(ParsedCommand call) {
    return Arrays.stream(call.argv())
        .skip(call.isWrite() ? 3 : 2)
        .anyMatch(word -> Args.is(word, "CONTEXT"));
  }

  /**
   * 0 if the option's value is no digit: the command then runs, and reports a wrong value itself.
   */
  private static int option(byte[][] argv, int first, String name, int absent) {
    for (int i = first; i + 1 < argv.length; i++) {
      if (Args.is(argv[i], name)) {
        return argv[i + 1].length == 1 ? Math.max(0, Character.digit(argv[i + 1][0], 10)) : 0;
      }
    }
    return absent;
  }
}
