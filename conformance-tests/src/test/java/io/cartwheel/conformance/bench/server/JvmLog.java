package io.cartwheel.conformance.bench.server;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What JVMs have logged about their collector and their pauses. */
public record JvmLog(String text) {
  /** Collectors name their pauses differently, but each pause is a safepoint. */
  private static final Pattern SAFEPOINT =
      Pattern.compile("(?m)^\\[(\\d+)ms] Safepoint \"(\\w+)\".* Total: (\\d+) ns");

  private static final Pattern CONFIGURATION =
      Pattern.compile("(?m)] (Using .*|Version: \\S+|(?:Heap )?Max Capacity: .*)");

  /** A time in which all threads stood still, including the time to stop them. */
  public record Safepoint(String operation, long micros) {}

  /** Asynchronous, so that a busy disk does not lengthen the pauses. */
  static String options(String file) {
    return "-Xlog:async -Xlog:gc,gc+init,safepoint:file=" + file + ":timemillis:filecount=0";
  }

  /** The collector, the JDK and the heap. */
  public String configuration() {
    return CONFIGURATION
        .matcher(text)
        .results()
        .map(line -> line.group(1))
        .distinct()
        .collect(Collectors.joining("; "));
  }

  /** Those that ended between two times of the wall clock, the longest first. */
  public List<Safepoint> pauses(long fromMillis, long toMillis) {
    List<Safepoint> pauses = new ArrayList<>();
    for (Matcher line = SAFEPOINT.matcher(text); line.find(); ) {
      long millis = Long.parseLong(line.group(1));
      if (fromMillis <= millis && millis < toMillis) {
        pauses.add(
            new Safepoint(
                line.group(2), TimeUnit.NANOSECONDS.toMicros(Long.parseLong(line.group(3)))));
      }
    }
    pauses.sort(Comparator.comparingLong(Safepoint::micros).reversed());
    return pauses;
  }
}
