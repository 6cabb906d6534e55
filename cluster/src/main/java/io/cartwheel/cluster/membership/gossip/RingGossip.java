package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.environment.Clock;
import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.membership.stored.RingNotes;
import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.message.Control.AskEntry;
import io.cartwheel.cluster.message.Control.AskTable;
import io.cartwheel.cluster.message.Control.CompareRing;
import io.cartwheel.cluster.message.Control.TellRestore;
import io.cartwheel.cluster.message.Control.TellRing;
import io.cartwheel.cluster.message.Control.TellTable;
import io.cartwheel.cluster.ring.ClusterIdentity;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.NodeNames;
import io.cartwheel.cluster.ring.PartitionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the nodes tell each other of the ring while it changes, and what this one writes down of it.
 *
 * <p>What a peer could tell again is used at once, and written down with what comes soon after. An
 * entry that this node {@linkplain #decide changes} itself is on its disk before anybody hears of
 * it: if it forgot that it has given a partition away, it would serve what is another's. Messages
 * may be lost, and in a large ring not all are told; so heartbeats carry a digest of what each node
 * knows, and those that know something else tell each other the difference. On the control loop,
 * unless a method says otherwise.
 */
public final class RingGossip {
  private static final Logger log = LoggerFactory.getLogger(RingGossip.class);

  /** What a peer could tell again is written down so much later. */
  private static final int GATHER_MILLIS = 200;

  /** New entries wait this long for the others of their group, to be told in one message. */
  private static final int LINGER_MILLIS = 1;

  /** A peer is not asked for the same entry again before this has passed. */
  private static final long ASK_NANOS = 5_000_000;

  /** So many peers are told news at once. */
  private static final int MAX_TOLD = 32;

  /** How often a node that is not in the ring asks for all of it, in case it was let in. */
  private static final int TICKS_PER_TABLE = 8;

  /** So many ticks in a row a plan must be broken. */
  private static final int BROKEN_TICKS = 4;

  /** The node, as this sees it. */
  public interface Host {
    MembershipView view();

    /** What is known has changed, but nobody's ring has. */
    void publish();

    /** The ring has changed. */
    void publishRing();

    /** The peers that are connected. */
    SortedSet<NodeName> connected();

    void send(NodeName peer, Control message);

    void disconnect(NodeName peer, String reason);
  }

  private final NodeName self;
  private final ClusterBootstrap bootstrap;
  private final Host host;
  private final EventLoop loop;
  private final Clock clock;
  private final RingNotes notes;

  /** What this node has decided on and is being written down. */
  private final SortedMap<Integer, PartitionTable.Entry> decided = new TreeMap<>();

  private final SortedMap<Integer, PartitionTable.Entry> untold = new TreeMap<>();

  /** When a peer was last asked for a partition's entry, so that thousands of requests ask once. */
  private final AtomicLongArray askedNanos;

  /** How many times in a row a peer's heartbeat has told of another ring than this node knows. */
  private final SortedMap<NodeName, Integer> differing = new TreeMap<>();

  private int ticks;
  private int brokenTicks;

  /** How many times a peer was told news. */
  private int told;

  private boolean writeComes;
  private boolean publishComes;

  /**
   * @param io runs what waits for the disk
   */
  public RingGossip(
      NodeName self,
      ClusterBootstrap bootstrap,
      Host host,
      Memory memory,
      EventLoop loop,
      Clock clock,
      Executor io,
      int partitions) {
    this.self = self;
    this.bootstrap = bootstrap;
    this.host = host;
    this.loop = loop;
    this.clock = clock;
    this.notes = new RingNotes(memory, loop, io, () -> bootstrap.recollection().with(decided));
    this.askedNanos = new AtomicLongArray(partitions);
  }

  /** Whom this node has met has changed, but not the ring. */
  public void onMet() {
    notes.write();
  }

  /**
   * The ring has changed, and a crash may undo that: others know it, or can do without. Only the
   * first one is on the disk before it is used.
   */
  public void onLearned() {
    if (host.view().table() == null) {
      notes.writeNow();
      host.publishRing();
      return;
    }
    if (!publishComes) {
      publishComes = true;
      loop.execute(() -> {
        publishComes = false;
        host.publishRing();
      });
    }
    if (!writeComes) {
      writeComes = true;
      loop.schedule(
          GATHER_MILLIS,
          () -> {
            writeComes = false;
            notes.write();
          });
    }
  }

  /**
   * Makes a change, and tells the peers of it.
   *
   * @param step returns whether it has changed anything
   */
  public boolean change(BooleanSupplier step) {
    RingKnowledge before = bootstrap.knowledge();
    if (!step.getAsBoolean()) {
      return false;
    }
    RingKnowledge now = bootstrap.knowledge();
    if (now != null) {
      onLearned();
      tell(before == null ? bootstrap.statement() : now.since(before));
    }
    return true;
  }

  /** In a large ring others hear of it a moment later, when they compare what they know. */
  private void tell(Control news) {
    NodeNames gateways = host.view().gateways();
    gateways.inOrder().forEach(gateway -> host.send(gateway, news));
    List<NodeName> peers =
        host.connected().stream().filter(peer -> !gateways.contains(peer)).toList();
    for (int i = 0; i < Math.min(peers.size(), MAX_TOLD); i++) {
      host.send(peers.get(told++ % peers.size()), news);
    }
  }

  /** What a peer is told or asked when it has connected, or knows something else for longer. */
  public Control greeting() {
    if (bootstrap.withholdsStatement()) {
      return new AskTable();
    }
    return bootstrap.table() == null
        ? bootstrap.statement()
        : new CompareRing(bootstrap.origin(), host.view().digest().blocks());
  }

  /** A peer tells of the ring, or asks. */
  public void onMessage(NodeName from, Control message) {
    if (message instanceof TellTable told) {
      act(from, bootstrap.onTold(from, told));
      if (told.table() != null && bootstrap.identity().isCopy()) {
        // The sender may just have founded the cluster that this copy waits for.
        host.send(from, bootstrap.statement());
      }
    } else if (message instanceof AskTable) {
      if (!bootstrap.withholdsStatement()) {
        host.send(from, bootstrap.statement());
      }
    } else if (message instanceof TellRestore told) {
      act(from, bootstrap.onTold(from, told));
      answerCopy(from, told);
    } else if (message instanceof TellRing told) {
      onTold(from, told);
    } else if (message instanceof CompareRing asked) {
      onCompare(from, asked);
    } else if (message instanceof AskEntry asked) {
      PartitionTable table = bootstrap.table();
      if (table != null && asked.partition() < table.partitions()) {
        host.send(from, entry(asked.partition(), table.entry(asked.partition())));
      }
    }
  }

  /**
   * A member tells a copy which cluster to join; a node with an empty directory, that it is empty.
   */
  private void answerCopy(NodeName from, TellRestore told) {
    ClusterIdentity own = bootstrap.identity();
    if (told.identity().isCopy() && !own.isCopy()) {
      host.send(from, own.id() == 0 ? bootstrap.statement() : new TellRestore(own, null));
    }
  }

  private TellRing entry(int partition, PartitionTable.Entry entry) {
    return new TellRing(bootstrap.origin(), List.of(), new TreeMap<>(Map.of(partition, entry)));
  }

  private void onTold(NodeName from, TellRing told) {
    act(from, bootstrap.onTold(told));
    RingKnowledge now = bootstrap.knowledge();
    if (now == null) {
      // It may have been let in.
      if (!told.seats().isEmpty()) {
        host.send(from, new AskTable());
      }
    } else if (told.origin() == now.origin()) {
      sendUnlessEmpty(from, now.betterThan(told));
    }
  }

  private void onCompare(NodeName from, CompareRing asked) {
    RingKnowledge now = bootstrap.knowledge();
    if (now == null) {
      host.send(from, new AskTable());
    } else if (asked.origin() != now.origin()) {
      act(from, ClusterBootstrap.Told.OTHER_RING);
    } else {
      sendUnlessEmpty(from, now.unlike(host.view().digest(), asked.blocks()));
    }
  }

  private void sendUnlessEmpty(NodeName to, TellRing news) {
    if (!news.seats().isEmpty() || !news.entries().isEmpty()) {
      host.send(to, news);
    }
  }

  private void act(NodeName from, ClusterBootstrap.Told whatCame) {
    switch (whatCame) {
      case NOTHING -> {}
      case RING_CHANGED -> onLearned();
      case WAITING -> host.publish();
      // Both had no cluster when they connected; the next handshake refuses, and logs why.
      case OTHER_RING -> host.disconnect(from, "it belongs to another cluster");
    }
  }

  /** A peer's heartbeat says what it knows. */
  public void onDigest(NodeName peer, long digest) {
    if (digest == 0 || digest == host.view().digest().all()) {
      differing.remove(peer);
    } else {
      differing.merge(peer, 1, Integer::sum);
    }
  }

  /**
   * If peers have known something else for longer, compares with one of them; which one depends on
   * the node, so that not all ask the same.
   */
  public void onTick() {
    ticks++;
    differing.keySet().retainAll(host.connected());
    List<NodeName> others = new ArrayList<>();
    differing.forEach((peer, times) -> {
      if (times > 1) {
        others.add(peer);
      }
    });
    if (others.isEmpty()) {
      return;
    }
    NodeName peer = others.get(Math.floorMod(self.hashCode() + ticks, others.size()));
    if (bootstrap.table() != null) {
      differing.remove(peer);
      host.send(peer, greeting());
    } else if (ticks % TICKS_PER_TABLE == 0) {
      host.send(peer, new AskTable());
    }
  }

  /**
   * An administrator's word about a node that is known.
   *
   * @param done run once it is on the disk
   */
  public void say(MemberState state, Runnable done) {
    change(() -> bootstrap.onWord(state) == ClusterBootstrap.Told.RING_CHANGED);
    notes.write(done);
  }

  /**
   * Makes all that is planned so, and plans where the partitions go.
   *
   * @param done run once it is on the disk
   */
  public void commit(Runnable done) {
    change(() -> {
      bootstrap.commit();
      return true;
    });
    notes.write(done);
  }

  /**
   * Changes these seats alone, and plans where the partitions go. Peers hear of both at once.
   *
   * @param done run once it is on the disk
   */
  public void enact(List<MemberState> seats, Runnable done) {
    change(() -> {
      seats.forEach(bootstrap::onWord);
      bootstrap.plan();
      return true;
    });
    notes.write(done);
  }

  /** Plans anew where the plan has been broken for a while: who has made it may be telling it. */
  public void mendPlan() {
    brokenTicks = bootstrap.isPlanBroken() ? brokenTicks + 1 : 0;
    if (brokenTicks == BROKEN_TICKS) {
      brokenTicks = 0;
      log.info("plans that were made apart have met: the partitions are placed anew");
      plan();
    }
  }

  /** Plans where the partitions go. */
  public void plan() {
    change(() -> {
      bootstrap.plan();
      return true;
    });
  }

  /** Runs the task once what is known now is on the disk. */
  public void store(Runnable done) {
    notes.write(done);
  }

  /**
   * There is a later entry, which a crash may undo; from any thread.
   *
   * @param isNews whether the peers do not know it
   */
  public void onEntry(int partition, PartitionTable.Entry entry, boolean isNews) {
    loop.execute(() -> {
      if (bootstrap.onEntry(partition, entry) == ClusterBootstrap.Told.RING_CHANGED) {
        onLearned();
        if (isNews) {
          tellSoon(partition, entry);
        }
      }
    });
  }

  private void tellSoon(int partition, PartitionTable.Entry entry) {
    if (untold.isEmpty()) {
      loop.schedule(
          LINGER_MILLIS,
          () -> {
            tell(new TellRing(bootstrap.origin(), List.of(), new TreeMap<>(untold)));
            untold.clear();
          });
    }
    untold.put(partition, entry);
  }

  /** As {@link io.cartwheel.cluster.shard.Ring#change}; from any thread. */
  public void decide(int partition, PartitionTable.Entry entry) {
    loop.execute(() -> {
      decided.put(partition, entry);
      notes.write(() -> {
        decided.remove(partition, entry);
        onEntry(partition, entry, true);
      });
    });
  }

  /** A peer knows a later entry of a partition than this node; from any thread. */
  public void ask(NodeName peer, int partition) {
    if (partition < 0 || partition >= askedNanos.length()) {
      return;
    }
    long now = clock.monotonicNanos();
    long last = askedNanos.get(partition);
    if (last == 0 || now - last > ASK_NANOS) {
      askedNanos.set(partition, now);
      loop.execute(() -> host.send(peer, new AskEntry(partition)));
    }
  }
}
