package io.cartwheel.storage.divided;

import io.cartwheel.storage.DataDirectory;
import io.cartwheel.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What a directory knows of its division, in lines: the legacy rule, the rule, and whether all
 * engines have been made. Release 0.1.0 neither writes nor reads the second line.
 */
final class Rule {
  /** Of everything that several engines have in common. */
  static final int FORMAT_VERSION = 1;

  private static final String FILE = "RULE";
  private static final String RULE_PREFIX = "rule: ";
  private static final String MADE = "made";

  private Rule() {}

  /**
   * Begins a new directory, or checks an old one.
   *
   * @return whether all engines have been made
   * @throws StorageException where the directory has another rule
   */
  static boolean check(DataDirectory directory, Division division) throws IOException {
    Path file = directory.data().resolve(FILE);
    if (!Files.exists(file)) {
      write(directory.data(), division, false);
      return false;
    }
    List<String> lines = Files.readString(file).lines().toList();
    if (lines.isEmpty()) {
      throw new IOException(file + " is empty");
    }
    boolean isLegacy = lines.size() < 2 || !lines.get(1).startsWith(RULE_PREFIX);
    String recorded = isLegacy ? lines.get(0) : lines.get(1).substring(RULE_PREFIX.length());
    String wanted = isLegacy ? division.legacyRule() : division.rule();
    if (!recorded.equals(wanted)) {
      throw new StorageException(
          directory.path()
              + " was made with the engines "
              + recorded
              + ", and now they are to be "
              + wanted
              + "; set them as they were, or empty the directory: the node then gets all rows from"
              + " the others");
    }
    if (isLegacy) {
      write(directory.data(), division, lines.contains(MADE));
    }
    return lines.contains(MADE);
  }

  static void write(Path data, Division division, boolean isMade) throws IOException {
    String rules = division.legacyRule() + "\n" + RULE_PREFIX + division.rule() + "\n";
    DataDirectory.replace(data, FILE, rules + (isMade ? MADE + "\n" : ""));
  }
}
