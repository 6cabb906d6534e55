package io.cartwheel.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cartwheel.cluster.ring.Consistency;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.KeyspaceCheck;
import io.cartwheel.cluster.ring.Keyspaces;
import io.cartwheel.resp.metrics.SiblingReplies;
import io.cartwheel.server.client.NodeClient;
import io.cartwheel.server.client.ReportedKeyspaces;
import io.cartwheel.server.support.Shell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Finds keyspaces that show siblings to applications which cannot read them, and names the cure.
 */
@NullMarked
public final class SiblingCheck {
  private final Keyspaces keyspaces;
  private final boolean isSite;

  SiblingCheck(Keyspaces keyspaces, boolean isSite) {
    this.keyspaces = keyspaces;
    this.isSite = isSite;
  }

  public static SiblingCheck of(NodeClient node) throws IOException {
    List<String> site = node.items("CONFIG", "GET", "site.name");
    return new SiblingCheck(
        ReportedKeyspaces.read(node), site.size() == 2 && !site.get(1).isEmpty());
  }

  /** A finding for each keyspace that has answered a plain GET with siblings, and still could. */
  List<Finding> observedIn(Survey survey) {
    List<Finding> findings = new ArrayList<>();
    for (Keyspace keyspace : withSiblings()) {
      long replies =
          Stream.concat(survey.nodes().stream(), survey.gateways().reports().stream())
              .mapToLong(node -> node.info().number(SiblingReplies.field(keyspace.name())))
              .sum();
      if (replies > 0) {
        findings.add(finding(keyspace, "has answered " + replies + " of its plain GETs"));
      }
    }
    return findings;
  }

  /**
   * A finding for each keyspace with siblings into which an import could write.
   *
   * @param pattern selects the keys, as for SCAN
   * @param databases empty for all
   */
  public List<Finding> expectedFor(byte[] pattern, Set<Integer> databases) {
    String start = new String(pattern, UTF_8).replaceFirst("(?s)[*?\\[\\\\].*", "");
    return withSiblings().stream()
        .filter(keyspace -> orAll(databases).anyMatch(index -> hasKeys(keyspace, index, start)))
        .map(keyspace -> finding(keyspace, "can, after a node's failure, answer GET"))
        .toList();
  }

  /** The databases above the highest one with its own keyspaces are all alike. */
  private IntStream orAll(Set<Integer> databases) {
    int highest = keyspaces.all().stream().mapToInt(Keyspace::database).reduce(0, Math::max);
    return databases.isEmpty()
        ? IntStream.rangeClosed(0, highest + 1)
        : databases.stream().mapToInt(Integer::intValue);
  }

  private boolean hasKeys(Keyspace keyspace, int database, String start) {
    String shortest = keyspace.prefix().startsWith(start) ? keyspace.prefix() : start;
    return keyspaces.of(new Key(database, shortest.getBytes(UTF_8))).equals(keyspace);
  }

  private List<Keyspace> withSiblings() {
    return keyspaces.all().stream()
        .filter(keyspace -> keyspace.conflicts() == Keyspace.Conflicts.SIBLINGS)
        .toList();
  }

  private Finding finding(Keyspace keyspace, String answers) {
    return Finding.warning(
        printable(
            "keyspace '%s' %s with siblings, which Redis clients cannot read"
                .formatted(keyspace.name(), answers)),
        printable("Unless its applications merge siblings, run: " + cure(keyspace)));
  }

  /** A higher level would end the writes at the other sites, and a cache cannot have one. */
  private String cure(Keyspace keyspace) {
    boolean canRise =
        !isSite && KeyspaceCheck.ofLevel(keyspace.atLevel(Consistency.TRANSACTIONAL)) == null;
    return "cartwheel ring --wait keyspace set "
        + (keyspace.prefix().isEmpty() ? "default" : Shell.quote(keyspace.prefix()))
        + (keyspace.database() == Database.ALL ? "" : " db " + keyspace.database())
        + (canRise ? " consistency transactional" : " conflicts newest");
  }

  private static String printable(String text) {
    return text.replaceAll("\\p{C}", "?");
  }
}
