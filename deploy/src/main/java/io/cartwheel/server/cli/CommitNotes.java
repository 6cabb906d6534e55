package io.cartwheel.server.cli;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * Tells a user who commits an empty plan. The commit is sent all the same, because it also places
 * the partitions anew, as is needed after a change of racks.
 */
@NullMarked
final class CommitNotes {
  private CommitNotes() {}

  /** Empty if a change is planned, or if the node does not tell this user. */
  static Optional<String> beforeCommit(NodeClient member) throws IOException {
    List<Map<String, String>> plan;
    List<Map<String, String>> nodes;
    try {
      plan = Replies.pairs(member.text("RING", "PLAN"));
      nodes = Replies.pairs(member.text("RING", "NODES"));
    } catch (ErrorReplyException _) {
      return Optional.empty();
    }
    List<String> present = nodes.stream().map(node -> seat(node, "status")).toList();
    if (plan.stream()
        .anyMatch(line -> line.containsKey("then") && !present.contains(seat(line, "then")))) {
      return Optional.empty();
    }
    return Optional.of(
        plan.stream().anyMatch(line -> "0".equals(line.get("copies-to-move")))
            ? "nothing is planned, so nothing changes; ring join, leave, remove, replace and weight plan a change"
            : "no change of members is planned, but partitions move; see cartwheel ring status");
  }

  private static String seat(Map<String, String> line, String statusField) {
    return line.get("name") + " " + line.get(statusField) + " " + line.get("weight");
  }
}
