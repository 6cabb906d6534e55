package io.cartwheel.server.backup;

import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The finished backups of a repository, by the cluster that each is of. */
public final class Catalog {
  /**
   * @param id empty for the backups of release 1.0.0, which recorded only the name
   */
  private record Cluster(String name, String id) {
    @Override
    public String toString() {
      return name + (id.isEmpty() ? " (no id)" : " (id " + id + ")");
    }
  }

  private final Repository repository;
  private final Map<Cluster, SortedSet<String>> clusters = new LinkedHashMap<>();

  /** The backups whose manifests are damaged, and which could be of several clusters. */
  private final SortedSet<String> unassigned = new TreeSet<>();

  private final SortedMap<String, Instant> times = new TreeMap<>();

  private final Map<String, KeyDrop> drops = new TreeMap<>();
  private final Map<String, Long> keys = new TreeMap<>();

  private Catalog(Repository repository) {
    this.repository = repository;
  }

  public static Catalog read(Repository repository, Listener listener) throws IOException {
    Catalog catalog = new Catalog(repository);
    for (String id : repository.ids()) {
      try {
        Manifest manifest = repository.manifest(id);
        Cluster cluster = new Cluster(manifest.facts().clusterName(), manifest.clusterId());
        catalog.clusters.computeIfAbsent(cluster, first -> new TreeSet<>()).add(id);
        catalog.times.put(id, manifest.facts().time());
        catalog.keys.put(id, manifest.facts().allKeys());
        if (manifest.drop() != null) {
          catalog.drops.put(id, manifest.drop());
        }
      } catch (IOException e) {
        listener.note("warning: " + Damage.describe(e));
        catalog.unassigned.add(id);
        catalog.times.put(id, Repository.timeOf(id));
      }
    }
    List.copyOf(catalog.clusters.keySet()).forEach(catalog::joinIfUpgraded);
    if (catalog.clusters.size() == 1) {
      catalog.clusters.values().forEach(only -> only.addAll(catalog.unassigned));
      catalog.unassigned.clear();
    }
    return catalog;
  }

  /**
   * Backups without an id belong to the only cluster of their name, if they end where it begins.
   */
  private void joinIfUpgraded(Cluster old) {
    List<Cluster> namesakes = matching(other -> other.name.equals(old.name) && !other.equals(old));
    if (old.id.isEmpty() && namesakes.size() == 1) {
      SortedSet<String> later = backupsOf(namesakes.get(0));
      if (backupsOf(old).last().compareTo(later.first()) < 0) {
        later.addAll(backupsOf(old));
        clusters.remove(old);
      }
    }
  }

  /**
   * The IDs of each cluster's backups, oldest first.
   *
   * @param cluster a name or an id; null for all
   */
  List<List<String>> histories(@Nullable String cluster) throws IOException {
    Collection<Cluster> chosen = cluster == null ? clusters.keySet() : List.of(named(cluster));
    return chosen.stream().map(one -> List.copyOf(backupsOf(one))).toList();
  }

  /** Null if the backup is good. */
  @Nullable KeyDrop dropOf(String id) {
    return drops.get(id);
  }

  /** Refuses a backup that the user has not named, if it may be one of a mistake. */
  public void requireGood(String id) throws IOException {
    KeyDrop drop = dropOf(id);
    if (drop != null) {
      throw new IOException(
          "nothing was restored, because "
              + drop.describe(id, keys.getOrDefault(id, 0L))
              + "; name the backup that you want, or pass --accept-drop to take the smaller one");
    }
  }

  /**
   * The ID of the backup to restore if the user names none.
   *
   * @param cluster a name or an id; null for the only cluster, or else the target itself
   */
  public String latest(@Nullable String cluster, ServerUrl target, Listener listener)
      throws IOException {
    return candidates(cluster, target, listener).lastKey();
  }

  /** The backups among which {@link #latest} chooses, each with its time; at least one. */
  public SortedMap<String, Instant> candidates(
      @Nullable String cluster, ServerUrl target, Listener listener) throws IOException {
    SortedMap<String, Instant> found = new TreeMap<>(times);
    if (found.isEmpty()) {
      throw new IOException(repository + " has no finished backup");
    } else if (cluster == null && clusters.size() <= 1) {
      return found;
    }
    // A damaged backup may be this cluster's latest, and must not be passed over silently.
    SortedSet<String> candidates = new TreeSet<>(unassigned);
    candidates.addAll(backupsOf(cluster != null ? named(cluster) : clusterOf(target, listener)));
    found.keySet().retainAll(candidates);
    return found;
  }

  private Cluster clusterOf(ServerUrl target, Listener listener) throws IOException {
    try (RedisConnection node = RedisConnection.open(target)) {
      String id = RingInfo.of(node).clusterId();
      List<Cluster> own = matching(cluster -> cluster.id.equals(id));
      if (own.size() != 1) {
        throw new IOException(this + "; choose with --cluster, or name a backup");
      }
      SortedSet<String> withoutId = clusters.get(new Cluster(own.get(0).name, ""));
      if (withoutId != null && withoutId.last().compareTo(backupsOf(own.get(0)).last()) > 0) {
        throw new IOException(
            "backup %s, made by release 1.0.0, may be the target's latest; name a backup"
                .formatted(withoutId.last()));
      }
      listener.note(this + "; taking the latest of the target itself, " + own.get(0));
      return own.get(0);
    }
  }

  private Cluster named(String nameOrId) throws IOException {
    List<Cluster> found =
        matching(
            one -> !nameOrId.isEmpty() && (one.name.equals(nameOrId) || one.id.equals(nameOrId)));
    if (found.size() != 1) {
      throw new IOException(
          "--cluster %s matches %d clusters; %s".formatted(nameOrId, found.size(), this));
    }
    return found.get(0);
  }

  private List<Cluster> matching(Predicate<Cluster> condition) {
    return clusters.keySet().stream().filter(condition).toList();
  }

  private SortedSet<String> backupsOf(Cluster cluster) {
    return Objects.requireNonNull(clusters.get(cluster));
  }

  @Override
  public String toString() {
    return repository + " has backups of " + clusters.keySet();
  }
}
