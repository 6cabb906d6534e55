package io.cartwheel.server.backup;

import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.site.ReadOnlyKeys;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.server.backup.PositionStore.TakenOverException;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Replies;
import io.cartwheel.server.client.Retries;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The selected keys that the target of a restore has already. */
final class TargetKeys {
  private static final int PAGE_KEYS = 1_000;

  /** A cursor is the top bits of a position, so it has so many below the slot. */
  private static final int CURSOR_SHIFT = KeyspaceScan.CURSOR_BITS - Position.SLOT_BITS;

  @FunctionalInterface
  private interface PageVisitor {
    /** Returns whether to go on. */
    boolean visit(int database, List<byte[]> keys) throws IOException;
  }

  private final RedisConnection target;
  private final RestoreOptions options;

  TargetKeys(RedisConnection target, RestoreOptions options) {
    this.target = target;
    this.options = options;
  }

  boolean exist() throws IOException {
    return !scan((database, keys) -> keys.isEmpty());
  }

  long count() throws IOException {
    long[] count = {0};
    scan((database, keys) -> {
      count[0] += keys.size();
      return true;
    });
    return count[0];
  }

  /** Why one of them cannot be deleted; null if all can. */
  @Nullable String refusalToDelete(ReadOnlyKeys readOnly) throws IOException {
    List<String> refusals = new ArrayList<>();
    scan((database, keys) -> {
      keys.stream()
          .map(key -> readOnly.refusalOf(database, key))
          .filter(Objects::nonNull)
          .findFirst()
          .ifPresent(refusals::add);
      return refusals.isEmpty();
    });
    return refusals.isEmpty() ? null : refusals.get(0);
  }

  /**
   * Leaves tombstones, as any delete does; the restore's writes supersede them. Names the keys that
   * the target refuses to delete, and returns their number without the unfit ones, which fail
   * anyway.
   */
  long delete(PositionStore positions, UnfitKeys unfit, Listener listener) throws IOException {
    long[] deleted = {0};
    long[] failed = {0};
    scan((database, keys) -> {
      if (!keys.isEmpty()) {
        unlinkEach(
            keys,
            positions,
            (key, error) -> {
              listener.note(
                  StoredPart.nameOf(new Key(database, key)) + " was not deleted: " + error);
              failed[0] += unfit.include(database, key) ? 0 : 1;
            });
        deleted[0] += keys.size();
        listener.onProgress("deleting", Double.NaN, deleted[0]);
      }
      return true;
    });
    return failed[0];
  }

  /** Halves a batch that is refused, until it has found the keys that are the cause. */
  private void unlinkEach(
      List<byte[]> keys, PositionStore positions, BiConsumer<byte[], String> onRefused)
      throws IOException {
    try {
      unlink(keys, positions);
    } catch (ErrorReplyException e) {
      if (!LoadConnections.concernsOneKey(e)) {
        throw e;
      } else if (keys.size() == 1) {
        onRefused.accept(keys.get(0), e.text());
      } else {
        unlinkEach(keys.subList(0, keys.size() / 2), positions, onRefused);
        unlinkEach(keys.subList(keys.size() / 2, keys.size()), positions, onRefused);
      }
    }
  }

  /**
   * After a takeover, the keys that a scan finds may be those that the other restore has written.
   */
  private void unlink(List<byte[]> keys, PositionStore positions) throws IOException {
    List<Object> command = new ArrayList<>(List.of("UNLINK"));
    command.addAll(keys);
    positions.loadOwn();
    Retries.call(target, command.toArray());
    try {
      positions.loadOwn();
    } catch (TakenOverException e) {
      throw new TakenOverException(
          " while this one deleted %d keys; if that restore had begun to write, repeat it with --overwrite"
              .formatted(keys.size()));
    }
  }

  /** Returns whether it has come to the end. */
  private boolean scan(PageVisitor visitor) throws IOException {
    RingPart part = options.part();
    for (int database : databases()) {
      target.select(database);
      if (options.isOneKey()) {
        if (!visitor.visit(database, namedKey())) {
          return false;
        }
        continue;
      }
      long cursor = (long) part.firstSlot() << CURSOR_SHIFT;
      do {
        List<Reply> page =
            Replies.items(
                Retries.call(target, "SCAN", cursor, "MATCH", pattern(), "COUNT", PAGE_KEYS), 2);
        List<byte[]> keys = Replies.strings(page.get(1)).stream().filter(part::includes).toList();
        if (!visitor.visit(database, keys)) {
          return false;
        }
        cursor = Replies.number(page.get(0));
      } while (cursor != 0 && cursor >>> CURSOR_SHIFT < part.endSlot());
    }
    return true;
  }

  /** The one selected key, if the present database has it. A scan would read all other keys too. */
  private List<byte[]> namedKey() throws IOException {
    byte[] key = options.prefix();
    boolean exists =
        options.part().includes(key) && Replies.number(Retries.call(target, "EXISTS", key)) > 0;
    return exists ? List.of(key) : List.of();
  }

  /** Not from INFO keyspace, which shows none when the keys cannot be counted. */
  private List<Integer> databases() throws IOException {
    Reply setting = Replies.items(Retries.call(target, "CONFIG", "GET", "databases"), 2).get(1);
    return IntStream.range(0, (int) Replies.number(setting))
        .filter(options::writesTo)
        .boxed()
        .toList();
  }

  private byte[] pattern() {
    ByteWriter pattern = new ByteWriter();
    for (byte literal : options.prefix()) {
      pattern.writeByte('\\').writeByte(literal);
    }
    return pattern.writeByte('*').finish();
  }
}
