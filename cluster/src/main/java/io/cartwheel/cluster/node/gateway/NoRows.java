package io.cartwheel.cluster.node.gateway;

import io.cartwheel.cluster.collection.PackRecord;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.shard.LocalRows;
import io.cartwheel.cluster.shard.RowBound;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a gateway. A coordinator may look for a shortcut here, and finds none. It reads and
 * writes rows only as an owner or a fallback, which a gateway never is.
 */
final class NoRows implements LocalRows, LocalElements {
  private static IllegalStateException unexpected() {
    return new IllegalStateException("a gateway has no rows");
  }

  @Override
  public @Nullable StoredRow ifResident(EntryId id) {
    return null;
  }

  @Override
  public @Nullable StoredRow tryLocalRead(EntryId id) {
    return null;
  }

  @Override
  public @Nullable StoredRow latestVersions(EntryId id) {
    return null;
  }

  @Override
  public int expect(List<? extends EntryId> ids, int from) {
    return ids.size();
  }

  @Override
  public void expectReads(List<? extends EntryId> ids) {}

  @Override
  public boolean isCommitted(EntryId id) {
    return false;
  }

  @Override
  public boolean isSealed(int partition) {
    return false;
  }

  @Override
  public boolean isStalled() {
    return false;
  }

  @Override
  public boolean isStalledForLong() {
    return false;
  }

  @Override
  public boolean isDiskSlow() {
    return false;
  }

  @Override
  public boolean hasSpaceForOthers() {
    return false;
  }

  @Override
  public OptionalLong digestIfResident(Key key) {
    return OptionalLong.empty();
  }

  @Override
  public long fingerprint(Key key) {
    return PackRecord.UNKNOWN;
  }

  @Override
  public @Nullable Copy copy(Key key, boolean isForWrites) {
    return null;
  }

  @Override
  public Held hold(Key key) {
    throw unexpected();
  }

  @Override
  public void read(EntryId id, Consumer<StoredRow> reader) {
    throw unexpected();
  }

  @Override
  public void replace(EntryId id, StoredRow before, StoredRow after) {
    throw unexpected();
  }

  @Override
  public void update(
      List<? extends EntryId> ids,
      UnaryOperator<List<StoredRow>> step,
      Durability durability,
      Runnable stored,
      @Nullable RowBound bound) {
    throw unexpected();
  }

  @Override
  public void keepFor(NodeName owner, EntryId id, Row row) {
    throw unexpected();
  }

  @Override
  public void whenStored(Durability durability, Runnable stored) {
    throw unexpected();
  }

  @Override
  public void whenWritten(Consumer<Executor> written) {
    throw unexpected();
  }

  @Override
  public void whenOnDisk(Runnable task) {
    throw unexpected();
  }

  @Override
  public void whenNodeOnDisk(Runnable task) {
    throw unexpected();
  }
}
