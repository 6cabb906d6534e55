package io.cartwheel.resp.fake;

import io.cartwheel.cluster.antientropy.RepairView;
import io.cartwheel.cluster.handoff.HintsView;
import io.cartwheel.cluster.inspect.ConflictsView;
import io.cartwheel.cluster.inspect.FlushesView;
import io.cartwheel.cluster.inspect.HotKeysView;
import io.cartwheel.cluster.inspect.KeySample;
import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.node.admin.RingAdmin;
import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.ClientSettings;
import io.cartwheel.cluster.ring.ConflictPage;
import io.cartwheel.cluster.ring.DepartedGateway;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.cluster.ring.Load;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberProfile;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.RefusedPeer;
import io.cartwheel.cluster.state.NodeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A ring of nodes named a, b, c...: partition p is owned by the p-th node, modulo their number, and
 * those after it. The first node is this one, until a test says otherwise.
 */
public final class FixedRing implements RingView {
  private volatile String missingQuorum;
  private static final int OWNERS = 3;

  private final List<NodeName> names = new ArrayList<>();
  private final Set<NodeName> unreachable = new TreeSet<>();
  private final Set<NodeName> lowDisks = new TreeSet<>();
  private final int partitions;
  private NodeName self;
  private String notReady;
  private volatile Ownership ownership;

  /** What the nodes' heartbeats have carried. */
  public final Map<NodeName, byte[]> applicationStates = new ConcurrentHashMap<>();

  public int compactions;
  public int scrubs;
  public volatile ConflictsView conflicts =
      (database, cursor, limit, done) ->
          done.accept(new Result<>(new ConflictPage(List.of(), ConflictPage.END), null));
  private final UsageView usage = new NoUsage();
  private final KeySample sample = new KeySample();
  public final FixedHints hints = new FixedHints();
  public final FixedRepair repair = new FixedRepair();
  public final FixedAdmin admin =
      new FixedAdmin(() -> members().stream().map(Peer::member).toList(), this::table);

  public FixedRing(int nodes, int partitions) {
    for (int i = 0; i < nodes; i++) {
      names.add(new NodeName(String.valueOf((char) ('a' + i))));
    }
    this.partitions = partitions;
    this.self = names.get(0);
    this.ownership = newOwnership();
  }

  /** From now on this node is the one with this name. */
  public void self(String name) {
    self = new NodeName(name);
    ownership = newOwnership();
  }

  /** From now on there is no table, for this reason; null ends it. */
  public void notReady(String reason) {
    notReady = reason;
  }

  public void unreachable(String name) {
    unreachable.add(new NodeName(name));
  }

  public void reachable(String name) {
    unreachable.remove(new NodeName(name));
  }

  public void diskLow(String name) {
    lowDisks.add(new NodeName(name));
  }

  @Override
  public boolean isInMinority() {
    List<Peer> all = members();
    return 2 * all.stream().filter(Peer::reachable).count() < all.size();
  }

  @Override
  public String clusterName() {
    return "test";
  }

  @Override
  public NodeName self() {
    return self;
  }

  @Override
  public Ownership ownership() {
    return notReady == null ? ownership : null;
  }

  private Ownership newOwnership() {
    List<PartitionTable.Entry> entries = new ArrayList<>();
    for (int p = 0; p < partitions; p++) {
      List<NodeName> owners = owners(p);
      entries.add(new PartitionTable.Entry(1, owners.get(0), owners, owners));
    }
    return new Ownership(
        self, new PartitionTable(entries), members().stream().map(Peer::member).toList());
  }

  private List<NodeName> owners(int partition) {
    List<NodeName> owners = new ArrayList<>();
    for (int i = 0; i < Math.min(OWNERS, names.size()); i++) {
      owners.add(names.get((partition + i) % names.size()));
    }
    return owners;
  }

  @Override
  public long clusterId() {
    return 1;
  }

  @Override
  public NodeState state() {
    return condition ->
        switch (condition) {
          case NO_RING -> notReady;
          case NO_QUORUM -> missingQuorum;
          default -> null;
        };
  }

  /** From now on the node has a table, but cannot serve. */
  public void loseQuorum(String reason) {
    missingQuorum = reason;
  }

  @Override
  public String notReadyReason() {
    return notReady;
  }

  @Override
  public List<Peer> members() {
    List<Peer> members = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      Member member =
          new Member(
              names.get(i),
              i,
              "127.0.0.1:1700" + i,
              "127.0.0.1:700" + i,
              "127.0.0.1:800" + i,
              "rack" + i,
              1);
      members.add(
          new Peer(
              member,
              !unreachable.contains(names.get(i)),
              lowDisks.contains(names.get(i)),
              i == 0 ? 0L : null,
              new Load(1_000, 64_000, 10L * i)));
    }
    return members;
  }

  private PartitionTable table() {
    return new PartitionTable(ownership().all().map(FixedRing::entry).toList());
  }

  private static PartitionTable.Entry entry(Owners owners) {
    return new PartitionTable.Entry(1, owners.holder(), owners.committed(), owners.target());
  }

  @Override
  public void setApplicationState(byte[] state) {
    applicationStates.put(self, state);
  }

  @Override
  public byte[] applicationState(NodeName member) {
    return applicationStates.get(member);
  }

  @Override
  public RingAdmin admin() {
    return admin;
  }

  @Override
  public HintsView hints() {
    return hints;
  }

  @Override
  public FlushesView flushes() {
    return new FlushesView() {
      @Override
      public void takeCutoff(Consumer<Cutoff> done) {
        done.accept(new Cutoff(Long.MAX_VALUE, () -> Long.MAX_VALUE, true));
      }

      @Override
      public void serveFlushes(Local local) {}

      @Override
      public void readKeyspaces(Consumer<Keyspaces> done) {
        done.accept(admin().keyspaces().inEffect());
      }

      @Override
      public void flushes(boolean stops, Consumer<SortedMap<NodeName, OfNode>> done) {
        done.accept(new TreeMap<>());
      }
    };
  }

  @Override
  public UsageView usage() {
    return usage;
  }

  @Override
  public HotKeysView hotKeys() {
    return new HotKeysView() {
      @Override
      public KeySample sample() {
        return sample;
      }

      @Override
      public void hotKeys(Consumer<HotKeys> done) {
        done.accept(new HotKeys(List.of(), Set.of()));
      }
    };
  }

  @Override
  public ConflictsView conflicts() {
    return conflicts;
  }

  @Override
  public void compact() {
    compactions++;
  }

  @Override
  public void scrub() {
    scrubs++;
  }

  @Override
  public RepairView repair() {
    return repair;
  }

  @Override
  public void followMemberProfiles(Consumer<List<MemberProfile>> listener) {}

  @Override
  public List<Gateway> gateways() {
    return List.of();
  }

  @Override
  public List<DepartedGateway> departedGateways() {
    return List.of();
  }

  @Override
  public boolean dismissGateway(String gateway) {
    return false;
  }

  @Override
  public boolean isGateway() {
    return false;
  }

  @Override
  public boolean lacksLease() {
    return false;
  }

  @Override
  public List<MemberProfile> memberProfiles() {
    return List.of();
  }

  @Override
  public void offerToGateways(ClientSettings settings) {}

  @Override
  public List<RefusedPeer> refusedPeers() {
    return List.of();
  }

  @Override
  public List<NodeName> seedNodes() {
    return List.of();
  }
}
