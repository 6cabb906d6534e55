package io.cartwheel.storage.contract;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * A successful system call, as strace records it. Tracing works for any engine, also for one in
 * native code, and needs no privileges.
 *
 * @param words the arguments, and then the result
 */
@NullMarked
record SystemCall(String name, List<String> words) {
  /** Those with a question mark exist only on some processors. */
  private static final String TRACED =
      "?open,openat,lseek,write,pwrite64,ftruncate,fsync,fdatasync,?mkdir,mkdirat,?rmdir,?unlink,"
          + "unlinkat,?rename,?renameat,renameat2,?link,linkat";

  private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");

  /** The words before a command whose calls are to be recorded in a file. */
  static List<String> tracer(Path trace) {
    return List.of(
        "strace",
        "-fzyxxqq",
        "--seccomp-bpf",
        "-s16777216",
        "-esignal=none",
        "-etrace=" + TRACED,
        "-o" + trace);
  }

  /** The calls that concern a directory, and the writes to standard output. */
  static List<SystemCall> read(Path trace, Path directory) throws IOException {
    String escaped = ESCAPES.formatHex(directory.toString().getBytes(UTF_8));
    try (Stream<String> lines = Files.lines(trace)) {
      return lines
          .filter(line -> line.contains(" write(1<") || line.contains(escaped))
          .map(SystemCall::parse)
          .toList();
    }
  }

  /** A line is {@code pid name(argument, ...) = result}, with all strings in hexadecimal. */
  private static SystemCall parse(String line) {
    int open = line.indexOf('(');
    int equals = line.lastIndexOf(" = ");
    List<String> words =
        new ArrayList<>(
            List.of(line.substring(open + 1, line.lastIndexOf(')', equals)).split(", ")));
    words.removeIf(word -> word.startsWith("AT_FDCWD"));
    words.add(line.substring(equals + " = ".length()));
    return new SystemCall(line.substring(line.indexOf(' '), open).strip(), words);
  }

  boolean isSync() {
    return name.endsWith("sync");
  }

  int writtenBytes() {
    return name.contains("write") ? result() : 0;
  }

  boolean isOutput() {
    return name.equals("write") && number(0) == 1;
  }

  /** A number, or a descriptor without its path. */
  int number(int index) {
    return Integer.parseInt(words.get(index).replaceFirst("<.*", ""));
  }

  int result() {
    return number(words.size() - 1);
  }

  byte[] bytes(int index) {
    String quoted = words.get(index);
    return ESCAPES.parseHex(quoted.substring(1, quoted.length() - 1));
  }

  String text(int index) {
    return new String(bytes(index), UTF_8);
  }
}
