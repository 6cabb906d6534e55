package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.VirtualNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** What goes wrong between nodes: connections that break, and links that are silent or slow. */
final class LinkFaults {
  private static final long MILLI = 1_000_000;

  /** Around every timeout there is; most often just past that of an attempt. */
  private static final List<Integer> SLOW_MILLIS =
      List.of(75, 150, 300, 320, 320, 400, 500, 500, 700, 1_000);

  private final SplittableRandom random;
  private final VirtualNetwork network;
  private final List<Machine> machines;
  private final Weather weather;
  private final Calm calm;
  private final FaultInjector.Watcher watcher;

  LinkFaults(
      SplittableRandom random,
      VirtualNetwork network,
      List<Machine> machines,
      Weather weather,
      Calm calm,
      FaultInjector.Watcher watcher) {
    this.random = random;
    this.network = network;
    this.machines = machines;
    this.weather = weather;
    this.calm = calm;
    this.watcher = watcher;
  }

  /** Two groups of nodes lose their connections. */
  void split() {
    List<Machine> one = new ArrayList<>();
    List<Machine> other = new ArrayList<>();
    machines.forEach(machine -> (random.nextBoolean() ? one : other).add(machine));
    for (Machine a : one) {
      other.forEach(b -> cut(Fault.SPLIT, a, b));
    }
  }

  /** A node loses its connections to some others. */
  void cutOff(Machine machine) {
    for (Machine other : machines) {
      if (other != machine && random.nextInt(3) > 0) {
        cut(Fault.CUT, machine, other);
      }
    }
  }

  /** What the first sends to the second is late from now on. */
  void slowDown(Machine from, Machine to) {
    if (from != to) {
      long nanos = SLOW_MILLIS.get(random.nextInt(SLOW_MILLIS.size())) * MILLI;
      Way way = Way.between(from, to);
      weather.slow.put(way, nanos);
      calm.slowDown(way);
      watcher.onSlowed(from, to);
    }
  }

  /** Rows that the first sends to the second to be merged are lost from now on. */
  void unmerge(Machine from, Machine to) {
    weather.unmerged.add(Way.between(from, to));
    calm.begin(Fault.UNMERGED, Way.between(from, to));
  }

  /** No link is slow any more, and all rows arrive. */
  void speedUp() {
    weather.slow.clear();
    weather.unmerged.clear();
    calm.endSlowness(FaultInjector.feltNanos(Fault.SLOW_LINK));
  }

  private void cut(Fault fault, Machine one, Machine other) {
    network.cut(one.address(), other.address());
    calm.begin(fault, Way.between(one, other));
  }

  /** What the first sends to the second is lost from now on. */
  void mute(Fault fault, Machine from, Machine to) {
    network.mute(from.address(), to.address());
    calm.begin(fault, Way.between(from, to));
  }

  /** Nothing reaches or leaves a node any more. */
  void silence(Machine machine) {
    for (Machine other : machines) {
      if (other != machine) {
        mute(Fault.SILENCED, machine, other);
        mute(Fault.SILENCED, other, machine);
      }
    }
  }
}
