package io.cartwheel.cluster.ring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the keys with one prefix are kept.
 *
 * @param database in which it applies, or {@link Database#ALL}
 * @param prefix of the keys, empty for the default keyspace
 * @param n how many copies are kept
 * @param r how many replicas a read asks
 * @param w how many replicas have stored a write when it is acknowledged
 * @param conflicts what readers see of concurrent writes
 * @param defaultTtlMillis time to live of a value that is set without one, 0 for none
 * @param fsync when a write is on the disk
 * @param options the settings that travel as names and texts
 * @param joint the two keyspaces that its quorums satisfy during a change; else null
 * @param hasStrictQuorums whether it is in effect, and its cluster counts only owners for
 *     transactional keys
 */
public record Keyspace(
    int database,
    String prefix,
    int n,
    int r,
    int w,
    Conflicts conflicts,
    long defaultTtlMillis,
    Fsync fsync,
    KeyspaceOptions options,
    @Nullable Joint joint,
    boolean hasStrictQuorums) {

  /** The most copies that a keyspace may keep. */
  public static final int MAX_N = 32;

  /** The settings of the same keys before and after a change. */
  public record Joint(Keyspace from, Keyspace to) {}

  public Keyspace {
    if (n < 1 || r < 1 || r > n || w < 1 || w > n || defaultTtlMillis < 0) {
      throw new IllegalArgumentException(
          "keyspace '" + prefix + "': n " + n + ", r " + r + ", w " + w + ", " + defaultTtlMillis);
    }
  }

  /** One as it is declared; {@link KeyspaceChange#inEffect} decides on strict quorums. */
  public Keyspace(
      int database,
      String prefix,
      int n,
      int r,
      int w,
      Conflicts conflicts,
      long defaultTtlMillis,
      Fsync fsync,
      KeyspaceOptions options,
      @Nullable Joint joint) {
    this(database, prefix, n, r, w, conflicts, defaultTtlMillis, fsync, options, joint, false);
  }

  /** One that is not changing, with the default options. */
  public Keyspace(
      int database,
      String prefix,
      int n,
      int r,
      int w,
      Conflicts conflicts,
      long defaultTtlMillis,
      Fsync fsync) {
    this(
        database,
        prefix,
        n,
        r,
        w,
        conflicts,
        defaultTtlMillis,
        fsync,
        KeyspaceOptions.DEFAULTS,
        null);
  }

  /** One that applies in all databases. */
  public Keyspace(
      String prefix, int n, int r, int w, Conflicts conflicts, long defaultTtlMillis, Fsync fsync) {
    this(Database.ALL, prefix, n, r, w, conflicts, defaultTtlMillis, fsync);
  }

  /** This keyspace with other options. */
  public Keyspace with(KeyspaceOptions other) {
    return new Keyspace(
        database, prefix, n, r, w, conflicts, defaultTtlMillis, fsync, other, joint);
  }

  /** Whether it has a size limit, and evicts keys to stay within it. */
  public boolean isCache() {
    return options.maxSizeBytes() > 0;
  }

  /**
   * Whether it evicts keys or shows the siblings of plain writes, which no higher consistency level
   * allows.
   */
  public boolean needsEventual() {
    return isCache() || conflicts == Conflicts.SIBLINGS;
  }

  /** Whether a plain read shows only the latest of a row's concurrent values. */
  public boolean showsNewest(boolean hasTokenWrite) {
    return conflicts == Conflicts.NEWEST || (conflicts == Conflicts.TOKENS && !hasTokenWrite);
  }

  /** Whether commands with a token take the path of eventual keys, although these keys are not. */
  public boolean hasSloppyTokens() {
    return conflicts == Conflicts.TOKENS && consistency().isTransactional();
  }

  /** The settings by which such a command runs. */
  public Keyspace forTokens() {
    Joint sides = joint == null ? null : new Joint(joint.from.forTokens(), joint.to.forTokens());
    return new Keyspace(
        database,
        prefix,
        n,
        r,
        w,
        conflicts,
        defaultTtlMillis,
        fsync,
        new KeyspaceOptions(options.maxSizeBytes(), Consistency.EVENTUAL, options.flush()),
        sides);
  }

  public Keyspace with(Conflicts other) {
    return new Keyspace(database, prefix, n, r, w, other, defaultTtlMillis, fsync, options, joint);
  }

  public Keyspace with(Fsync other) {
    return new Keyspace(
        database, prefix, n, r, w, conflicts, defaultTtlMillis, other, options, joint);
  }

  public boolean survivesFlush() {
    return options.flush() == KeyspaceOptions.OnFlush.KEEP;
  }

  public Consistency consistency() {
    return options.consistency();
  }

  public boolean isLinearizable() {
    return consistency() == Consistency.LINEARIZABLE;
  }

  /** Whether only owners with a vote count for its keys, and their locks are stored. */
  public boolean isStrict() {
    return hasStrictQuorums || isLinearizable();
  }

  /** Whether it is strict, and a power loss can take locks and acknowledged rows from an owner. */
  public boolean isStrictButUnsynced() {
    return hasStrictQuorums && fsync != Fsync.ALWAYS;
  }

  Keyspace withStrictQuorums() {
    return consistency().isTransactional()
        ? new Keyspace(
            database, prefix, n, r, w, conflicts, defaultTtlMillis, fsync, options, joint, true)
        : this;
  }

  boolean isStricterThan(Keyspace that) {
    return consistency().compareTo(that.consistency()) > 0;
  }

  /** This keyspace at a consistency level, with the settings that the level fixes. */
  public Keyspace atLevel(Consistency level) {
    boolean isLinearizable = level == Consistency.LINEARIZABLE;
    return new Keyspace(
        database,
        prefix,
        isLinearizable ? Consistency.STRICT_COPIES : n,
        isLinearizable ? Consistency.STRICT_QUORUM : r,
        isLinearizable ? Consistency.STRICT_QUORUM : w,
        isLinearizable || (level.isTransactional() && conflicts == Conflicts.SIBLINGS)
            ? Conflicts.NEWEST
            : conflicts,
        defaultTtlMillis,
        isLinearizable ? Fsync.ALWAYS : fsync,
        options.with(Map.of(KeyspaceOptions.CONSISTENCY, level.word())),
        joint);
  }

  /** Every setting by name, in the words of RING KEYSPACE SET. */
  public Map<String, String> texts() {
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("n", Integer.toString(n));
    texts.put("r", Integer.toString(r));
    texts.put("w", Integer.toString(w));
    texts.put("conflicts", conflicts.name().toLowerCase(Locale.ROOT));
    texts.put("default-ttl", defaultTtlMillis + "ms");
    texts.put("fsync", (fsync == Fsync.ONE ? Fsync.ALWAYS : fsync).name().toLowerCase(Locale.ROOT));
    texts.put("durable-replicas", fsync == Fsync.ONE ? "1" : "all");
    texts.putAll(options.texts());
    return texts;
  }

  /** The names of the settings that another keyspace has differently. */
  List<String> differencesFrom(Keyspace that) {
    Map<String, String> differing = texts();
    that.texts().forEach(differing::remove);
    return List.copyOf(differing.keySet());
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

  /** What readers see of concurrent writes. Ordinals are stored and sent. */
  public enum Conflicts {
    /** All of them, with a token to resolve them. */
    SIBLINGS,
    /** The one with the latest hybrid time. */
    NEWEST,
    /** All of them if one was written with a token, else the newest; from cluster version 9 on. */
    TOKENS;

    /** The closest value that a node of cluster version 8 can read. */
    public Conflicts withoutTokens() {
      return this == TOKENS ? NEWEST : this;
    }
  }

  /** When a write is on the disk, in Redis's words. Ordinals are stored and sent. */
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

  /**
   * Whether all that all nodes must agree on is the same, except for the prefix. Two caches are
   * never alike, because each has a limit of its own.
   */
  boolean isAlike(Keyspace that) {
    return hasQuorumsOf(that)
        && conflicts == that.conflicts
        && options.equals(that.options)
        && !isCache();
  }

  boolean hasQuorumsOf(Keyspace that) {
    return n == that.n && r == that.r && w == that.w;
  }

  /** The settings that other keys inherit from this keyspace. */
  Keyspace forKeys(int otherDatabase, String otherPrefix) {
    if (otherDatabase == database && otherPrefix.equals(prefix)) {
      return this;
    }
    return new Keyspace(
        otherDatabase,
        otherPrefix,
        n,
        r,
        w,
        conflicts,
        defaultTtlMillis,
        fsync,
        options.inherited(),
        joint);
  }

  /** This keyspace with what each node may decide for itself taken from another. */
  Keyspace withLocalSettingsOf(Keyspace local) {
    return new Keyspace(
        database,
        prefix,
        n,
        r,
        w,
        conflicts,
        local.defaultTtlMillis,
        isLinearizable() ? fsync : local.fsync,
        options,
        null);
  }

  /** What applies while a change to that keyspace prepares: only the quorums and the level wait. */
  Keyspace preparing(Keyspace to) {
    return to.inTransition(consistency(), quorums(MAX_N), null);
  }

  /**
   * What applies while the keys change from this keyspace to that: its settings, with the quorums
   * of both. A higher level stays too, because the change can still be cancelled.
   */
  Keyspace joint(Keyspace to) {
    return to.inTransition(
        consistency().and(to.consistency()),
        quorums(MAX_N).joint(to.quorums(MAX_N)),
        hasQuorumsOf(to) ? null : new Joint(this, to));
  }

  private Keyspace inTransition(Consistency level, QuorumPolicy quorums, @Nullable Joint sides) {
    Keyspace fixed = atLevel(level);
    return new Keyspace(
        database,
        prefix,
        quorums.n(),
        quorums.r(),
        quorums.w(),
        fixed.conflicts,
        defaultTtlMillis,
        fixed.fsync,
        fixed.options,
        sides);
  }

  /**
   * These settings with the limit of the keyspace that their keys belong to, if they may be
   * evicted.
   */
  Keyspace limitedLike(Keyspace source) {
    long limit = consistency().isTransactional() ? 0 : source.options.maxSizeBytes();
    return with(new KeyspaceOptions(limit, consistency(), options.flush()));
  }

  /** What these numbers come to in a partition that has only so many committed owners. */
  public QuorumPolicy quorums(int owners) {
    if (joint != null) {
      return joint.from.quorums(owners).joint(joint.to.quorums(owners));
    }
    int copies = Math.min(n, owners);
    int writes = Math.min(w, copies);
    return new QuorumPolicy(
        copies, Math.min(r, copies), writes, writes, 0, consistency().isTransactional());
  }
}
