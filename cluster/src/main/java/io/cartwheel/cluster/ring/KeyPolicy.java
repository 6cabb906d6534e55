package io.cartwheel.cluster.ring;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key's effective policy at one node, explained for an operator.
 *
 * @param settings that the key's requests follow
 * @param source the keyspace that the key belongs to
 * @param home the site at which the key is written; null if it has no home
 * @param pending the names of the settings that a change under way has yet to bring
 */
public record KeyPolicy(
    Keyspace settings, Keyspace source, @Nullable String home, List<String> pending) {
  public static KeyPolicy of(EntryId key, Keyspaces inEffect, @Nullable String home) {
    Keyspace settings = inEffect.of(key);
    Keyspace source = inEffect.declared().of(key);
    // What a node takes from its own file differs from the source without waiting for anything.
    Keyspace awaited = settings.isLinearizable() ? source : source.withLocalSettingsOf(settings);
    return new KeyPolicy(settings, source, home, settings.differencesFrom(awaited));
  }
}
