package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.server.backup.RestoreOptions.Mode;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes a {@link Forecast}: it reads the selected keys, and asks the target which of them exist.
 */
public final class Forecaster {
  /** One EXISTS asks for at most so many keys, or about so many bytes of names. */
  private static final int BATCH_KEYS = 1_000;

  private static final int BATCH_BYTES = 256 << 10;

  private final BackupSelection selection;
  private final TargetCheck.Verdict verdict;
  private final RedisConnection target;
  private final List<Key> batch = new ArrayList<>();
  private int batchBytes;

  /** Whether a part of the key at hand has not expired. */
  private boolean isLive;

  private long live;
  private long expired;

  /** How many of the live keys the target has. */
  private long common;

  Forecaster(BackupSelection selection, TargetCheck.Verdict verdict, RedisConnection target) {
    this.selection = selection;
    this.verdict = verdict;
    this.target = target;
  }

  Forecast count(Mode mode, Listener listener) throws IOException {
    SegmentReader segments = selection.segments();
    segments.forEachFrom(
        0,
        (index, records) -> {
          RecordGroup.forEach(records, selection.options(), (_, group) -> add(group));
          listener.onProgress("counting", segments.range().fractionAfter(index), live);
          return true;
        });
    askTarget();
    long present = mode == Mode.REPLACE ? new TargetKeys(target, selection.options()).count() : 0;
    return new Forecast(
        live - common,
        mode == Mode.MERGE ? 0 : common,
        mode == Mode.MERGE ? common : 0,
        Math.max(0, present - common),
        expired,
        verdict.unfit().count());
  }

  private void add(RecordGroup group) throws IOException {
    StoredPart key = group.first();
    if (verdict.unfit().include(key.database(), key.key())) {
      return;
    }
    SiblingChoice siblings = verdict.siblings();
    isLive |= siblings.showsAnything(siblings.of(group), siblings.nowMillis());
    if (!group.last().isLast()) {
      return;
    } else if (!isLive) {
      expired++;
      return;
    }
    isLive = false;
    live++;
    batch.add(key.toKey());
    batchBytes += key.key().length;
    if (batch.size() == BATCH_KEYS || batchBytes >= BATCH_BYTES) {
      askTarget();
    }
  }

  private void askTarget() throws IOException {
    Map<Integer, List<Object>> commands = new TreeMap<>();
    for (Key key : batch) {
      commands
          .computeIfAbsent(key.database(), _ -> new ArrayList<>(List.of("EXISTS")))
          .add(key.bytes());
    }
    for (Map.Entry<Integer, List<Object>> command : commands.entrySet()) {
      target.select(command.getKey());
      common += Replies.number(Retries.call(target, command.getValue().toArray()));
    }
    batch.clear();
    batchBytes = 0;
  }
}
