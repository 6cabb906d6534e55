package io.cartwheel.cluster.shard;

import io.cartwheel.cluster.message.BulkReadMessages.Answer;
import io.cartwheel.cluster.message.BulkReadMessages.Wanted;
import io.cartwheel.cluster.version.StoredRow;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * One shard's committed keys, as bulk reads get them. The caller checks locks, and whether the
 * replica is in sync. On the shard's loop only.
 */
@NullMarked
public interface SmallKeys {
  /**
   * The answer for the key as it is at this moment.
   *
   * @param index of the key in its request
   * @param loaded the row that {@link #load} is handing over; else null
   * @return null if the key has to be {@linkplain #load loaded} or committed first
   */
  @Nullable Answer find(Wanted wanted, int index, @Nullable StoredRow loaded);

  /**
   * Waits for what {@link #find} has missed, and runs one of the tasks, perhaps at once. The key is
   * not held in memory, so it may be missed again.
   *
   * @param onLoaded gets the key's row if that was what was missed; it is current only meanwhile
   */
  void load(Wanted wanted, Consumer<@Nullable StoredRow> onLoaded, Runnable onRefused);
}
