package io.cartwheel.server.cli;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.settings.LiveSettings;
import io.cartwheel.server.support.Address;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * Warns when a node is planned to join without the live settings of the members. Each member saves
 * them in its own file, so they would be lost with the last of the present members.
 */
@NullMarked
final class NewcomerNotes {
  /** These follow from the machine's heap and limits. */
  private static final List<String> NOT_COMPARED = List.of("clients.max-memory", "maxclients");

  private NewcomerNotes() {}

  /**
   * @param words a subcommand of RING that the member has accepted
   */
  static void afterChange(NodeOptions node, NodeClient member, List<String> words) {
    if (!words.get(0).matches("(?i)join|replace")) {
      return;
    }
    try {
      for (Map<String, String> line : Replies.pairs(member.text("RING", "NODES"))) {
        Address address = Address.parse(line.getOrDefault("resp", ""));
        if (address != null && "waiting".equals(line.get("status"))) {
          try (NodeClient newcomer = node.connect(address)) {
            compare(String.valueOf(line.get("name")), liveSettings(newcomer), liveSettings(member));
          }
        }
      }
    } catch (IOException e) {
      System.err.println("note: the new node's settings were not compared: " + e.getMessage());
    }
  }

  private static void compare(String name, Map<String, String> own, Map<String, String> wanted) {
    wanted.keySet().retainAll(own.keySet());
    wanted.entrySet().removeAll(own.entrySet());
    if (!wanted.isEmpty()) {
      System.err.printf(
          "warning: %s has other live settings than the member that was asked. Unless that is intended, run:%n  cartwheel config set %s%n",
          name, ConfigWords.typed(wanted));
    }
  }

  private static Map<String, String> liveSettings(NodeClient client) throws IOException {
    List<String> command = new ArrayList<>(List.of("CONFIG", "GET"));
    command.addAll(LiveSettings.ALL);
    command.removeAll(NOT_COMPARED);
    List<String> items = client.items(command.toArray(String[]::new));
    Map<String, String> values = new TreeMap<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      values.put(items.get(i), items.get(i + 1));
    }
    return values;
  }
}
