package io.cartwheel.cluster.membership;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Control.KeyspaceReport;
import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.KeyspaceChange.Step;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Planner;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a {@link KeyspaceChange} through its steps. It has no leader: every heartbeat says whether
 * its sender has finished the step, and any member that has heard so from all begins the next one.
 * On the control loop, unless a method says otherwise.
 */
public final class KeyspaceAgreement {
  private static final Logger log = LoggerFactory.getLogger(KeyspaceAgreement.class);

  /** A command waits for at most so many heartbeats to hear that the peers know of its change. */
  private static final int SPREAD_TICKS = 25;

  private record Command(int lastTick, Runnable done) {}

  private final NodeName self;
  private final Keyspaces configured;
  private final ClusterBootstrap bootstrap;
  private final RingGossip gossip;
  private final RingGossip.Host host;
  private final PeerReports reports;
  private final List<Command> commands = new ArrayList<>();
  private ToIntFunction<KeyspaceChange> partitionsLeft = change -> 0;
  private int ticks;
  private long refusedTicks;
  private @Nullable KeyspaceChange logged;
  private @Nullable KeyspaceChange storing;
  private volatile @Nullable KeyspaceChange stored;

  /**
   * @param configured the keyspaces of this node's configuration file
   */
  KeyspaceAgreement(
      NodeName self,
      Keyspaces configured,
      ClusterBootstrap bootstrap,
      RingGossip gossip,
      RingGossip.Host host,
      PeerReports reports) {
    this.self = self;
    this.configured = configured;
    this.bootstrap = bootstrap;
    this.gossip = gossip;
    this.host = host;
    this.reports = reports;
  }

  /**
   * Sets who knows in how many partitions this node has work left in a step; before the start.
   *
   * @param work asked from any thread
   */
  public void awaitWork(ToIntFunction<KeyspaceChange> work) {
    partitionsLeft = work;
  }

  /** The latest change that this node knows; it may not be in effect yet. */
  public KeyspaceChange latest() {
    return bootstrap.keyspaces();
  }

  /**
   * The keyspaces that an administrator's change starts from. They include the options that a new
   * cluster has yet to take from its files, because after that change the files are ignored.
   */
  public Keyspaces intended() {
    boolean areOptionsPending =
        latest().epoch() == 0
            && latest().to().clusterWideFingerprint()
                == configured.withoutOptions().clusterWideFingerprint()
            && host.view().members().stream()
                .map(member -> reportOf(member.name()))
                .allMatch(
                    report ->
                        report == null
                            || report.configured() == configured.clusterWideFingerprint());
    return areOptionsPending ? configured : latest().target(configured);
  }

  /**
   * Begins an administrator's change. Needs a table, and a {@linkplain KeyspaceChange#isReplaceable
   * replaceable} latest change.
   *
   * @param done run once it is on the disk, and the reachable members know it or what has beaten it
   */
  public void change(Keyspaces wanted, Runnable done) {
    command(latest().replacedBy(wanted, false, configured), done);
  }

  /** Lets the latest change go on without unreachable members; {@code done} as above. */
  public void force(Runnable done) {
    command(latest().forced(), done);
  }

  private void command(KeyspaceChange change, Runnable done) {
    decide(change);
    gossip.store(
        () -> {
          commands.add(new Command(ticks + SPREAD_TICKS, done));
          answerCommands();
        });
  }

  private void decide(KeyspaceChange change) {
    int owners = latest().owners();
    bootstrap.onKeyspaces(change);
    gossip.onLearned();
    host.connected().forEach(this::tell);
    if (owners != change.owners()) {
      gossip.plan();
    }
  }

  private void tell(NodeName peer) {
    host.send(peer, new Control.TellKeyspaces(bootstrap.origin(), latest()));
  }

  /** A peer that has missed changes should hear of them before it serves again. */
  void onConnected(NodeName peer) {
    if (bootstrap.table() != null && latest().epoch() > 0) {
      tell(peer);
    }
  }

  void onTold(Control.TellKeyspaces told) {
    if (bootstrap.table() != null
        && told.origin() == bootstrap.origin()
        && bootstrap.onKeyspaces(told.change())) {
      gossip.onLearned();
    }
  }

  /** A peer's heartbeat has come, and is among the reports. */
  void onReport(NodeName peer, @Nullable KeyspaceReport report) {
    if (report != null && bootstrap.table() != null) {
      if (!report.isOf(latest())) {
        tell(peer);
      }
      advance();
      answerCommands();
    }
  }

  void onTick(int clusterVersion) {
    ticks++;
    if (bootstrap.table() != null) {
      followFiles(clusterVersion);
      advance();
      answerCommands();
    }
  }

  /** The view has changed. */
  void onPublished() {
    KeyspaceChange change = host.view().keyspaceChange();
    if (change.isUnderWay() && !change.equals(storing)) {
      storing = change;
      gossip.store(() -> stored = change);
    }
    if (!change.equals(logged)) {
      log(change);
      logged = change;
    }
  }

