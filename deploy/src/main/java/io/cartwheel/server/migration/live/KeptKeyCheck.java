package io.cartwheel.server.migration.live;

import io.cartwheel.resp.rdb.Part;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerClock;
import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.KeptKeys;
import io.cartwheel.server.migration.sink.Selection;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the kept keys and libraries that differ from the source's. For one thread. */
public final class KeptKeyCheck implements KeptKeys {
  private static final int BATCH_BYTES = 1 << 20;
  private static final int KEY_OVERHEAD_BYTES = 256;
  private static final String ADVICE = "; choose --on-conflict replace or keep";
  private static final Shard.Options READING =
      new Shard.Options(Selection.ALL, RedisConnection.MAX_STRING_BYTES, false, 0);

  private final ServerUrl target;
  private final Report report;
  private final Consumer<Problem> onConflict;

  /** The source's digests of the keys that wait to be compared, all of one database. */
  private final Map<byte[], Digest> expected = new TreeMap<>(Arrays::compare);

  private @Nullable ServerClock clock;
  private int database;
  private long bytes;

  /** Reports each as a problem. */
  public KeptKeyCheck(ServerUrl target, Report report) {
    this(target, report, report::add);
  }

  public KeptKeyCheck(ServerUrl target, Report report, Consumer<Problem> onConflict) {
    this.onConflict = onConflict;
    this.target = target;
    this.report = report;
  }

  @Override
  public void add(RdbRecord.Key key) throws IOException {
    if (key.database() != database || bytes >= BATCH_BYTES) {
      flush();
    }
    database = key.database();
    expected.put(key.name(), Digest.of(key, targetMillis()));
    bytes += key.name().length + KEY_OVERHEAD_BYTES;
  }

  @Override
  public void add(RdbRecord.Library library) throws IOException {
    try (Shard shard = Shard.open(target, READING)) {
      if (shard.libraries(report).stream()
          .noneMatch(own -> Arrays.equals(own.code(), library.code()))) {
        onConflict.accept(
            Problem.general(
                Problem.Reason.CONFLICT,
                Transfer.nameOf(library) + " differs at the target" + ADVICE));
      }
    }
  }

  @Override
  public void flush() throws IOException {
    if (!expected.isEmpty()) {
      try (Shard shard = Shard.open(target, READING)) {
        shard.read(
            database,
            List.copyOf(expected.keySet()),
            kept -> compare(kept, shard.traits().isCartwheel()));
      }
      expected.clear();
      bytes = 0;
    }
  }

  private long targetMillis() throws IOException {
    if (clock == null) {
      try (Shard shard = Shard.open(target, READING)) {
        clock = shard.clock();
      }
    }
    return clock.nowMillis();
  }

  private void compare(RdbRecord.Key kept, boolean mayHaveDefaultTtl) throws IOException {
    Digest source = Objects.requireNonNull(expected.get(kept.name()));
    boolean isPersistent = source.expiryMillis() == Part.NO_EXPIRY;
    String difference =
        source.differenceTo(
            Digest.of(kept, targetMillis()),
            isPersistent && mayHaveDefaultTtl
                ? Long.MAX_VALUE
                : Verification.INEXACT_EXPIRY_MILLIS);
    boolean hasExpired = !isPersistent && source.expiryMillis() <= targetMillis();
    if (difference != null && !(hasExpired && difference.equals("missing"))) {
      onConflict.accept(
          new Problem(
              Problem.Reason.CONFLICT,
              database,
              kept.name(),
              "the target's key differs (" + difference + ")" + ADVICE));
    }
  }
}
