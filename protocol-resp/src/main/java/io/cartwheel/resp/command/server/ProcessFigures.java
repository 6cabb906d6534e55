package io.cartwheel.resp.command.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** What the system says about this process, mostly in {@code /proc}; zero where it does not. */
final class ProcessFigures {
  private static final int TICKS_PER_SECOND = 100;

  /** Of {@code /proc/self/stat}, counted after the process's name, which may contain anything. */
  private static final int USER_TICKS = 11;

  private static final int SYSTEM_TICKS = 12;

  private ProcessFigures() {}

  /** From the file that counts kilobytes: the others count pages, whose size varies by kernel. */
  static long residentBytes() {
    return bytesIn(read("/proc/self/status"), "VmRSS:");
  }

  static String userSeconds() {
    return seconds(stat(USER_TICKS));
  }

  static String systemSeconds() {
    return seconds(stat(SYSTEM_TICKS));
  }

  static long systemMemoryBytes() {
    return bytesIn(read("/proc/meminfo"), "MemTotal:");
  }

  /** The memory limit of the container, or else the machine's memory. */
  static long memoryLimitBytes() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getTotalMemorySize()
        : 0;
  }

  static long maxFileDescriptors() {
    return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
        ? unix.getMaxFileDescriptorCount()
        : 0;
  }

  /** The value of a line such as {@code MemTotal: 16 kB}; 0 if there is none. */
  static long bytesIn(String text, String label) {
    for (String line : text.split("\n", -1)) {
      if (line.startsWith(label)) {
        return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
      }
    }
    return 0;
  }

  private static String seconds(long ticks) {
    return String.format(Locale.ROOT, "%.6f", (double) ticks / TICKS_PER_SECOND);
  }

  private static long stat(int field) {
    String stat = read("/proc/self/stat");
    String[] fields = stat.substring(stat.lastIndexOf(')') + 1).trim().split(" ", -1);
    return fields.length > field ? Long.parseLong(fields[field]) : 0;
  }

  private static String read(String file) {
    try {
      return Files.readString(Path.of(file), ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
