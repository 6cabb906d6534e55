package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A file of users in Redis's format: {@code user NAME RULE...} on each line. Waits for the disk.
 */
final class AclFile {
  /** More would not fit into the system database. */
  private static final long MAX_BYTES = 32 << 20;

  private AclFile() {}

  /**
   * @throws RuleException for the first line that is wrong, or if the file cannot be read
   */
  static Map<String, User> read(Path file, RuleContext context) throws RuleException {
    List<String> lines = linesOf(file);
    Map<String, User> users = new TreeMap<>();
    for (int i = 0; i < lines.size(); i++) {
      List<String> words = Words.split(lines.get(i));
      try {
        if (!words.isEmpty() && !words.get(0).startsWith("#")) {
          add(words, users, context);
        }
      } catch (RuleException e) {
        throw new RuleException(file + ":" + (i + 1) + ": " + e.getMessage());
      }
    }
    return users;
  }

  private static List<String> linesOf(Path file) throws RuleException {
    String reason;
    try {
      if (Files.size(file) <= MAX_BYTES) {
        return Files.readAllLines(file, ISO_8859_1);
      }
      reason = "it is larger than " + (MAX_BYTES >> 20) + " MiB";
    } catch (IOException e) {
      reason = reasonOf(e);
    }
    throw new RuleException("Error loading ACLs, opening file '" + file + "': " + reason);
  }

  /** An error gives the position of a rule and not its text, which may be a mistyped password. */
  private static void add(List<String> words, Map<String, User> users, RuleContext context)
      throws RuleException {
    if (words.size() < 2 || !words.get(0).equals("user") || !Words.isOne(words.get(1))) {
      throw new RuleException("the line should start with user keyword followed by the username");
    }
    String name = words.get(1);
    if (users.containsKey(name)) {
      throw new RuleException("Duplicate user '" + name + "' found");
    }
    List<String> rules = Words.withSelectorsJoined(words.subList(2, words.size()));
    User user = User.created(0, context);
    for (int i = 0; i < rules.size(); i++) {
      try {
        user = user.with(rules.get(i), context);
      } catch (RuleException e) {
        throw new RuleException("rule " + (i + 1) + " of user '" + name + "': " + e.getMessage());
      }
    }
    users.put(name, user.named(name, context.settings()));
  }

  /** Replaces the file atomically, by one that only its owner can read. */
  static void write(Path file, List<String> lines) throws IOException {
    Path target = Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    Path directory = target.resolveSibling(".");
    Path temporary = Files.createTempFile(directory, "acl", ".tmp");
    try {
      Files.write(temporary, lines, ISO_8859_1);
      sync(temporary);
      Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
      sync(directory);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** The message of some exceptions is only the path. */
  static String reasonOf(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "No such file or directory";
    }
    return failure instanceof AccessDeniedException
        ? "Permission denied"
        : String.valueOf(failure.getMessage());
  }
}
