package io.cartwheel.resp.metrics;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * When something took longer than latency-monitor-threshold, as LATENCY shows it: of each second
 * the longest time. Safe for use by all threads.
 */
public final class LatencyEvents {
  /** So many samples of each event are kept, the latest ones. */
  private static final int MAX_SAMPLES = 160;

  private final Map<String, Series> events = new TreeMap<>();

  /**
   * The longest time of one second.
   *
   * @param seconds since 1970
   */
  public record Sample(long seconds, long millis) {}

  /**
   * What is known of one event.
   *
   * @param samples the oldest first; at least one
   * @param maxMillis the longest time ever
   */
  public record Event(String name, List<Sample> samples, long maxMillis) {
    public Event {
      samples = List.copyOf(samples);
    }

    public Sample latest() {
      return samples.get(samples.size() - 1);
    }
  }

  private static final class Series {
    private final ArrayDeque<Sample> samples = new ArrayDeque<>();
    private long maxMillis;

    private void add(Sample sample) {
      Sample last = samples.peekLast();
      if (last != null && last.seconds == sample.seconds) {
        samples.removeLast();
        samples.add(last.millis > sample.millis ? last : sample);
      } else {
        samples.add(sample);
      }
      if (samples.size() > MAX_SAMPLES) {
        samples.removeFirst();
      }
      maxMillis = Math.max(maxMillis, sample.millis);
    }
  }

  /**
   * @param event one of a few names
   */
  public synchronized void add(String event, long wallMillis, long tookMillis) {
    events
        .computeIfAbsent(event, name -> new Series())
        .add(new Sample(wallMillis / 1000, tookMillis));
  }

  /** All that have happened, in order of their names. */
  public synchronized List<Event> all() {
    List<Event> all = new ArrayList<>();
    events.forEach((name, series) ->
        all.add(new Event(name, new ArrayList<>(series.samples), series.maxMillis)));
    return all;
  }

  /** Forgets an event; returns whether it was known. */
  public synchronized boolean reset(String event) {
    return events.remove(event) != null;
  }
}
