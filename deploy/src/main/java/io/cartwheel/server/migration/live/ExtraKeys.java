package io.cartwheel.server.migration.live;

import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.LinkException;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.live.UnportableKeys.Finding;
import io.cartwheel.server.migration.report.FailureText;
import io.cartwheel.server.migration.report.Report;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the selected keys that only the target has, and deletes them or warns of them. They are the
 * target's own, or an earlier migration has copied them and the source has deleted them since.
 * Thread-safe.
 */
public final class ExtraKeys {
  /** The search for a warning ends once it has found so many keys. */
  private static final int COUNTED_KEYS = 1_000;

  /**
   * That search lists so many keys beyond the source's, so a small copy into a large target is
   * quick.
   */
  private static final long SPARE_LISTED_KEYS = 1_000_000;

  private final Supplier<ServerUrl> target;
  private final Shard.Options reading;
  private final Report report;

  /** The databases that had keys before the migration; null if that is unknown. */
  private volatile @Nullable Set<Integer> occupied;

  public ExtraKeys(Supplier<ServerUrl> target, Shard.Options reading, Report report) {
    this.target = target;
    this.reading = reading;
    this.report = report;
  }

  /** Notes before the first write which databases are empty, and so need no warning. */
  public void survey() throws IOException {
    try (Resources resources = new Resources()) {
      occupied =
          KeyCounts.byDatabase(resources.addMasters(target.get(), reading), reading.selection())
              .keySet();
    } catch (LinkException | ErrorReplyException unknown) {
      occupied = null;
    }
  }

  public boolean wasTargetEmpty() {
    return Set.of().equals(occupied);
  }

  private boolean mayHaveHadKeys(int database) {
    Set<Integer> known = occupied;
    return known == null || known.contains(database);
  }

  public DeletionGuard.KeyCounter targetCounter(BetweenPages between) {
    return KeyCounts.counter(target.get(), reading, between);
  }

  public void delete(FullCopy copy) throws IOException {
    try (KeyListing listing =
        new KeyListing(target.get(), reading, database -> true, "deleting", copy.progress())) {
      for (Shard.Page page = listing.next(); page != null; page = listing.next()) {
        List<byte[]> absent = copy.source().absent(page.database(), page.names());
        copy.transfer().expectOverwrites(page.database(), absent);
        for (byte[] name : absent) {
          copy.transfer().delete(page.database(), name);
        }
        copy.between().run();
      }
    }
    copy.transfer().flush();
  }

  /** As {@link #delete}, except for the keys that a source with this capacity cannot hold. */
  void deletePortable(FullCopy copy, Capacity source, SparedKeys spared) throws IOException {
    try (Resources resources = new Resources()) {
      UnportableKeys unportable = UnportableKeys.open(target.get(), source, resources);
      FullCopy.Source deletable =
          (database, names) ->
              portableAmong(database, copy.source().absent(database, names), unportable, spared);
      delete(
          new FullCopy(copy.keys(), deletable, copy.transfer(), copy.between(), copy.progress()));
    }
  }

  private static List<byte[]> portableAmong(
      int database, List<byte[]> names, UnportableKeys unportable, SparedKeys spared)
      throws IOException {
    Map<KeyName, Finding> small = unportable.inspectSmall(database, names);
    List<byte[]> portable = new ArrayList<>();
    for (byte[] name : names) {
      KeyName key = KeyName.of(database, name);
      Finding finding = small.containsKey(key) ? small.get(key) : unportable.inspect(key);
      if (finding.verdict() == UnportableKeys.Verdict.PORTABLE) {
        portable.add(name);
      } else {
        spared.add(key, finding.why());
      }
    }
    return portable;
  }

  /** A search that either side refuses gives a warning too, and does not fail the migration. */
  public void warn(FullCopy copy, String advice) throws IOException {
    List<KeyName> examples = new ArrayList<>();
    long found = wasTargetEmpty() ? 0 : search(copy, examples);
    if (found > 0) {
      report.warn(
          "the target has keys that the source lacks (%s%d, such as %s); %s"
              .formatted(
                  found >= COUNTED_KEYS ? "at least " : "",
                  found,
                  examples.get(0).shown(),
                  advice));
    }
  }

  /** Counts extra keys, and adds the first to {@code examples}. */
  private long search(FullCopy copy, List<KeyName> examples) throws IOException {
    long found = 0;
    long listed = 0;
    try (KeyListing listing =
        new KeyListing(target.get(), reading, this::mayHaveHadKeys, "comparing", copy.progress())) {
      for (Shard.Page page = nextOrWarn(listing);
          page != null && found < COUNTED_KEYS;
          page = nextOrWarn(listing)) {
        List<byte[]> absent = absentOrWarn(copy.source(), page);
        if (absent == null) {
          break;
        } else if (found == 0 && !absent.isEmpty()) {
          examples.add(KeyName.of(page.database(), absent.get(0)));
        }
        found += absent.size();
        listed += page.listed();
        if (listed > copy.keys() + SPARE_LISTED_KEYS) {
          warnOfIncompleteSearch("it has too many other keys");
          break;
        }
        copy.between().run();
      }
    }
    return found;
  }

  /** The source's user may lack the permission for keys that only the target has. */
  private @Nullable List<byte[]> absentOrWarn(FullCopy.Source source, Shard.Page page)
      throws IOException {
    try {
      return source.absent(page.database(), page.names());
    } catch (KeyNameFile.UnusableException | ErrorReplyException e) {
      warnOfIncompleteSearch(FailureText.of(e));
      return null;
    }
  }

  private Shard.@Nullable Page nextOrWarn(KeyListing listing) throws IOException {
    try {
      return listing.next();
    } catch (LinkException | ErrorReplyException e) {
      warnOfIncompleteSearch(FailureText.of(e));
      return null;
    }
  }

  private void warnOfIncompleteSearch(String why) {
    report.warn(
        "the search for keys that only the target has is incomplete ("
            + why
            + "); cartwheel import verify lists them");
  }
}
