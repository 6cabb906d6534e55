package io.cartwheel.cluster.ring;

import io.cartwheel.cluster.format.Feature;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * The cluster's keyspaces: their latest change, and how far it has come. Immutable.
 *
 * <p>A step begins only when every member has finished the one before and has stored that, so no
 * two members are more than one step apart. Between the old and the new quorums lie joint ones,
 * which satisfy both, as in Raft's joint consensus (Ongaro and Ousterhout, 2014).
 *
 * @param epoch counts the changes; 0 for the {@link #initial} keyspaces
 * @param isForced whether the steps go on without members that cannot be reached
 * @param followsFiles whether the keyspaces come from the nodes' configuration files: no command
 *     has changed them yet
 * @param quorums of the transactional keys
 * @param defaults the same in all changes of a cluster
 */
public record KeyspaceChange(
    long epoch,
    Keyspaces from,
    Keyspaces to,
    Step step,
    boolean isForced,
    boolean followsFiles,
    Quorums quorums,
    Defaults defaults) {

  /**
   * A member without seeds founds its ring again when it has lost its disk. The defaults that it
   * then takes must yield to those of its older cluster, whatever the epochs.
   */
  private static final Comparator<KeyspaceChange> ORDER =
      Comparator.comparing(KeyspaceChange::defaults, Comparator.reverseOrder())
          .thenComparingLong(KeyspaceChange::epoch)
          .thenComparingLong(KeyspaceChange::id);

  /** Who counts for transactional keys. Ordinals are stored and sent. */
  public enum Quorums {
    /** Fallbacks count too, and locks are in memory only, as in cluster version 8. */
    SLOPPY,
    /** They are sloppy before this change, and strict after it. */
    BECOMING_STRICT,
    /** Only owners with a vote count, and locks are stored. */
    STRICT
  }

  /** What the members do. Ordinals are stored and sent. */
  public enum Step {
    /** The old quorums apply, and each partition gets as many owners as the greatest n needs. */
    PREPARE,
    /** Requests begin to use joint quorums, and partitions stop moving. */
    JOINT,
    /** Requests that may still use the old quorums end. */
    DRAIN,
    /** Hints and commit records of those requests reach the old owners. */
    DELIVER,
    /** Every owner exchanges its rows with every other owner. */
    COPY,
    /** Every member agrees not to return to the old quorums. */
    COMMIT,
    /** The new quorums apply, and former owners hand their rows over. */
    RELEASE,
    /** Nothing is under way. */
    DONE;

    /** For people. */
    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * The keyspaces of a new cluster. It has no rows to convert, so levels apply from its first
   * request on; the change is done once the owners of strict keys have their votes.
   */
  public static KeyspaceChange founding(FileKeyspaces file, int clusterVersion) {
    Defaults defaults = Defaults.ofNewCluster(clusterVersion);
    Keyspaces first =
        defaults == Defaults.SAFE
            ? file.withSafeDefaults()
            : file.withEventualDefaults().withoutTokens();
    Quorums quorums =
        Feature.STRICT_QUORUMS.isActiveAt(clusterVersion) ? Quorums.STRICT : Quorums.SLOPPY;
    return first.hasOptions()
        ? new KeyspaceChange(1, first, first, Step.RELEASE, false, true, quorums, defaults)
        : new KeyspaceChange(0, first, first, Step.DONE, false, true, Quorums.SLOPPY, defaults);
  }

  /** Whether this is the {@link #founding} change, and is not done. */
  public boolean isFounding() {
    return isUnderWay() && epoch == 1 && from.hasOptions();
  }

  /** The keyspaces of a ring that has stored none. The files' options follow as a change. */
  public static KeyspaceChange initial(Keyspaces configured) {
    Keyspaces first = configured.withoutOptions().withoutTokens();
    return new KeyspaceChange(
        0, first, first, Step.DONE, false, true, Quorums.SLOPPY, Defaults.EVENTUAL);
  }

  /** The same for all steps of one change, and different for concurrent changes. */
  public long id() {
    String text = epoch + " " + from.fingerprint() + " " + to.fingerprint() + " " + followsFiles;
    String suffix = quorums == Quorums.SLOPPY ? "" : " " + quorums;
    return Position.of((text + suffix).getBytes(StandardCharsets.UTF_8));
  }

  public boolean isUnderWay() {
    return step != Step.DONE;
  }

  /** Whether requests use joint quorums. No partition moves meanwhile. */
  public boolean isJoint() {
    return step != Step.PREPARE && !hasSwitched();
  }

  private boolean hasSwitched() {
    return step.compareTo(Step.RELEASE) >= 0;
  }

  /** How many owners each partition is to have. */
  public int owners() {
    return hasSwitched() ? to.greatestN() : Math.max(from.greatestN(), to.greatestN());
  }

  /**
   * The effective policy of every key at a node. Quorums and levels follow the steps; all other
   * settings apply from the first step on, however long that waits.
   *
   * @param configured the keyspaces of the node's configuration file
   */
  public Keyspaces inEffect(Keyspaces configured) {
    Keyspaces settings = settingsInEffect(configured);
    boolean areStrict =
        quorums == Quorums.STRICT || (quorums == Quorums.BECOMING_STRICT && step != Step.PREPARE);
    return areStrict ? settings.withStrictQuorums() : settings;
  }

  private Keyspaces settingsInEffect(Keyspaces configured) {
    Keyspaces target = target(configured);
    boolean differsFromFile = followsFiles && !to.isAlike(configured);
    Keyspaces declared = differsFromFile ? to : target;
    if (hasSwitched()) {
      return differsFromFile ? target.asPartsOf(declared) : target;
    }
    BinaryOperator<Keyspace> meanwhile = isJoint() ? Keyspace::joint : Keyspace::preparing;
    return from.combine(target, meanwhile).asPartsOf(declared);
  }

  /** The keyspaces that an operator sees and edits at a node; no request goes by them. */
  public Keyspaces target(Keyspaces configured) {
    return at(to, configured);
  }

  /** While the files are followed, each node takes default-ttl and fsync from its own. */
  private Keyspaces at(Keyspaces shared, Keyspaces configured) {
    if (!followsFiles) {
      return shared;
    }
    return shared.isAlike(configured)
        ? configured
        : shared.combine(configured, Keyspace::withLocalSettingsOf);
  }

  /**
   * Whether another change may take this one's place. In {@link Step#COMMIT} a member cannot know
   * whether others have left the old quorums behind, or have returned to them.
   */
  public boolean isReplaceable() {
    return step != Step.COMMIT;
  }

  /**
   * The change that takes this one's place. If this one has not committed, it is given up: the next
   * one starts from the old keyspaces, which joint quorums have satisfied all along.
   *
   * @param isFromFiles whether the new keyspaces are those of all members' configuration files
   * @param clusterVersion that is active; the first change that it allows brings strict quorums
   */
  public KeyspaceChange replacedBy(
      Keyspaces wanted, boolean isFromFiles, Keyspaces configured, int clusterVersion) {
    if (!isReplaceable()) {
      throw new IllegalStateException("the change is committing");
    }
    Keyspaces present = at(hasSwitched() ? to : from, configured);
    Quorums next =
        switch (quorums) {
          case SLOPPY ->
              Feature.STRICT_QUORUMS.isActiveAt(clusterVersion) ? Quorums.BECOMING_STRICT : quorums;
          case BECOMING_STRICT -> hasSwitched() ? Quorums.STRICT : quorums;
          case STRICT -> quorums;
        };
    KeyspaceChange change =
        new KeyspaceChange(
            epoch + 1, present, wanted, Step.PREPARE, false, isFromFiles, next, defaults);
    boolean needsSteps =
        present.anyKey(
            wanted,
            (old, after) ->
                !old.hasQuorumsOf(after)
                    || after.isStricterThan(old)
                    || change.gainsRules(old, after));
    return needsSteps ? change : change.atStep(Step.RELEASE);
  }

  /**
   * The same change from its first step. This one must be {@linkplain #isReplaceable replaceable}.
   */
  public KeyspaceChange restarted() {
    return new KeyspaceChange(
        epoch + 1, from, to, Step.PREPARE, isForced, followsFiles, quorums, defaults);
  }

  /** The same change at the next epoch, where it wins against concurrent ones. */
  public KeyspaceChange reissued() {
    return new KeyspaceChange(epoch + 1, from, to, step, isForced, followsFiles, quorums, defaults);
  }

  /** This change at its next step. */
  public KeyspaceChange next() {
    Step next =
        switch (step) {
          case PREPARE -> Step.JOINT;
          case JOINT -> Step.DRAIN;
          case DRAIN -> from.anyKey(to, this::needsCopy) ? Step.DELIVER : Step.COMMIT;
          case DELIVER -> Step.COPY;
          case COPY -> Step.COMMIT;
          case COMMIT -> Step.RELEASE;
          case RELEASE, DONE -> Step.DONE;
        };
    return atStep(next);
  }

  private KeyspaceChange atStep(Step other) {
    return new KeyspaceChange(epoch, from, to, other, isForced, followsFiles, quorums, defaults);
  }

  /** This change, going on without the members that cannot be reached. */
  public KeyspaceChange forced() {
    return new KeyspaceChange(epoch, from, to, step, true, followsFiles, quorums, defaults);
  }

  /** Whether a write that was acknowledged before can be on fewer of the new owners than w. */
  private boolean needsCopy(Keyspace old, Keyspace next) {
    // A lower n copies even if w was n: a remaining owner may be a dead node's empty successor.
    return next.n() != old.n() || old.w() < next.w() || gainsRules(old, next);
  }

  /**
   * Whether the owner at this place must fetch tombstones too, which hash trees leave out. It must
   * if it can lack a row of which another owner has missed the deletion.
   */
  public boolean copiesTombstonesTo(int place) {
    return from.anyKey(
        to,
        (old, next) ->
            needsCopy(old, next)
                && (gainsRules(old, next) || place >= old.n() || old.n() - old.w() > 1));
  }

  /** Whether all owners must get all rows, because the keys become strict or linearizable. */
  private boolean gainsRules(Keyspace old, Keyspace next) {
    return becomesLinearizable(old, next) || (isStrictAfter(next) && !isStrictBefore(old));
  }

  private boolean isStrictBefore(Keyspace old) {
    return old.isLinearizable()
        || (quorums == Quorums.STRICT && old.consistency().isTransactional());
  }

  private boolean isStrictAfter(Keyspace next) {
    return next.isLinearizable()
        || (quorums != Quorums.SLOPPY && next.consistency().isTransactional());
  }

  /** Whether every node takes the key for strict, whichever of two adjacent steps it is at. */
  public boolean isStrictEverywhere(EntryId key) {
    return isStrictAfter(to.of(key)) && (!isUnderWay() || isStrictBefore(from.of(key)));
  }

  /** Whether transactional keys have sloppy quorums, or are still leaving them behind. */
  public boolean hasSloppyKeys() {
    return quorums == Quorums.SLOPPY ? hasTransactionalLevel(to) : isLeavingSloppyQuorums();
  }

  /**
   * Whether this change is under way, and gives strict quorums to keys that are transactional
   * already.
   */
  public boolean isLeavingSloppyQuorums() {
    return quorums == Quorums.BECOMING_STRICT
        && isUnderWay()
        && from.anyKey(
            to,
            (old, next) -> old.consistency() == Consistency.TRANSACTIONAL && isStrictAfter(next));
  }

  private static boolean hasTransactionalLevel(Keyspaces keyspaces) {
    return keyspaces.all().stream().anyMatch(one -> one.consistency() == Consistency.TRANSACTIONAL);
  }

  /** Whether the step {@link Step#COPY} waits for the owners' votes. */
  public boolean awaitsVotes() {
    return from.anyKey(
        to, (old, next) -> gainsRules(old, next) || (isStrictAfter(next) && next.n() != old.n()));
  }

  /**
   * The n of each strict keyspace, for which owners keep votes.
   *
   * @param first the step from which on those of the new keyspaces are among them
   */
  public Set<Integer> votedCopies(Step first) {
    Set<Integer> copies = new TreeSet<>();
    if (isUnderWay()) {
      from.all().stream().filter(this::isStrictBefore).forEach(old -> copies.add(old.n()));
    }
    if (step.compareTo(first) >= 0) {
      to.all().stream().filter(this::isStrictAfter).forEach(next -> copies.add(next.n()));
    }
    return copies;
  }

  /** Whether any member may take some keys for strict, now or in the next step. */
  public boolean involvesStrict() {
    return involvesLinearizable()
        || (quorums != Quorums.SLOPPY && to.hasTransactional())
        || (quorums == Quorums.STRICT && isUnderWay() && from.hasTransactional());
  }

  static boolean becomesLinearizable(Keyspace old, Keyspace next) {
    return next.isLinearizable() && !old.isLinearizable();
  }

  /** Whether some keys are linearizable afterwards that were not before. */
  public boolean makesLinearizable() {
    return to.hasLinearizable() && from.anyKey(to, KeyspaceChange::becomesLinearizable);
  }

  /** Whether any member may take some keys for linearizable, now or in the next step. */
  public boolean involvesLinearizable() {
    return to.hasLinearizable() || (isUnderWay() && from.hasLinearizable());
  }

  /** Whether some keys have fewer owners afterwards. */
  public boolean dropsCopies() {
    return from.anyKey(to, (old, next) -> next.n() < old.n());
  }

  /** The later of two nodes' views; of concurrent changes the same one wins at every node. */
  public KeyspaceChange merge(KeyspaceChange other) {
    int order = equals(other) ? 0 : ORDER.compare(this, other);
    if (order != 0) {
      return order > 0 ? this : other;
    }
    KeyspaceChange further = step.compareTo(other.step) >= 0 ? this : other;
    return !further.isForced && (isForced || other.isForced) ? further.forced() : further;
  }
}
