package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.StreamLimits;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.TornCopyException;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the target's keys that the source could not have held, for their type, size or database. A
 * migration in the other direction has left such a key out, so the target has its only copy, and
 * its absence from the source is no deletion.
 *
 * <p>The keys are read as that migration reads them, so both apply the same limits. For one thread.
 */
@NullMarked
public final class UnportableKeys {
  /** Whether the source could have held a key. */
  public enum Verdict {
    /** It could, or the target has no such key. */
    PORTABLE,
    /** It could not. */
    UNPORTABLE,
    /** The target does not let the key be read. */
    UNKNOWN
  }

  /**
   * What is known of one key.
   *
   * @param why in words for users; empty for a portable key
   */
  public record Finding(Verdict verdict, String why) {
    static final Finding PORTABLE = new Finding(Verdict.PORTABLE, "");

    static Finding unportable(String why) {
      return new Finding(Verdict.UNPORTABLE, why);
    }
  }

  private final Masters target;
  private final Capacity source;

  /** The large collections that were read to their end, so that a busy one is read only once. */
  private final KeyHashes portableLargeKeys = new KeyHashes();

  private UnportableKeys(Masters target, Capacity source) {
    this.target = target;
    this.source = source;
  }

  /**
   * @param resources closes the connections
   */
  public static UnportableKeys open(ServerUrl target, Capacity source, Resources resources)
      throws IOException {
    Shard.Options reading = new Shard.Options(Selection.ALL, source.maxValueBytes(), false, 0);
    return new UnportableKeys(Masters.open(target, reading, resources), source);
  }

  /** Inspects the keys in a few round trips, but leaves out those that must be read in pages. */
  public Map<KeyName, Finding> inspectSmall(int database, List<byte[]> names) throws IOException {
    Map<Shard, List<byte[]>> byOwner = new LinkedHashMap<>();
    names.forEach(
        name -> byOwner.computeIfAbsent(target.ownerOf(name), any -> new ArrayList<>()).add(name));
    Map<KeyName, Finding> findings = new HashMap<>();
    for (Map.Entry<Shard, List<byte[]>> owned : byOwner.entrySet()) {
      if (owned.getKey().hasDatabase(database)) {
        owned.getKey().readSmall(database, owned.getValue(), collectingInto(findings));
      }
    }
    return findings;
  }

  /** Inspects a key of any size. */
  public Finding inspect(KeyName key) throws IOException {
    Shard owner = target.ownerOf(key.bytes());
    Map<KeyName, Finding> findings = new HashMap<>();
    if (owner.hasDatabase(key.database())) {
      owner.read(key.database(), List.of(key.bytes()), collectingInto(findings));
    }
    return findings.getOrDefault(key, Finding.PORTABLE);
  }

  /** The next key of this name need not be the one that was inspected. */
  public void onDeleted(KeyName key) {
    portableLargeKeys.remove(key);
  }

  private KeyVisitor collectingInto(Map<KeyName, Finding> findings) {
    return key -> {
      KeyName name = KeyName.of(key.database(), key.name());
      findings.put(name, findingOf(key, name));
    };
  }

  private Finding findingOf(RdbRecord.Key key, KeyName name) throws IOException {
    boolean isLarge = key.value() instanceof PagedValue;
    if (KeyReader.isAbsent(key)) {
      return Finding.PORTABLE;
    } else if (key.database() >= source.databases()) {
      return Finding.unportable("the database " + key.database());
    } else if (source.isCartwheel() && key.name().length > source.maxValueBytes()) {
      return Finding.unportable("a name of " + key.name().length + " bytes");
    } else if (key.kind() != ValueKind.OTHER && !source.kinds().contains(key.kind())) {
      return Finding.unportable("the type " + key.kind().text());
    } else if (!source.isCartwheel() || (isLarge && portableLargeKeys.contains(name))) {
      return Finding.PORTABLE;
    }
    Finding finding = read(key);
    if (isLarge && finding.verdict == Verdict.PORTABLE) {
      portableLargeKeys.tryAdd(name);
    }
    return finding;
  }

  private Finding read(RdbRecord.Key key) throws IOException {
    // A snapshot or a file leaves out some streams that pages can carry.
    StreamLimits ofSnapshots = new StreamLimits(source.maxValueBytes());
    try {
      for (Part part = key.value().next(); part != null; part = key.value().next()) {
        ofSnapshots.requireFit(part);
        if (part instanceof Part.Unsupported lost
            && (key.kind() == ValueKind.OTHER || lost.isWholeValue())) {
          return Finding.unportable(lost.what());
        } else if (part instanceof Part.Text text
            && DataTypes.of(key.kind()) instanceof ValueType type
            && type.storedForm(text.bytes(), source.maxValueBytes()) == null) {
          return Finding.unportable("a " + type.noun() + " beyond the limits");
        }
      }
      return Finding.PORTABLE;
    } catch (TornCopyException e) {
      throw e; // The reader visits the key again.
    } catch (IOException e) {
      Problem problem = Transfer.problemOf(key, e);
      return switch (problem.reason()) {
        case TOO_LARGE, UNSUPPORTED_TYPE -> Finding.unportable(problem.detail());
        case SIBLINGS -> Finding.PORTABLE;
        default -> new Finding(Verdict.UNKNOWN, problem.detail());
      };
    }
  }
}
