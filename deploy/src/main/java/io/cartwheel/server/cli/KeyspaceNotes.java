package io.cartwheel.server.cli;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ReportedKeyspaces;
import io.cartwheel.server.doctor.Finding;
import io.cartwheel.server.doctor.FlushCheck;
import io.cartwheel.server.doctor.PrefixCheck;
import io.cartwheel.server.doctor.SiblingCheck;
import io.cartwheel.server.migration.sink.Selection;
import java.io.IOException;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** Tells an operator about those effects of keyspaces that are easy to overlook. */
@NullMarked
final class KeyspaceNotes {
  private KeyspaceNotes() {}

  /**
   * @param words a subcommand of RING that the node has accepted
   */
  static void afterChange(NodeOptions node, List<String> words) {
    if (words.size() < 3
        || !String.join(" ", words.subList(0, 2)).equalsIgnoreCase("keyspace set")) {
      return;
    }
    String prefix = words.get(2).equals("default") ? "" : words.get(2);
    Map<String, String> named = new HashMap<>();
    for (int i = 3; i + 1 < words.size(); i += 2) {
      named.put(words.get(i).toLowerCase(Locale.ROOT), words.get(i + 1));
    }
    String database = named.get("db");
    try (NodeClient client = node.connect()) {
      if (!prefix.isEmpty()) {
        PrefixCheck.check(client, prefix, database).ifPresent(KeyspaceNotes::warn);
      }
      if (named.containsKey("flush")) {
        FlushCheck.of(client).findingsWithin(prefix, database).forEach(KeyspaceNotes::warn);
      }
      boolean canLower = named.containsKey("max-size") || named.containsKey("conflicts");
      boolean isEnclosed = !prefix.isEmpty() || database != null;
      if (canLower && isEnclosed && !named.containsKey("consistency")) {
        int index = database == null ? Database.ALL : Integer.parseInt(database);
        noteLowerLevel(ReportedKeyspaces.read(client), index, prefix);
      }
    } catch (IOException e) {
      System.err.println("warning: the prefix was not checked: " + e.getMessage());
    }
  }

  /** Imported keys belong to applications that were written for Redis, and know no siblings. */
  static void beforeImport(NodeOptions node, Selection keys) {
    try (NodeClient client = node.connect()) {
      SiblingCheck.of(client)
          .expectedFor(keys.match(), keys.databases())
          .forEach(KeyspaceNotes::warn);
    } catch (ConnectException ignored) {
      // The import reports that itself, and a dry run needs no cluster.
    } catch (IOException e) {
      System.err.println("warning: the keyspaces were not checked for siblings: " + e.getMessage());
    }
  }

  private static void noteLowerLevel(Keyspaces all, int database, String prefix) {
    Keyspace set = all.at(database, prefix);
    Consistency enclosing = all.without(database, prefix).at(database, prefix).consistency();
    if (set.needsEventual() && enclosing.isTransactional()) {
      System.err.printf(
          "note: this keyspace is eventual, not %s, because only eventual keys can %s%n",
          enclosing.word(), set.isCache() ? "be evicted" : "show siblings");
    }
  }

  private static void warn(Finding found) {
    System.err.println("warning: " + found.problem() + ". " + found.advice());
  }
}
