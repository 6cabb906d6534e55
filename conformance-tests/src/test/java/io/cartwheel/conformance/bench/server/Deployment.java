package io.cartwheel.conformance.bench.server;

import java.util.Map;
import java.util.TreeMap;

/**
 * What can be started and measured.
 *
 * @param nodes of a cluster; 0 for a redis-server
 * @param fsync {@code always}, {@code everysec} or {@code no}; of what writes no log {@link
 *     #NO_LOG}
 * @param engine that stores the bytes of Cartwheel; empty for the usual one
 * @param settings of Cartwheel that are not as usual, by their names
 * @param replicas asynchronous ones, of Redis or Kvrocks
 */
public record Deployment(
    int nodes, String fsync, String engine, Map<String, String> settings, int replicas) {
  /** A redis-server that keeps nothing on the disk. */
  public static final Deployment REDIS = new Deployment(0, Deployment.NO_LOG);

  /** Three nodes of Infinispan that each have every key, and nothing on the disk. */
  public static final Deployment INFINISPAN = new Deployment(3, Deployment.NO_LOG);

  /** Kvrocks as it comes: every write goes to RocksDB's log, which is not synced. */
  public static final Deployment KVROCKS = new Deployment(1, "no", "Kvrocks");

  /** Kvrocks that syncs RocksDB's log before it acknowledges a write. */
  public static final Deployment KVROCKS_SYNCED = new Deployment(1, "always", KVROCKS.engine);

  /** Three members of etcd as it comes: a put is synced by a majority. */
  public static final Deployment ETCD = new Deployment(3, "always", "etcd");

  private static final int DEFAULT_COPIES = 3;

  static final String NO_LOG = "no log";

  /** With the usual engine. */
  public Deployment(int nodes, String fsync) {
    this(nodes, fsync, "");
  }

  /** With the usual settings. */
  public Deployment(int nodes, String fsync, String engine) {
    this(nodes, fsync, engine, Map.of(), 0);
  }

  /** A redis-server with an append-only file. */
  public static Deployment redisWithLog(String fsync) {
    return new Deployment(0, fsync);
  }

  /** The same with one more setting, such as {@code node.loops}. */
  public Deployment with(String setting, String value) {
    Map<String, String> more = new TreeMap<>(settings);
    more.put(setting, value);
    return new Deployment(nodes, fsync, engine, more, replicas);
  }

  /** Kvrocks that syncs its log if Cartwheel does so for each write under this {@code fsync}. */
  public static Deployment kvrocksLike(String fsync) {
    return fsync.equals(KVROCKS_SYNCED.fsync) ? KVROCKS_SYNCED : KVROCKS;
  }

  /** The same Redis or Kvrocks with as many copies as a cluster keeps. */
  public Deployment replicated() {
    return new Deployment(nodes, fsync, engine, settings, DEFAULT_COPIES - 1);
  }

  boolean isKvrocks() {
    return engine.equals(KVROCKS.engine);
  }

  public boolean isRedis() {
    return nodes == 0;
  }

  public boolean isCartwheel() {
    return !isRedis() && !isKvrocks() && !equals(ETCD) && !equals(INFINISPAN);
  }

  /** Of each key. */
  public int copies() {
    return Math.max(1, Math.min(nodes, DEFAULT_COPIES)) + replicas;
  }

  public String name() {
    if (replicas > 0) {
      return new Deployment(nodes, fsync, engine).name() + ", " + replicas + " async replicas";
    }
    if (equals(ETCD)) {
      return "etcd, " + nodes + " nodes";
    }
    if (isRedis()) {
      return fsync.equals(NO_LOG) ? "redis-server, no persistence" : "redis-server, AOF " + fsync;
    }
    if (isKvrocks()) {
      return fsync.equals(KVROCKS.fsync) ? "Kvrocks, log not synced" : "Kvrocks, log synced";
    }
    if (equals(INFINISPAN)) {
      return "Infinispan, " + nodes + " nodes, no persistence";
    }
    StringBuilder name = new StringBuilder(engine.isEmpty() ? "" : engine + ", ");
    name.append(nodes == 1 ? "1 node" : nodes + " nodes").append(", fsync ").append(fsync);
    settings.forEach(
        (setting, value) -> name.append(", " + setting.replaceAll(".*\\.", "") + " " + value));
    return name.toString();
  }
}
