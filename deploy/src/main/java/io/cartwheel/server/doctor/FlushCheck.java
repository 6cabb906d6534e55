package io.cartwheel.server.doctor;

import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ReportedKeyspaces;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import org.jspecify.annotations.Nullable;

/** Finds keyspaces that flushes delete although they lie within one that has FLUSH keep. */
public final class FlushCheck {
  /**
   * @param prefix empty for the default keyspace
   * @param database null for all
   */
  private record Scope(String prefix, @Nullable Integer database) {
    @Override
    public String toString() {
      return "'"
          + (prefix.isEmpty() ? "default" : prefix.replaceAll("\\p{C}", "?"))
          + "'"
          + (database == null ? "" : " DB " + database);
    }
  }

  private final List<Scope> kept = new ArrayList<>();
  private final List<Scope> flushed = new ArrayList<>();

  /**
   * @param settings names and values in turn, as CONFIG GET answers
   */
  FlushCheck(List<String> settings) {
    for (int i = 0; i + 1 < settings.size(); i += 2) {
      Matcher path = ReportedKeyspaces.PATH.matcher(settings.get(i));
      if (path.matches()) {
        Scope scope = scope(Objects.requireNonNullElse(path.group(2), ""), path.group(1));
        (settings.get(i + 1).contains(" flush=keep") ? kept : flushed).add(scope);
      }
    }
  }

  public static FlushCheck of(NodeClient node) throws IOException {
    return new FlushCheck(node.items("CONFIG", "GET", "keyspaces.*"));
  }

  private static Scope scope(String prefix, @Nullable String database) {
    return new Scope(prefix, database == null ? null : Integer.valueOf(database));
  }

  /** A finding for each kept keyspace that has unprotected ones within it. */
  List<Finding> findings() {
    return findings(outer -> true);
  }

  /**
   * The finding for one keyspace, if any.
   *
   * @param prefix empty for the default keyspace
   * @param database null for all
   */
  public List<Finding> findingsWithin(String prefix, @Nullable String database) {
    return findings(scope(prefix, database)::equals);
  }

  private List<Finding> findings(Predicate<Scope> isWanted) {
    List<Finding> findings = new ArrayList<>();
    for (Scope outer : kept.stream().filter(isWanted).toList()) {
      List<String> names =
          flushed.stream().filter(inner -> takesKeysOf(inner, outer)).map(Scope::toString).toList();
      if (!names.isEmpty()) {
        findings.add(
            Finding.warning(
                "keyspace %s has FLUSH keep, but flushes delete these keyspaces within it: %s"
                    .formatted(outer, String.join(", ", names)),
                "Set FLUSH keep for each of them, unless this is intended."));
      }
    }
    return findings;
  }

  /** The longer prefix wins; of two equal ones, that of a single database. */
  private boolean takesKeysOf(Scope inner, Scope outer) {
    if (!inner.prefix.startsWith(outer.prefix)) {
      return false;
    } else if (outer.database == null || outer.database.equals(inner.database)) {
      return true;
    }
    Scope override = new Scope(inner.prefix, outer.database);
    return inner.database == null && !kept.contains(override) && !flushed.contains(override);
  }
}
