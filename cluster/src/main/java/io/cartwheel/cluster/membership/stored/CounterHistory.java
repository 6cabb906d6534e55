package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.environment.Memory;
import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.message.Control.DiskCounter;
import io.cartwheel.cluster.message.Control.SeenCounter;
import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The values that a data directory's counter has had, and the latest ones of the peers' counters.
 *
 * <p>A plain number would not do: a copy that runs for a while without a certain peer would count
 * past what that peer remembers. So each value names its process, and the directory keeps the last
 * value of each recent process.
 */
public final class CounterHistory {
  public static final String MEMORY_NAME = "counter";

  /** Of an older process, a value can no longer be judged. */
  private static final int MAX_PROCESSES = 64;

  private static final int MAX_DIRECTORIES_PER_PEER = 8;
  private static final int FORMAT = DataFormat.DISK_COUNTER.only();

  /** The oldest first, here and for each peer. */
  private final List<DiskCounter> own = new ArrayList<>();

  private final SortedMap<NodeName, List<DiskCounter>> peers = new TreeMap<>();
  private long inSyncMillis;

  public static CounterHistory read(Memory memory) {
    CounterHistory history = new CounterHistory();
    byte[] stored = memory.get(MEMORY_NAME);
    if (stored != null) {
      ByteReader in = new ByteReader(stored);
      int format = in.readByte();
      if (format != FORMAT) {
        throw new StartRefusedException(
            "the data directory's counter has format " + format + "; this version knows " + FORMAT);
      }
      history.inSyncMillis = in.readLong();
      history.own.addAll(in.readList(DiskCounter::read));
      for (int n = in.readCount(1); n > 0; n--) {
        history.peers.put(RingCodec.readName(in), new ArrayList<>(in.readList(DiskCounter::read)));
      }
    }
    return history;
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter().writeByte(FORMAT).writeLong(inSyncMillis);
    out.writeList(own, DiskCounter::write).writeVarint(peers.size());
    for (Map.Entry<NodeName, List<DiskCounter>> peer : peers.entrySet()) {
      RingCodec.writeName(out, peer.getKey());
      out.writeList(peer.getValue(), DiskCounter::write);
    }
    return out.toByteArray();
  }

  /** When the directory was last known to have missed no write, since 1970; 0 for never. */
  public long inSyncMillis() {
    return inSyncMillis;
  }

  public void onInSync(long clusterMillis) {
    inSyncMillis = clusterMillis;
  }

  /** Returns the next value. */
  public DiskCounter advance(long directory, long process) {
    DiskCounter last = own.isEmpty() ? DiskCounter.none(directory) : own.get(own.size() - 1);
    boolean isSameProcess = last.start() > 0 && last.process() == process;
    DiskCounter next =
        new DiskCounter(
            directory, last.start() + (isSameProcess ? 0 : 1), process, last.count() + 1);
    if (isSameProcess || own.size() == MAX_PROCESSES) {
      own.remove(isSameProcess ? own.size() - 1 : 0);
    }
    own.add(next);
    return next;
  }

  /** Whether a peer has seen this directory at a point that it has never reached. */
  public boolean isBehind(SeenCounter seen) {
    DiskCounter told = seen.counter();
    long oldestStart = own.isEmpty() ? 1 : own.get(0).start();
    return seen.isReplaced()
        || (told.start() >= oldestStart
            && own.stream()
                .noneMatch(last -> last.process() == told.process() && !last.isBefore(told)));
  }

  /** What is known of one of a peer's directories. */
  public SeenCounter seen(NodeName peer, long directory) {
    List<DiskCounter> known = peers.getOrDefault(peer, List.of());
    for (int i = 0; i < known.size(); i++) {
      if (known.get(i).directory() == directory) {
        return new SeenCounter(known.get(i), i < known.size() - 1);
      }
    }
    return new SeenCounter(DiskCounter.none(directory), false);
  }

  /** Returns whether the value is news. */
  public boolean onTold(NodeName peer, DiskCounter told) {
    SeenCounter before = seen(peer, told.directory());
    if (before.isReplaced() || !before.counter().isBefore(told)) {
      return false;
    }
    List<DiskCounter> known = peers.computeIfAbsent(peer, name -> new ArrayList<>());
    known.remove(before.counter());
    known.add(told);
    if (known.size() > MAX_DIRECTORIES_PER_PEER) {
      known.remove(0);
    }
    return true;
  }

  public void retainPeers(Predicate<NodeName> isKnown) {
    peers.keySet().removeIf(isKnown.negate());
  }
}
