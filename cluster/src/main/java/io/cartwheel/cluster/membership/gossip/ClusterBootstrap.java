package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.membership.stored.PersistedRingState;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster gets its id and its first partition table. {@link FirstRing} says who may found the
 * ring. A node without a table takes one, and the id with it, from any peer that has one; tables
 * are merged entry by entry, so the order does not matter. A node that runs on a checkpoint has a
 * table already, and gets a new id through a {@link RestoreElection}.
 *
 * <p>Only decides: its owner sends the messages, and stores the ring before it is used. Not safe
 * for use by several threads at once.
 */
public final class ClusterBootstrap {
  /** What came of a peer telling its table. */
  enum Told {
    /** Nothing new. */
    NOTHING,
    /** Members or table have changed: store them, use them, tell the peers. */
    RING_CHANGED,
    /** The peer belongs to a ring that this node is no member of. */
    WAITING,
    /** The peer belongs to a ring that has formed without this one; nothing was taken from it. */
    OTHER_RING
  }

  private final Member self;
  private final Seeds seeds;
  private final int partitions;
  private final FoundingGuard guard;
  private final FirstRing firstRing;

  /** The member that each seed has led to, in this run or an earlier one. */
  private final SortedMap<String, NodeName> answeredBy = new TreeMap<>();

  private final SortedMap<NodeName, Member> connected = new TreeMap<>();
  private @Nullable SortedMap<NodeName, MemberState> ring;
  private long origin;
  private long restoredFrom;
  private @Nullable PartitionTable table;

  /** Those of the configuration file until there is a table. */
  private volatile KeyspaceChange keyspaces;

  /** Null unless this node is a copy that belongs to no cluster yet. */
  private @Nullable RestoreElection election;

  /** The seeds as they were configured when this node got its table. */
  private List<String> ringSeeds;

  /**
   * @param seeds {@code host:port} of all members, with or without this node
   * @param configured the keyspaces of a ring that has stored none
   */
  public ClusterBootstrap(
      Member self,
      List<String> seeds,
      int partitions,
      Keyspaces configured,
      FoundingGuard guard,
      FirstRing firstRing) {
    this.self = self;
    this.firstRing = firstRing;
    this.guard = guard;
    this.seeds = new Seeds(self, seeds);
    this.ringSeeds = this.seeds.configured();
    this.partitions = partitions;
    this.keyspaces = KeyspaceChange.initial(configured);
  }

  /** Begins as a copy of a checkpoint with this ring. */
  public void restore(PersistedRingState copied) {
    restoredFrom = copied.origin();
    election = new RestoreElection(self.name(), seeds, copied);
  }

  /**
   * Continues with the ring of an earlier run.
   *
   * @param restoredFrom as {@link ClusterIdentity#restoredFrom}
   */
  public void recall(PersistedRingState recollection, long restoredFrom) {
    this.restoredFrom = restoredFrom;
    origin = recollection.origin();
    ring = seatsByName(recollection.seats());
    ring.computeIfPresent(self.name(), (name, state) -> state.meet(self));
    table = recollection.table();
    keyspaces = Objects.requireNonNullElse(recollection.keyspaces(), keyspaces);
    ringSeeds = recollection.seeds();
    answeredBy.putAll(recollection.answeredBy());
    answeredBy.keySet().retainAll(seeds.configured());
  }

  /** What to remember; only once there is a table. */
  PersistedRingState recollection() {
    if (table == null) {
      throw new IllegalStateException("there is nothing to remember without a table");
    }
    return new PersistedRingState(ringSeeds, answeredBy(), origin, seats(), table, keyspaces);
  }

  private SortedMap<String, NodeName> answeredBy() {
    SortedMap<String, NodeName> known = new TreeMap<>(answeredBy);
    known.putAll(seeds.soleNodes());
    known.values().retainAll(requireRing().keySet());
    return known;
  }

  /** As {@link Seeds#answeredNodes}. */
  public List<Member> answeredAtSeeds() {
    return seeds.answeredNodes();
  }

