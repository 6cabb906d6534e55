package io.cartwheel.server.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All settings except those of storage engines, which have names of their own. */
public final class SettingTable {
  /** The settings of a node, in the order in which they are explained. */
  public static final List<Setting> ALL =
      Stream.of(
              NodeSettingTable.ALL,
              ClusterSettingTable.ALL,
              ClientSettingTable.ALL,
              TlsSettingTable.ALL)
          .flatMap(List::stream)
          .toList();

  /**
   * The settings of one keyspace, below {@code keyspaces.<prefix>.}; the defaults are those of
   * {@code default}.
   */
  public static final List<Setting> KEYSPACE = KeyspaceSettingTable.ALL;

  private SettingTable() {}

  /** The names closest to an unknown one, for the error. */
  static List<String> similar(String unknown) {
    List<String> found = new ArrayList<>();
    String last = unknown.substring(unknown.lastIndexOf('.') + 1);
    for (Setting setting : ALL) {
      if (!last.isEmpty() && setting.name().contains(last)) {
        found.add("cartwheel." + setting.name());
      }
    }
    return found;
  }

  /** The settings that must be the same on all nodes, apart from those of keyspaces. */
  public static Set<String> clusterWideNames() {
    return ALL.stream().filter(Setting::clusterWide).map(Setting::name).collect(Collectors.toSet());
  }
}
