package io.cartwheel.cluster.simulate;

import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.kit.FaultInjector.Link;
import io.cartwheel.cluster.kit.SimulatedMachine;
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
  private final FaultInjector<SimulatedMachine<?>> injector;
  private final List<Machine> machines;
  private final Weather weather;
  private final Calm calm;
  private final Storms.Watcher watcher;

  LinkFaults(
      SplittableRandom random,
      FaultInjector<SimulatedMachine<?>> injector,
      List<Machine> machines,
      Weather weather,
      Calm calm,
      Storms.Watcher watcher) {
    this.random = random;
    this.injector = injector;
    this.machines = machines;
    this.weather = weather;
    this.calm = calm;
    this.watcher = watcher;
  }

  /** Two groups of nodes lose their connections. */
  void split() {
    List<SimulatedMachine<?>> one = new ArrayList<>();
    List<SimulatedMachine<?>> other = new ArrayList<>();
    machines.forEach(machine -> (random.nextBoolean() ? one : other).addAll(nodesOf(machine)));
    record(Fault.SPLIT, injector.cut(one, other));
  }

  /** A node loses its connections to some others. */
  void cutOff(Machine machine) {
    for (Machine other : machines) {
      if (other != machine && random.nextInt(3) > 0) {
        record(Fault.CUT, injector.cut(nodesOf(machine), nodesOf(other)));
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
    calm.endSlowness(Storms.feltNanos(Fault.SLOW_LINK));
  }

  /** What the first sends to the second is lost from now on. */
  void mute(Machine from, Machine to) {
    record(Fault.ONE_WAY, injector.mute(nodesOf(from), nodesOf(to)));
  }

  /** Nothing reaches or leaves a machine any more. */
  void silence(Machine machine) {
    record(Fault.SILENCED, injector.silence(nodesOf(machine)));
  }

  private List<SimulatedMachine<?>> nodesOf(Machine machine) {
    return injector.machineOf(machine);
  }

  private void record(Fault fault, List<Link> links) {
    links.forEach(link -> calm.begin(fault, new Way(link.from(), link.to())));
  }
}
