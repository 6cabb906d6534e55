package io.cartwheel.server.migration.sink;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.resp.protocol.GlobPattern;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Status;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Which keys a migration concerns. */
public final class Selection {
  public static final Selection ALL = new Selection("*".getBytes(US_ASCII), Set.of());

  private static final String EXCLUDE = "exclude";

  private final byte[] match;
  private final GlobPattern pattern;
  private final List<byte[]> excluded;
  private final List<GlobPattern> exclusions;
  private final Set<Integer> databases;

  /**
   * @param match a pattern as for SCAN
   * @param databases empty for all
   */
  public Selection(byte[] match, Collection<Integer> databases) {
    this(match, List.of(), databases);
  }

  /**
   * @param excluded patterns of names that are left out although they match
   */
  public Selection(byte[] match, List<byte[]> excluded, Collection<Integer> databases) {
    this.match = match;
    this.excluded = List.copyOf(excluded);
    this.exclusions = excluded.stream().map(GlobPattern::new).toList();
    this.pattern = new GlobPattern(match);
    this.databases = Set.copyOf(databases);
  }

  /** The database that a URL names, or all. */
  public static Selection of(ServerUrl url) {
    return url.database() == null ? ALL : new Selection(ALL.match, Set.of(url.database()));
  }

  /** The reverse of {@link #describe}. */
  public static Selection of(Status.Line line) {
    return new Selection(
        line.bytes("match"),
        IntStream.iterate(0, i -> line.has(EXCLUDE + i), i -> i + 1)
            .mapToObj(i -> line.bytes(EXCLUDE + i))
            .toList(),
        Pattern.compile("\\d+")
            .matcher(line.text("db"))
            .results()
            .map(n -> Integer.valueOf(n.group()))
            .toList());
  }

  public Status.Line describe(Status.Line line) {
    for (int i = 0; i < excluded.size(); i++) {
      line.put(EXCLUDE + i, excluded.get(i));
    }
    return line.put("match", match)
        .put("db", databases().stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  public byte[] match() {
    return match;
  }

  public List<byte[]> excluded() {
    return excluded;
  }

  public SortedSet<Integer> databases() {
    return new TreeSet<>(databases);
  }

  public boolean includesAllNames() {
    return matchesAll() && excluded.isEmpty();
  }

  /** Also the empty name, which Redis's patterns never match. */
  private boolean matchesAll() {
    return match.length == 1 && match[0] == '*';
  }

  public boolean includesDatabase(int database) {
    return databases.isEmpty() || databases.contains(database);
  }

  /** The temporary keys of an export are nobody's data, so no selection includes them. */
  public boolean includesName(byte[] name) {
    for (GlobPattern exclusion : exclusions) {
      if (exclusion.matches(name)) {
        return false;
      }
    }
    return (matchesAll() || pattern.matches(name)) && TemporaryKeys.finalNameOf(name) == null;
  }

  public boolean includes(int database, byte[] name) {
    return includesDatabase(database) && includesName(name);
  }

  /** Why some key that it could select cannot be written; null if there is none. */
  public @Nullable String refusalBy(ReadOnlyKeys readOnly) {
    int literal = 0;
    while (literal < match.length && "*?[\\".indexOf(match[literal]) < 0) {
      literal++;
    }
    for (int database : databases.isEmpty() ? Set.of(Database.ALL) : databases()) {
      String refusal = readOnly.refusalWithin(database, Arrays.copyOf(match, literal));
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }
}
