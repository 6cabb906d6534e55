package io.cartwheel.cluster.transport.loop;

import io.cartwheel.cluster.environment.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The clock of this machine. */
public final class SystemClock implements Clock {
  private static final Path LOAD = Path.of("/proc/loadavg");
  private static final Pattern RUNNABLE = Pattern.compile("(\\d{1,9})/");

  /** Of the host, also in a container, because the count of threads is the host's too. */
  private static final long CORES = countCores();

  private static long countCores() {
    try (Stream<String> lines = Files.lines(Path.of("/proc/stat"))) {
      return lines.filter(line -> line.startsWith("cpu") && !line.startsWith("cpu ")).count();
    } catch (IOException | UncheckedIOException notLinux) {
      return 0;
    }
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long wallMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  /** The JDK offers only the load average, which takes a minute to follow a change. */
  @Override
  public double runnableThreadsPerCore() {
    if (CORES == 0) {
      return 0;
    }
    try {
      Matcher runnable = RUNNABLE.matcher(Files.readString(LOAD));
      return runnable.find() ? Double.parseDouble(runnable.group(1)) / CORES : 0;
    } catch (IOException unreadable) {
      return 0;
    }
  }
}
