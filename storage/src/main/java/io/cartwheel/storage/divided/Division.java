package io.cartwheel.storage.divided;

import io.cartwheel.storage.StorageEngineProvider;
import io.cartwheel.storage.Table;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Which engine has which keys of one table. All other tables are in the first engine.
 *
 * @param table the one that is divided
 * @param engines two or more, of different names
 * @param engineOf a key's place among them
 * @param rule the same in words, in one line; a data directory is only opened again with the one
 *     that it was made with
 * @param legacyRule the rule as release 0.1.0 words it, which can be the same for different
 *     divisions; it is checked for a directory that has recorded no other
 */
public record Division(
    Table table,
    List<Source> engines,
    ToIntFunction<byte[]> engineOf,
    String rule,
    String legacyRule) {

  /** An engine, and the settings below {@code storage.<name>.}. */
  public record Source(StorageEngineProvider provider, Map<String, String> settings) {
    String name() {
      return provider.name();
    }
  }
}
