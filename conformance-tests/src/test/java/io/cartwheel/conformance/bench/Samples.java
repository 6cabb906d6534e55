package io.cartwheel.conformance.bench;

import java.util.ArrayList;
import java.util.List;

/** Rounds of one measurement, each beside one of redis-server; what counts are the medians. */
final class Samples {
  private final List<Double> perSecond = new ArrayList<>();
  private final List<Double> ratios = new ArrayList<>();
  private final List<Double> ratiosToAlike = new ArrayList<>();
  private final List<Double> cpuMicros = new ArrayList<>();
  private final List<Double> compilerPercents = new ArrayList<>();

  /**
   * @param perSecond operations
   * @param cpuMicros of all servers together, for one operation
   * @param redisPerSecond operations of redis-server within the same seconds
   */
  void add(double perSecond, double cpuMicros, double redisPerSecond) {
    this.perSecond.add(perSecond);
    this.cpuMicros.add(cpuMicros);
    this.ratios.add(perSecond / redisPerSecond);
  }

  /** Adds to the latest round what a redis-server did in it that syncs as often. */
  void addAlike(double alikePerSecond) {
    ratiosToAlike.add(perSecond.get(perSecond.size() - 1) / alikePerSecond);
  }

  /** As {@link #ratio}, to the redis-server that syncs as often. */
  double ratioToAlike() {
    return median(ratiosToAlike);
  }

  void addCompilerPercent(double percent) {
    compilerPercents.add(percent);
  }

  double compilerPercent() {
    return median(compilerPercents);
  }

  double perSecond() {
    return median(perSecond);
  }

  /** To redis-server; of the rounds' ratios, since a busy machine is so for both. */
  double ratio() {
    return median(ratios);
  }

  double cpuMicros() {
    return median(cpuMicros);
  }

  /** The middle one, or the mean of the two in the middle; not a number where there is none. */
  static double median(List<Double> values) {
    if (values.isEmpty()) {
      return Double.NaN;
    }
    List<Double> sorted = values.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
  }
}