  /** Notes the IP addresses of a host name that is dialled. */
  public void onResolved(String name, List<String> addresses) {
    seeds.onResolved(name, addresses);
  }

  /**
   * Notes who listens at an address that was dialled. Returns whether what is remembered has
   * changed.
   */
  public boolean onAnswered(String address, Member who) {
    SortedMap<String, NodeName> before = ring == null ? null : answeredBy();
    seeds.onAnswered(address, who);
    return before != null && !before.equals(answeredBy());
  }

  /** Returns whether the ring's members have changed. */
  public boolean onConnected(Member peer) {
    connected.put(peer.name(), peer);
    seeds.onConnected(peer);
    if (ring == null) {
      return false;
    }
    MemberState before = ring.get(peer.name());
    MemberState now =
        before == null ? MemberState.of(peer, MemberState.Status.WAITING) : before.meet(peer);
    if (before != null && before.member().dataId() != peer.dataId()) {
      // A crash may have lost the end of the peer's leave. Going through GONE gives WAITING a
      // higher version than the GONE that other members remember.
      if (hasGivenAllAway(now)) {
        now = now.become(MemberState.Status.GONE);
      }
      if (now.status() == MemberState.Status.GONE) {
        now = now.become(MemberState.Status.WAITING);
      }
    }
    ring.put(peer.name(), now);
    return !now.equals(before);
  }

  public void onDisconnected(NodeName peer) {
    connected.remove(peer);
    if (election != null) {
      election.onDisconnected(peer);
    }
  }

  /** All that this node knows of the ring; from a copy, its vote. */
  public Control statement() {
    return election != null
        ? election.vote()
        : new Control.TellTable(origin, seats(), table, table == null ? null : keyspaces);
  }

  /** Whether saying that it has no table could make a peer found a second ring. */
  boolean withholdsStatement() {
    return table == null && election == null && guard.knowsOfRing();
  }

  /** A copy has told its vote, or a member has answered this copy's. */
  Told onTold(NodeName from, Control.TellRestore told) {
    if (election == null || told.identity().restoredFrom() != restoredFrom) {
      return Told.NOTHING;
    }
    if (told.identity().isCopy()) {
      election.onTold(from, told);
      return Told.NOTHING;
    }
    endElection(election, told.identity().id());
    return Told.RING_CHANGED;
  }

  private void endElection(RestoreElection ended, long clusterId) {
    election = null;
    recall(ended.ringOf(clusterId), restoredFrom);
    List.copyOf(connected.values()).forEach(this::onConnected);
  }

  /** A peer has told what it knows of the ring. */
  public Told onTold(NodeName from, Control.TellTable told) {
    PartitionTable theirTable = told.table();
    if (election != null) {
      if (theirTable == null) {
        election.onEmpty(from);
      }
      return Told.NOTHING;
    }
    if (theirTable == null) {
      if (table == null) {
        firstRing.onNoTable(from, connected.containsKey(from));
      }
      return Told.NOTHING;
    }
    if (theirTable.partitions() != partitions) {
      return Told.OTHER_RING;
    }
    SortedMap<NodeName, MemberState> theirs = seatsByName(told.seats());
    if (table == null || ring == null) {
      if (!firstRing.takesRingWith(theirs.get(self.name()))) {
        return Told.WAITING;
      }
      theirs.computeIfPresent(self.name(), (name, state) -> state.meet(self));
      theirs.replaceAll(
          (name, state) -> connected.containsKey(name) ? state.meet(connected.get(name)) : state);
      ring = theirs;
      seatStrangers();
      origin = told.origin();
      table = theirTable;
      keyspaces = Objects.requireNonNullElse(told.keyspaces(), keyspaces);
      return Told.RING_CHANGED;
    }
    if (told.origin() != origin) {
      return Told.OTHER_RING;
    }
    boolean areSeatsNew = takeSeats(theirs);
    boolean isTableNew = takeTable(table.merge(theirTable));
    return areSeatsNew || isTableNew ? Told.RING_CHANGED : Told.NOTHING;
  }

