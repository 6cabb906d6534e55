package io.cartwheel.server.migration.replica;

import io.cartwheel.resp.command.importer.CacheUpdate;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.migration.live.CopiedKeys;
import io.cartwheel.server.migration.live.KeyName;
import io.cartwheel.server.migration.report.Status;
import io.cartwheel.server.migration.sink.BatchWriter;
import io.cartwheel.server.migration.sink.BatchWriter.Step;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells {@link CopiedKeys} what the source's commands write. For one thread.
 *
 * <p>A key with an import mark can still differ because of a client. If a client empties a list,
 * the source's next RPUSH creates a shorter one, and a SUNIONSTORE can read a client's set. So a
 * command that builds on earlier values makes its keys <em>tainted</em>. For the few sampled keys,
 * a probe in the same transaction avoids that by showing that the key still has its mark.
 */
final class ReplayedKeys {
  /** The type that a command writes, by which the final check samples its keys. */
  private static final Map<String, ValueKind> KINDS_BY_COMMAND =
      DataTypes.ALL.stream()
          .flatMap(type ->
              type.commands().stream()
                  .map(spec -> Map.entry(spec.name().toUpperCase(Locale.ROOT), type.rdbKind())))
          .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

  private final CopiedKeys copied;

  /** No client can write within a batch, so one probe for each key is enough. */
  private final Set<KeyName> probed = new HashSet<>();

  ReplayedKeys(CopiedKeys copied) {
    this.copied = copied;
  }

  /**
   * Returns the step that must precede the command, if any.
   *
   * @param before the stream's position before the command
   */
  @Nullable Step onWrite(LoggedCommand command, List<KeyName> keys, Supplier<Status.Line> before) {
    String name = command.name();
    ValueKind kind = KINDS_BY_COMMAND.getOrDefault(name, ValueKind.OTHER);
    boolean wasCopied = keys.stream().anyMatch(copied::mayContain);
    keys.forEach(key -> copied.onCopied(key, kind));
    if (!wasCopied
        || !CacheUpdate.buildsOnItsKeys(
            name.toLowerCase(Locale.ROOT), command.words().toArray(byte[][]::new))) {
      return null;
    }
    KeyName first = keys.get(0);
    if (keys.size() > 1 || !copied.isSampled(first, kind)) {
      keys.forEach(copied::taint);
      return null;
    }
    return !copied.mayBeTainted(first) && probed.add(first) ? probe(first, before) : null;
  }

  private Step probe(KeyName key, Supplier<Status.Line> position) {
    return new Step(
        key.database(),
        List.of("IMPORTER", "MARKED", key.bytes()),
        position,
        result -> {
          if (!result.equals(BatchWriter.APPLIED)) {
            copied.taint(key);
          }
        });
  }

  void onCommitted() {
    probed.clear();
  }
}
