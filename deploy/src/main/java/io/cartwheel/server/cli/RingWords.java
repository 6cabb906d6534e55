package io.cartwheel.server.cli;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells where the words of {@code cartwheel ring} may be sent, and whether twice. An unknown word,
 * such as one of a later release, counts as a change of one node.
 */
@NullMarked
final class RingWords {
  private static final Set<String> CLUSTER_REPORTS =
      Set.of(
          "commandstats",
          "conflicts",
          "explain",
          "gateways",
          "help",
          "hotkeys",
          "nodes",
          "partitions",
          "plan",
          "policy",
          "readonly",
          "slowlog",
          "status",
          "transfers",
          "where");

  private static final Set<String> CLUSTER_CHANGES =
      Set.of(
          "clear", "commit", "dismiss", "join", "leave", "remove", "replace", "unblock", "weight");

  /** These concern the cluster, and their second word says whether they change it. */
  private static final Set<String> WITH_ACTION =
      Set.of("flush", "import", "keyspace", "site", "upgrade");

  private static final Set<String> READING_ACTIONS = Set.of("list", "status");

  private static final Set<String> ABOUT_ONE_NODE =
      Set.of(
          "compact", "drain", "hints", "oktostop", "repair", "retire", "scrub", "sync", "undrain");

  private RingWords() {}

  /** The first words that this release knows. */
  static List<String> all() {
    return Stream.of(CLUSTER_REPORTS, CLUSTER_CHANGES, WITH_ACTION, ABOUT_ONE_NODE)
        .flatMap(Set::stream)
        .sorted()
        .toList();
  }

  /** Whether the words mean the same at any member, unlike "drain this node". */
  static boolean concernCluster(List<String> words) {
    String first = lower(words, 0);
    return CLUSTER_REPORTS.contains(first)
        || CLUSTER_CHANGES.contains(first)
        || WITH_ACTION.contains(first)
        || (first.equals("oktostop") && words.size() > 1);
  }

  static boolean onlyRead(List<String> words) {
    String first = lower(words, 0);
    return CLUSTER_REPORTS.contains(first)
        || (WITH_ACTION.contains(first) && READING_ACTIONS.contains(lower(words, 1)))
        || Set.of("oktostop", "sync").contains(first)
        || (first.equals("hints") && words.size() == 1);
  }

  static String lower(List<String> words, int index) {
    return index < words.size() ? words.get(index).toLowerCase(Locale.ROOT) : "";
  }
}
