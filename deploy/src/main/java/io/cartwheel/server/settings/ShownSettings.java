package io.cartwheel.server.settings;

import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.Keyspaces;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The settings as CONFIG GET shows them: with derived defaults filled in, and without secrets. */
final class ShownSettings {
  private ShownSettings() {}

  static Map<String, String> of(SettingValues settings, Keyspaces present, EngineChoice engines) {
    Map<String, String> shown = new TreeMap<>();
    for (Setting setting : SettingTable.ALL) {
      if (setting.kind() != Setting.Kind.SECRET) {
        String unit = setting.kind() == Setting.Kind.DURATION ? "ms" : "";
        shown.put(setting.name(), settings.valueText(setting.name()) + unit);
      }
    }
    shown.put("node.name", settings.nodeName());
    shown.put("resp.announce", settings.respAnnounce());
    shown.put("resp.cluster-port", Integer.toString(settings.clusterPort()));
    shown.put("resp.cluster-announce", settings.clusterAnnounce());
    shown.put("tls-announce", settings.tlsAnnounce().resp());
    shown.put("tls-cluster-port", Integer.toString(settings.tlsClusterPort()));
    shown.put("tls-cluster-announce", settings.tlsAnnounce().cluster());
    shown.put("http.port", Integer.toString(settings.httpPort()));
    shown.put("peer.announce", settings.peerAnnounce());
    shown.put("peer.port", Integer.toString(settings.peerPort()));
    for (Keyspace k : present.all()) {
      shown.put(
          k.path(),
          String.format(
                  Locale.ROOT,
                  "n=%d r=%d w=%d conflicts=%s default-ttl=%dms fsync=%s",
                  k.n(),
                  k.r(),
                  k.w(),
                  lower(k.conflicts()),
                  k.defaultTtlMillis(),
                  shown(k.fsync()))
              + k.options().suffix());
    }
    shown.putAll(engines.shown());
    return shown;
  }

  private static String shown(Keyspace.Fsync fsync) {
    return fsync == Keyspace.Fsync.ONE ? "always durable-replicas=1" : lower(fsync);
  }

  private static String lower(Enum<?> word) {
    return word.name().toLowerCase(Locale.ROOT);
  }
}
