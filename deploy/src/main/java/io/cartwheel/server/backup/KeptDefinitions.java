package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.command.backup.KeyPart;
import io.cartwheel.server.backup.RestoreOptions.Kind;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Decides what a restore leaves alone because its target is in use. A backup is older than the
 * target's revocations and raises of level, and would undo them. It writes nothing.
 */
@NullMarked
record KeptDefinitions(BackupSelection selection, RedisConnection target, Listener listener) {
  /**
   * The definitions that a new restore skips. It tells the listener of those that no option names.
   *
   * @param hasKeys whether the target has any of the selected keys
   * @throws IOException if siblings of the backup would be lost at the target's level
   */
  Set<Kind> toSkip(boolean hasKeys) throws IOException {
    RestoreOptions options = selection.options();
    Set<Kind> skipped = new HashSet<>(options.skipped());
    if (!options.selectsAll() || !options.part().isFirst() || !(hasKeys || isInUse())) {
      return skipped;
    }
    ClusterDefinitions all = selection.definitions();
    if (!options.asked().contains(Kind.USERS)
        && skipped.add(Kind.USERS)
        && !all.users().isEmpty()) {
      listener.note(
          "the target is in use, so its users stay as they are; --also users restores those of the backup");
    }
    if (!options.asked().contains(Kind.LEVELS)
        && !skipped.contains(Kind.KEYSPACES)
        && skipped.add(Kind.LEVELS)) {
      List<String> restored = all.toRestore(skipped, target).keyspaces();
      List<String> left =
          all.keyspaces().stream().filter(line -> !restored.contains(line)).toList();
      if (!left.isEmpty()) {
        requireNoLostSiblings(
            KeyspaceLine.overlaid(
                KeyspaceLine.keyspacesOf(target), restored, options.mode() == Mode.MERGE));
        listener.note(
            "the target is in use, and these keyspaces of the backup would lower its consistency or fsync: %s; they are left out unless you give --also levels"
                .formatted(
                    KeyspaceLine.parse(left).stream()
                        .map(KeyspaceLine::name)
                        .collect(Collectors.joining(", "))));
      }
    }
    return skipped;
  }

  private boolean isInUse() throws IOException {
    String info = Replies.text(Retries.call(target, "INFO", "ring"));
    RestoreOptions options = selection.options();
    return "1".equals(Replies.infoFields(info).get("users_changed"))
        || (!options.part().isWhole()
            && new TargetKeys(target, options.forPart(RingPart.WHOLE)).exist());
  }

  private void requireNoLostSiblings(Keyspaces planned) throws IOException {
    Function<Key, Keyspace> source = selection.originalKeyspaces();
    StoredPart lost =
        selection
            .ofAllParts()
            .first(stored -> {
              Keyspace from = source.apply(stored.toKey());
              Keyspace to = planned.of(stored.toKey());
              if (from.conflicts() == Keyspace.Conflicts.NEWEST
                  || to.conflicts() != Keyspace.Conflicts.NEWEST
                  || !to.consistency().isTransactional()) {
                return false;
              }
              KeyPart part = KeyPart.decode(stored.part());
              return part.isValue() && !part.isFirst();
            });
    if (lost != null) {
      throw new IOException(
          "nothing was restored, because %s has siblings, of which the target's level would keep only the newest; give its keyspace conflicts tokens, or pass --also levels to lower the level, or --skip levels to drop them"
              .formatted(StoredPart.nameOf(lost.toKey())));
    }
  }
}
