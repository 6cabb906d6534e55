package io.cartwheel.server.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Restores {@link ClusterDefinitions} with the commands that an operator would use. Each step may
 * be repeated. In a merge, what the target has under the same name stays.
 */
final class DefinitionLoader {
  private static final long POLL_MILLIS = 100;

  private final RedisConnection target;
  private final ClusterDefinitions definitions;
  private final boolean keepsExisting;
  private final Listener listener;

  DefinitionLoader(
      RedisConnection target,
      ClusterDefinitions definitions,
      boolean keepsExisting,
      Listener listener) {
    this.target = target;
    this.definitions = definitions;
    this.keepsExisting = keepsExisting;
    this.listener = listener;
  }

  void loadKeyspaces() throws IOException {
    Map<String, KeyspaceLine> existing = new HashMap<>();
    String lines = Replies.text(Retries.call(target, "RING", "KEYSPACE", "LIST"));
    KeyspaceLine.parse(lines.lines().toList()).forEach(line -> existing.put(line.name(), line));
    // Caches come last, so that none holds the keys of a keyspace within it for a moment.
    Comparator<KeyspaceLine> cachesLast =
        Comparator.comparing(line -> line.pairs().containsKey(KeyspaceOptions.MAX_SIZE));
    boolean hasChanged = false;
    for (KeyspaceLine wanted :
        KeyspaceLine.parse(definitions.keyspaces()).stream().sorted(cachesLast).toList()) {
      KeyspaceLine found = existing.get(wanted.name());
      if (found == null || !(keepsExisting || found.settings().equals(wanted.settings()))) {
        awaitKeyspaces(hasChanged);
        call(
            "keyspace " + wanted.name(),
            "keyspaces",
            wanted.overriding(existing.values()).setCommand());
        existing.put(wanted.name(), wanted);
        hasChanged = true;
      }
    }
    awaitKeyspaces(hasChanged);
  }

  /**
   * Waits for the change of keyspaces that is under way. Members that are down hold it up only
   * until the backup's quorums and levels apply, which is from the step "release" on.
   *
   * @param isOwnChange whether this restore has begun the change
   */
  private void awaitKeyspaces(boolean isOwnChange) throws IOException {
    String awaited = "";
    for (int polls = 1; true; polls++) {
      List<Map<String, String>> lines =
          Replies.pairs(Replies.text(Retries.call(target, "RING", "KEYSPACE", "STATUS")));
      Map<String, String> change = lines.get(lines.size() - 1);
      if ("done".equals(change.get("step"))) {
        return;
      }
      String nodes = change.getOrDefault("waiting-for", "");
      boolean needsAllMembers = isOwnChange && !"release".equals(change.get("step"));
      if (!needsAllMembers && areAllDown(nodes)) {
        listener.note(
            "going on without "
                + nodes
                + ", for which a change of keyspaces still waits; see RING KEYSPACE STATUS");
        return;
      }
      if (polls % 50 == 0 && !nodes.equals(awaited)) {
        listener.note("the change of keyspaces waits for " + nodes + "; see RING KEYSPACE STATUS");
        awaited = nodes;
      }
      Retries.sleep(POLL_MILLIS);
    }
  }

  private boolean areAllDown(String names) throws IOException {
    return Replies.pairs(Replies.text(Retries.call(target, "RING", "NODES"))).stream()
        .filter(node -> "no".equals(node.get("reachable")))
        .map(node -> node.get("name"))
        .toList()
        .containsAll(List.of(names.split(",", -1)));
  }

  void loadFunctions() throws IOException {
    for (byte[] code : definitions.libraries()) {
      try {
        Retries.call(
            target,
            keepsExisting
                ? new Object[] {"FUNCTION", "LOAD", code}
                : new Object[] {"FUNCTION", "LOAD", "REPLACE", code});
      } catch (ErrorReplyException e) {
        if (!keepsExisting || !e.text().contains("already exists")) {
          throw refused("a library", "functions", e);
        }
      }
    }
  }

  void loadScripts() throws IOException {
    for (byte[] source : definitions.scripts()) {
      call("a script", "scripts", List.of("SCRIPT", "LOAD", source));
    }
  }

  /**
   * @param own whether to restore only the user of this connection, or only the others. The former
   *     may take away the right to continue
   */
  void loadUsers(boolean own) throws IOException {
    String self = Objects.requireNonNullElse(target.url().user(), User.DEFAULT_NAME);
    String selfAsSent = new String(self.getBytes(StandardCharsets.UTF_8), ISO_8859_1);
    for (byte[] line : RestoredUsers.of(definitions, target).lines()) {
      // user NAME RULE...
      List<String> words = List.of(new String(line, ISO_8859_1).split(" ", -1));
      String name = words.get(1);
      if (name.equals(selfAsSent) == own && !staysAsItIs(name, words)) {
        List<Object> command =
            new ArrayList<>(List.of("ACL", "SETUSER", name.getBytes(ISO_8859_1), "reset"));
        words.stream().skip(2).forEach(rule -> command.add(rule.getBytes(ISO_8859_1)));
        call("user " + name, "users", command);
      }
    }
  }

  private boolean staysAsItIs(String name, List<String> rules) throws IOException {
    boolean opensCluster = name.equals(User.DEFAULT_NAME) && DefinitionChanges.isOpen(rules);
    if (!keepsExisting && !opensCluster) {
      return false;
    }
    Reply user = Retries.call(target, "ACL", "GETUSER", name.getBytes(ISO_8859_1));
    if (Replies.isNull(user) || keepsExisting) {
      return !Replies.isNull(user);
    }
    List<String> flags = new ArrayList<>();
    for (Reply flag : Replies.items(Replies.field(Replies.fields(user), "flags"))) {
      flags.add(Replies.text(flag));
    }
    if (DefinitionChanges.isOpen(flags)) {
      return false;
    }
    listener.note("the default user stays as it is, because that of the backup needs no password");
    return true;
  }

  private void call(String what, String kind, List<?> command) throws IOException {
    try {
      Retries.call(target, command.toArray());
    } catch (ErrorReplyException e) {
      throw refused(what, kind, e);
    }
  }

  private static IOException refused(String what, String kind, ErrorReplyException e) {
    return new IOException(
        "cannot restore %s: %s; --skip %s leaves them out".formatted(what, e.text(), kind), e);
  }
}
