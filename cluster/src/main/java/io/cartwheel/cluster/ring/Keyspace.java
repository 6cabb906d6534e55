package io.cartwheel.cluster.ring;

/**
 * How the keys with one prefix are kept; the same on all nodes, except for {@code fsync}.
 *
 * @param database in which it applies, or {@link Database#ALL}
 * @param prefix of the keys, empty for the default keyspace
 * @param n how many copies are kept
 * @param r how many replicas a read asks
 * @param w how many replicas have stored a write when it is acknowledged
 * @param conflicts what readers see of concurrent writes
 * @param defaultTtlMillis time to live of a value that is set without one, 0 for none
 * @param fsync when a write is on the disk
 */
public record Keyspace(
    int database,
    String prefix,
    int n,
    int r,
    int w,
    Conflicts conflicts,
    long defaultTtlMillis,
    Fsync fsync) {

  public Keyspace {
    if (n < 1 || r < 1 || r > n || w < 1 || w > n || defaultTtlMillis < 0) {
      throw new IllegalArgumentException(
          "keyspace '" + prefix + "': n " + n + ", r " + r + ", w " + w + ", " + defaultTtlMillis);
    }
  }

  /** One that applies in all databases. */
  public Keyspace(
      String prefix, int n, int r, int w, Conflicts conflicts, long defaultTtlMillis, Fsync fsync) {
    this(Database.ALL, prefix, n, r, w, conflicts, defaultTtlMillis, fsync);
  }

  /** For people: {@code default}, {@code cache:} or {@code db1.cache:}. */
  public String name() {
    return scope() + (prefix.isEmpty() ? "default" : prefix);
  }

  /** Its path in the settings: {@code keyspaces.db1."cache:"}. */
  public String path() {
    return "keyspaces." + scope() + (prefix.isEmpty() ? "default" : '"' + prefix + '"');
  }

  private String scope() {
    return database == Database.ALL ? "" : "db" + database + ".";
  }

  /** What readers see of concurrent writes. */
  public enum Conflicts {
    /** All of them, with a token to resolve them. */
    SIBLINGS,
    /** The one with the latest hybrid time. */
    NEWEST
  }

  /** When a write is on the disk, in Redis's words. */
  public enum Fsync {
    /** On every disk that counts, before it is acknowledged. */
    ALWAYS,
    /** On one disk before it is acknowledged, on the others within a second. */
    ONE,
    /** Within a second. */
    EVERYSEC,
    /** When the operating system pleases. */
    NO
  }

  /** Whether all that all nodes must agree on is the same, except for the prefix. */
  boolean isAlike(Keyspace that) {
    return n == that.n && r == that.r && w == that.w && conflicts == that.conflicts;
  }

  /** What these numbers come to in a partition that has only so many committed owners. */
  public QuorumPolicy quorums(int owners) {
    int copies = Math.min(n, owners);
    return new QuorumPolicy(copies, Math.min(r, copies), Math.min(w, copies));
  }
}
