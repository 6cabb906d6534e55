package io.cartwheel.server.client;

import static java.util.Objects.requireNonNullElse;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceOptions;
import io.cartwheel.cluster.ring.Keyspaces;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Reads a cluster's keyspaces with CONFIG GET, which needs no right to change them. */
@NullMarked
public final class ReportedKeyspaces {
  /** Matches a keyspace's setting; the groups are its database and its prefix, if it has them. */
  public static final Pattern PATH =
      Pattern.compile("(?s)keyspaces\\.(?:db(\\d+)\\.)?(?:default|\"(.+)\")");

  private ReportedKeyspaces() {}

  public static Keyspaces read(NodeClient node) throws IOException {
    return of(node.items("CONFIG", "GET", "keyspaces.*"));
  }

  /**
   * @param items names and values of settings in turn
   */
  public static Keyspaces of(List<String> items) throws IOException {
    List<Keyspace> all = new ArrayList<>();
    try {
      for (int i = 0; i + 1 < items.size(); i += 2) {
        Matcher path = PATH.matcher(items.get(i));
        if (path.matches()) {
          all.add(parse(path, Replies.pairs(items.get(i + 1)).get(0)));
        }
      }
      return new Keyspaces(all);
    } catch (IllegalArgumentException e) {
      throw Replies.unexpected("Cartwheel's keyspaces");
    }
  }

  private static Keyspace parse(Matcher path, Map<String, String> pairs) {
    Map<String, String> options = new HashMap<>(pairs);
    options.keySet().retainAll(KeyspaceOptions.NAMES);
    return new Keyspace(
            path.group(1) == null ? Database.ALL : Integer.parseInt(path.group(1)),
            requireNonNullElse(path.group(2), ""),
            Integer.parseInt(pairs.getOrDefault("n", "")),
            Integer.parseInt(pairs.getOrDefault("r", "")),
            Integer.parseInt(pairs.getOrDefault("w", "")),
            Keyspace.Conflicts.valueOf(
                pairs.getOrDefault("conflicts", "").toUpperCase(Locale.ROOT)),
            Long.parseLong(pairs.getOrDefault("default-ttl", "").replace("ms", "")),
            "1".equals(pairs.get("durable-replicas"))
                ? Keyspace.Fsync.ONE
                : Keyspace.Fsync.valueOf(pairs.getOrDefault("fsync", "").toUpperCase(Locale.ROOT)))
        .with(KeyspaceOptions.DEFAULTS.with(options));
  }
}
