package io.cartwheel.cluster.kit;

import io.cartwheel.cluster.environment.EventLoop;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.transport.Network;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/**
 * The network between simulated nodes: connections that stand or break as real ones do, delays
 * drawn from the seed, addresses that can be cut off from each other, and directions in which
 * everything is lost without a word. Everything runs on the caller's thread.
 */
public final class VirtualNetwork {
  /** What becomes of messages on their way. */
  public interface Weather {
    /** Nothing is lost or doubled. */
    Weather FAIR =
        (from, to, message, fairDelayNanos) -> new Passage(List.of(fairDelayNanos), false);

    /**
     * @param fairDelayNanos drawn for this message
     */
    Passage passage(String from, String to, Message message, long fairDelayNanos);
  }

  /** Sees every message that leaves. */
  @FunctionalInterface
  public interface Observer {
    /**
     * @param arrives whether it is not lost on its way
     */
    void onSent(NodeName from, NodeName to, Message message, boolean arrives);
  }

  /**
   * One message's way.
   *
   * @param delaysNanos of each copy that arrives, none where it is lost
   * @param overtakes whether it may arrive before earlier ones of its connection
   */
  public record Passage(List<Long> delaysNanos, boolean overtakes) {}

  /**
   * What goes from one node to another takes time by its bytes. As in production a long message
   * travels in chunks, which short ones pass, and there is so much room for those under way.
   *
   * @param sizeBytes of a message
   * @param budgetBytes for what is on its way from one node to another
   * @param maxMessageBytes a longer one never finds room
   */
  public record Pipe(
      ToLongFunction<Message> sizeBytes,
      long bytesPerMilli,
      long budgetBytes,
      long maxMessageBytes) {
    private static final long NANOS_PER_MILLI = 1_000_000;

    long nanos(long bytes) {
      return bytes * NANOS_PER_MILLI / bytesPerMilli;
    }
  }

  private static final long MIN_DELAY_NANOS = 50_000;
  private static final long MAX_DELAY_NANOS = 500_000;

  final SimulatedTime time;
  private final SplittableRandom random;
  final UnaryOperator<Message> wire;
  Weather weather = Weather.FAIR;
  Observer observer = (from, to, message, arrives) -> {};
  Pipe pipe;

  /** Processes that are gone without a word, by address. */
  final SortedMap<String, VirtualLinks> vanished = new TreeMap<>();

  /** By the name of the machine, which several nodes can share. */
  final SortedMap<String, Integer> powerLosses = new TreeMap<>();

  final SortedMap<String, VirtualLinks> listening = new TreeMap<>();
  private final Set<String> cut = new TreeSet<>();
  final Set<String> muted = new TreeSet<>();
  private long sent;

  /**
   * @param wire what becomes of a message that is written out and read in again
   */
  public VirtualNetwork(SimulatedTime time, UnaryOperator<Message> wire) {
    this.time = time;
    this.random = time.newRandom();
    this.wire = wire;
  }

  /**
   * The network as a process sees it.
   *
   * @param loops one for each shard
   */
  public Network forProcess(EventLoop control, List<? extends EventLoop> loops) {
    return (self, clock, listener, gate) ->
        forProcessAt(self.peerAddress(), control, loops).open(self, clock, listener, gate);
  }

  /** The same for a process whose faults go by this address, whichever it announces. */
  public Network forProcessAt(String address, EventLoop control, List<? extends EventLoop> loops) {
    return (self, clock, listener, gate) ->
        new VirtualLinks(this, address, self, clock, listener, gate, control, List.copyOf(loops));
  }

  /** From now on messages take time and room by their bytes; null for none. */
  public void narrow(Pipe narrow) {
    pipe = narrow;
  }

  /** Hands a node a message as if a connected peer had sent it. */
  public void inject(String from, String to, Message message) {
    listening.get(to).inject(listening.get(from), message);
  }

  /** Who sees what is sent from now on. */
  public void observe(Observer present) {
    observer = present;
  }

  /** What becomes of messages from now on. */
  public void setWeather(Weather present) {
    weather = present;
  }

  /**
   * The machine at the address is gone, and nobody is told: what is sent there is lost, until a
   * peer gives up or somebody listens there again.
   */
  public void vanish(String address) {
    VirtualLinks there = listening.remove(address);
    if (there != null) {
      there.fallSilent();
      vanished.put(address, there);
    }
  }

  /** Whoever listens at the address is gone; its peers learn of it as of a reset connection. */
  public void kill(String address) {
    VirtualLinks there = listening.get(address);
    if (there != null) {
      there.close();
    }
  }

  /** Breaks what connects the two, and keeps it so until {@link #heal}. */
  public void cut(String one, String other) {
    cut.add(pair(one, other));
    VirtualLinks a = listening.get(one);
    VirtualLinks b = listening.get(other);
    if (a != null && b != null) {
      a.unlink(b);
    }
  }

  /** From now on what the first sends to the second is lost, and nobody is told. */
  public void mute(String from, String to) {
    muted.add(from + ">" + to);
  }

  /**
   * From now on messages are lost, doubled and late.
   *
   * @param lossRate this part is lost without a word
   * @param doubleRate this part arrives again, much later perhaps
   * @param slowMillis one of a hundred is late by up to this much, and all behind it on its way
   */
  public void worsen(double lossRate, double doubleRate, long slowMillis) {
    long slowNanos = slowMillis * 1_000_000;
    weather =
        (from, to, message, fairDelayNanos) -> {
          List<Long> delays = new ArrayList<>(2);
          boolean slow = slowNanos > 0 && random.nextInt(100) == 0;
          long delay = slow ? MAX_DELAY_NANOS + random.nextLong(slowNanos) : fairDelayNanos;
          if (random.nextDouble() >= lossRate) {
            delays.add(delay);
          }
          if (random.nextDouble() < doubleRate) {
            delays.add(delay + random.nextLong(2 * MAX_DELAY_NANOS + slowNanos));
          }
          return new Passage(delays, false);
        };
  }

  /** No cut and nothing muted any more, and fair weather. */
  public void heal() {
    weather = Weather.FAIR;
    restoreLinks();
  }

  /** Ends all cuts and muted directions, and keeps the weather. */
  public void restoreLinks() {
    cut.clear();
    muted.clear();
  }

  void onSent() {
    sent++;
  }

  /** Messages that have left so far. */
  public long sent() {
    return sent;
  }

  private static String pair(String one, String other) {
    return one.compareTo(other) < 0 ? one + "|" + other : other + "|" + one;
  }

  boolean passes(String one, String other) {
    return !cut.contains(pair(one, other))
        && !muted.contains(one + ">" + other)
        && !muted.contains(other + ">" + one);
  }

  long delay() {
    return random.nextLong(MIN_DELAY_NANOS, MAX_DELAY_NANOS);
  }
}