  private void log(KeyspaceChange change) {
    if (change.isUnderWay() || (logged != null && change.epoch() > 0)) {
      log.info("change {} of the keyspaces: {}", change.epoch(), change.step().word());
    }
    if (change.isUnderWay()
        || change.target(configured).equals(configured)
        || change.equals(KeyspaceChange.initial(configured))) {
      return;
    }
    if (change.followsFiles()) {
      log.warn(
          "this node's configuration has other keyspaces than the cluster; they take effect once"
              + " all members have been started with them. RING KEYSPACE LIST shows those in use");
    } else if (logged == null) {
      log.info(
          "the keyspaces in this node's configuration are ignored, because RING KEYSPACE has"
              + " changed those of the cluster. RING KEYSPACE LIST shows them");
    }
  }

  /** What this node's heartbeats say; null without a table. From any thread. */
  @Nullable KeyspaceReport report() {
    MembershipView view = host.view();
    if (view.table() == null) {
      return null;
    }
    KeyspaceChange change = view.keyspaceChange();
    int left = change.isUnderWay() ? partitionsLeft.applyAsInt(change) : 0;
    if (change.step() == Step.PREPARE) {
      left = lackingOwners(view);
    }
    return new KeyspaceReport(
        change.id(),
        change.step(),
        change.isForced(),
        left,
        left == 0 && change.equals(stored) ? ringHash(view) : 0,
        configured.clusterWideFingerprint());
  }

  /**
   * How many partitions need another owner before the quorums change. A forced change does not wait
   * for a removed node's successor, which may be down.
   */
  private static int lackingOwners(MembershipView view) {
    KeyspaceChange change = view.keyspaceChange();
    return Planner.lackingOwners(
        Objects.requireNonNull(view.table()),
        Math.min(change.owners(), view.lasting().size()),
        change.isForced() ? Set.of() : view.gone());
  }

  /** The last report of a member, perhaps this node; null for none. From any thread. */
  public @Nullable KeyspaceReport reportOf(NodeName member) {
    return member.equals(self) ? report() : reports.keyspacesOf(member);
  }

  /**
   * What members must agree on besides the step: who they are, so that none that has just joined is
   * overlooked; and while no partition moves, also who owns what.
   */
  private static long ringHash(MembershipView view) {
    ByteWriter out = new ByteWriter();
    view.members().forEach(member -> out.writeString(member.name().value()));
    out.writeLong(view.keyspaceChange().isJoint() ? view.digest().all() : 0);
    return Position.of(out.toByteArray()) | 1;
  }

  /** The members that have not finished the present step, and hold it up. From any thread. */
  public List<NodeName> awaited() {
    MembershipView view = host.view();
    KeyspaceChange change = view.keyspaceChange();
    if (!change.isUnderWay()) {
      return List.of();
    }
    // Tombstones must stay until every former owner has handed its older rows over.
    boolean needsAll = !change.isForced() || change.step() == Step.RELEASE;
    long ring = ringHash(view);
    List<NodeName> awaited = new ArrayList<>();
    for (Member member : view.members()) {
      KeyspaceReport report = reportOf(member.name());
      boolean hasFinished = report != null && report.isOf(change) && report.finished() == ring;
      if (!hasFinished && (needsAll || isReachable(member.name()))) {
        awaited.add(member.name());
      }
    }
    return awaited;
  }

  private boolean isReachable(NodeName member) {
    return member.equals(self) || host.view().reachable().contains(member);
  }

  private void advance() {
    KeyspaceChange change = latest();
    if (change.isUnderWay()
        && change.equals(host.view().keyspaceChange())
        && host.view().members().stream().anyMatch(member -> member.name().equals(self))
        && awaited().isEmpty()) {
      // No partition moves under joint quorums, so an owner that is removed there stays missing.
      boolean startsOver =
          change.isJoint()
              && change.isReplaceable()
              && !change.isForced()
              && lackingOwners(host.view()) > 0;
      decide(startsOver ? change.restarted() : change.next());
    }
  }

  /** Once all members run with the same edited file, the first of them begins the change. */
  private void followFiles(int clusterVersion) {
    KeyspaceChange change = latest();
    if (!change.followsFiles()
        || !change.isReplaceable()
        || change.to().clusterWideFingerprint() == configured.clusterWideFingerprint()
        || !host.view().isFirst(self)) {
      return;
    }
    for (Member member : host.view().members()) {
      KeyspaceReport report = reportOf(member.name());
      if (report == null
          || !isReachable(member.name())
          || report.configured() != configured.clusterWideFingerprint()) {
        return;
      }
    }
    String refusal =
        host.view().isTooSmallFor(configured)
            ? Consistency.TOO_FEW_MEMBERS
            : change.to().refusalOf(configured, clusterVersion);
    if (refusal == null) {
      decide(change.replacedBy(configured, true, configured));
    } else if (++refusedTicks == SPREAD_TICKS) {
      // Not at once: a new cluster takes a moment to activate its version.
      log.warn("the keyspaces in the configuration do not take effect: {}", refusal);
    }
  }

  private void answerCommands() {
    if (commands.isEmpty()) {
      return;
    }
    boolean hasSpread =
        host.view().members().stream()
            .map(Member::name)
            .filter(this::isReachable)
            .map(this::reportOf)
            .allMatch(report -> report != null && report.change() == latest().id());
    while (!commands.isEmpty() && (hasSpread || commands.get(0).lastTick <= ticks)) {
      commands.remove(0).done.run();
    }
  }
}