  /** A peer has told part of what it knows. Without a table this node can do nothing with it. */
  Told onTold(Control.TellRing told) {
    if (table == null) {
      return Told.NOTHING;
    }
    if (told.origin() != origin) {
      return Told.OTHER_RING;
    }
    boolean areSeatsNew = takeSeats(seatsByName(told.seats()));
    boolean isTableNew = takeTable(table.merge(told.entries()));
    return areSeatsNew || isTableNew ? Told.RING_CHANGED : Told.NOTHING;
  }

  /** What is known of the ring; null without a table. */
  @Nullable RingKnowledge knowledge() {
    return table == null ? null : new RingKnowledge(origin, seats(), table);
  }

  private boolean takeSeats(SortedMap<NodeName, MemberState> theirs) {
    SortedMap<NodeName, MemberState> known = requireRing();
    boolean isNew = false;
    for (MemberState state : theirs.values()) {
      MemberState before = known.get(state.name());
      MemberState merged = before == null ? state : before.merge(state);
      Member met = state.name().equals(self.name()) ? self : connected.get(state.name());
      merged = met == null ? merged : merged.meet(met);
      isNew |= !merged.equals(before);
      known.put(state.name(), merged);
    }
    return isNew;
  }

  private SortedMap<NodeName, MemberState> requireRing() {
    if (ring == null) {
      throw new IllegalStateException("there is no ring yet");
    }
    return ring;
  }

  /** An administrator has a word about a node that is known. */
  public Told onWord(MemberState state) {
    return takeSeats(seatsByName(List.of(state))) ? Told.RING_CHANGED : Told.NOTHING;
  }

  /** What has been planned for the nodes is so from now on. */
  void commit() {
    requireRing().replaceAll((name, state) -> state.commit());
    plan();
  }

  /** Whether a node is leaving, and owns nothing any more. */
  public boolean isEmptyLeaver(NodeName node) {
    MemberState seat = ring == null ? null : ring.get(node);
    return seat != null && hasGivenAllAway(seat);
  }

  /** Lets an {@linkplain #isEmptyLeaver empty leaver} go; returns whether it is gone now. */
  public boolean leaveIfEmpty(NodeName node) {
    return isEmptyLeaver(node)
        && onWord(Objects.requireNonNull(requireRing().get(node)).become(MemberState.Status.GONE))
            == Told.RING_CHANGED;
  }

  /** What this node knows of the ring that it has left; null unless its seat is gone. */
  public @Nullable FormerSeat formerSeat() {
    RingKnowledge known = knowledge();
    return known == null || ownStatus() != MemberState.Status.GONE
        ? null
        : new FormerSeat(
            self,
            known.all(),
            members().stream().filter(Member::hasAddresses).map(Member::peerAddress).toList());
  }

  /**
   * Merges what a member knew when it left, if that was this very ring, and repeats its leave if a
   * later word has undone it. Returns whether anything was new.
   */
  public boolean onFormerSeat(FormerSeat former) {
    MemberState seat = ring == null ? null : ring.get(former.member().name());
    if (seat == null || seat.member().dataId() != former.member().dataId()) {
      return false;
    }
    boolean isNew = onTold(former.ring()) == Told.RING_CHANGED;
    return leaveIfEmpty(seat.name()) || isNew;
  }

  private boolean hasGivenAllAway(MemberState seat) {
    return seat.status() == MemberState.Status.LEAVING
        && table != null
        && table.entries().stream().noneMatch(entry -> entry.names(seat.name()));
  }

  /** Null for a gateway, and without a ring. */
  public MemberState.@Nullable Status ownStatus() {
    MemberState own = ring == null ? null : ring.get(self.name());
    return own == null ? null : own.status();
  }

  /** All nodes that are known, in order of their names. */
  public List<MemberState> seats() {
    return ring == null
        ? seeds.members().values().stream()
            .map(m -> MemberState.of(m, MemberState.Status.MEMBER))
            .toList()
        : List.copyOf(ring.values());
  }

