package io.cartwheel.server.doctor;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.NodeClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds keyspaces whose prefix is probably a mistake, so that their settings apply to no key. */
public final class PrefixCheck {
  private static final Pattern SETTING =
      Pattern.compile("(?s)keyspaces\\.(?:db(\\d+)\\.)?\"(.+)\"");
  private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):");
  private static final String PAGE_KEYS = "1000";

  /** Keys are in the order of their hashes, so this many pages are a fair sample of a database. */
  private static final int MAX_PAGES = 100;

  private PrefixCheck() {}

  /**
   * Checks the keyspaces of a cluster. The search for keys is left out if the node refuses it, as
   * for a user without SCAN.
   */
  public static List<Finding> run(NodeClient node) throws IOException {
    List<String> settings = node.items("CONFIG", "GET", "keyspaces.*");
    List<Finding> findings = new ArrayList<>();
    for (String item : settings) {
      Matcher setting = SETTING.matcher(item);
      if (setting.matches()) {
        check(node, setting.group(2), setting.group(1)).ifPresent(findings::add);
      }
    }
    return findings;
  }

  /**
   * @param database null for all
   */
  public static Optional<Finding> check(NodeClient node, String prefix, @Nullable String database)
      throws IOException {
    String subject =
        "the prefix of keyspace '"
            + prefix.replaceAll("\\p{C}", "?")
            + "'"
            + (database == null ? "" : " in database " + database);
    if (prefix.endsWith("*")) {
      return Optional.of(
          Finding.warning(
              subject + " is no pattern, so its * matches only a *",
              "Set the keyspace without the *, and remove this one with RING KEYSPACE DEL."));
    }
    try {
      return search(node, prefix, database)
          .map(result ->
              Finding.warning(
                  subject + result, "Check its spelling, unless its keys are yet to be written."));
    } catch (ErrorReplyException refused) {
      return Optional.empty();
    }
  }

  /** Empty if a key matches. */
  private static Optional<String> search(NodeClient node, String prefix, @Nullable String only)
      throws IOException {
    String pattern = prefix.replaceAll("[*?\\[\\]\\\\]", "\\\\$0") + "*";
    boolean isSample = false;
    for (String database : only == null ? databases(node) : List.of(only)) {
      node.text("SELECT", database);
      String cursor = "0";
      int pages = 0;
      do {
        List<String> page = node.items("SCAN", cursor, "MATCH", pattern, "COUNT", PAGE_KEYS);
        if (page.size() > 1) {
          return Optional.empty();
        }
        cursor = page.get(0);
      } while (!cursor.equals("0") && ++pages < MAX_PAGES);
      isSample |= !cursor.equals("0");
    }
    return Optional.of(isSample ? " matches no key of a sample" : " matches no key");
  }

  /** Those with keys, and always the first: INFO lists none while the keys cannot be counted. */
  private static Set<String> databases(NodeClient node) throws IOException {
    Set<String> numbers = new TreeSet<>(Set.of("0"));
    DATABASE
        .matcher(node.text("INFO", "keyspace"))
        .results()
        .forEach(line -> numbers.add(line.group(1)));
    return numbers;
  }
}