  public KeyspaceChange keyspaces() {
    return keyspaces;
  }

  /** Sets the keyspaces of the ring that this node has just founded. */
  public void foundWith(KeyspaceChange first) {
    keyspaces = first;
  }

  /** Merges a change of the keyspaces; returns whether it was news. */
  public boolean onKeyspaces(KeyspaceChange told) {
    KeyspaceChange before = keyspaces;
    keyspaces = before.merge(told);
    return !keyspaces.equals(before);
  }

  public long origin() {
    return origin;
  }

  public ClusterIdentity identity() {
    return new ClusterIdentity(origin, restoredFrom);
  }

  /** Merges an entry that came with a peer's refusal. */
  Told onEntry(int partition, PartitionTable.Entry entry) {
    return table == null || partition >= table.partitions()
        ? Told.NOTHING
        : take(table.merge(partition, entry));
  }

  /** Plans where the partitions go, for the members that are to stay. */
  void plan() {
    if (table != null) {
      take(table.merge(Planner.plan(lasting(), keyspaces.owners(), table)));
    }
  }

  /**
   * Whether the plan is none for the members that are to stay. That may be so where two plans were
   * made apart, and have been merged partition by partition.
   */
  boolean isPlanBroken() {
    return table != null && !Planner.isPlanFor(lasting(), keyspaces.owners(), table);
  }

  private Told take(PartitionTable merged) {
    return takeTable(merged) ? Told.RING_CHANGED : Told.NOTHING;
  }

  private boolean takeTable(PartitionTable merged) {
    boolean isNew = merged != table;
    table = merged;
    return isNew;
  }

  /** Founds the cluster if the time has come; returns whether it did. */
  public boolean form() {
    if (table != null || obstacle() != null) {
      return false;
    }
    // Data ids are random, and a cluster id is never 0.
    long randomId = self.dataId() | 1;
    if (election != null) {
      endElection(election, randomId);
      return true;
    }
    ring = seatsByName(seats());
    // A node without seeds founds its ring again whenever it loses its disk. With the same id as
    // before, the members that have joined since can still take it back.
    origin = ring.size() == 1 ? PartitionTable.origin(ring.keySet()) : randomId;
    table = Planner.firstTable(members(), keyspaces.owners(), partitions);
    seatStrangers();
    return true;
  }

  /** The nodes that have connected before there was a ring, and are not in it, wait to join. */
  private void seatStrangers() {
    connected.forEach((name, peer) ->
        requireRing().putIfAbsent(name, MemberState.of(peer, MemberState.Status.WAITING)));
  }

  /** The partition table; null while there is none. */
  public @Nullable PartitionTable table() {
    return table;
  }

  /** The ring's members in order of their names; before there is a ring, the nodes met so far. */
  public List<Member> members() {
    return seats().stream().filter(MemberState::isMember).map(MemberState::member).toList();
  }

  /** The members that are to stay. */
  public List<Member> lasting() {
    return seats().stream()
        .filter(state -> state.status() == MemberState.Status.MEMBER)
        .map(MemberState::member)
        .toList();
  }

  /** Why there is no table, in one line, or null. */
  public @Nullable String notReadyReason() {
    return table == null ? obstacle() : null;
  }

  private @Nullable String obstacle() {
    return election != null ? election.obstacle() : firstRing.obstacle(seeds, connected.values());
  }

  /** The connected peers to ask for a table. A copy asks all until it belongs to a cluster. */
  public List<NodeName> silentPeers() {
    return table != null
        ? List.of()
        : connected.keySet().stream().filter(firstRing::awaitsWordOf).toList();
  }

  private static SortedMap<NodeName, MemberState> seatsByName(Collection<MemberState> seats) {
    SortedMap<NodeName, MemberState> map = new TreeMap<>();
    seats.forEach(state -> map.put(state.name(), state));
    return map;
  }
}
