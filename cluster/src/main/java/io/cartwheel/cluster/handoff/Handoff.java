package io.cartwheel.cluster.handoff;

import io.cartwheel.cluster.membership.health.HeldForOthers;
import io.cartwheel.cluster.ring.NodeName;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** What a node keeps for others, over all its shards. Safe for use by all threads. */
public final class Handoff implements HeldForOthers, HintsView {
  private final List<HandoffShard> shards;
  private final List<OwnershipShard> successions;
  private final int partitions;
  private final BooleanSupplier hasOverdueRecords;
  private volatile boolean paused;

  /**
   * @param shards in order of their indices
   * @param partitions of the ring
   * @param hasOverdueRecords whether this node holds rows of transactions, of whatever partitions
   */
  public Handoff(
      List<HandoffShard> shards,
      List<OwnershipShard> successions,
      int partitions,
      BooleanSupplier hasOverdueRecords) {
    this.hasOverdueRecords = hasOverdueRecords;
    this.shards = List.copyOf(shards);
    this.successions = List.copyOf(successions);
    this.partitions = partitions;
  }

  @Override
  public byte[] hintsFor(NodeName peer) {
    return bitmap(peer);
  }

  @Override
  public byte[] handingOn() {
    if (hasOverdueRecords.getAsBoolean()) {
      BitSet all = new BitSet();
      all.set(0, partitions);
      return all.toByteArray();
    }
    return bitmap(null);
  }

  @Override
  public @Nullable NodeName soleTarget() {
    SortedSet<NodeName> targets = new TreeSet<>();
    boolean areKnown =
        !hasOverdueRecords.getAsBoolean()
            && shards.stream().allMatch(shard -> shard.addTargetsTo(targets));
    return areKnown && targets.size() == 1 ? targets.first() : null;
  }

  @Override
  public boolean isAllHandedOn() {
    return successions.stream().allMatch(OwnershipShard::isQuiet) && handingOn().length == 0;
  }

  private byte[] bitmap(@Nullable NodeName target) {
    byte[] bitmap = new byte[(partitions + 7) / 8];
    shards.forEach(shard -> shard.mark(target, bitmap));
    int length = bitmap.length;
    while (length > 0 && bitmap[length - 1] == 0) {
      length--;
    }
    return Arrays.copyOf(bitmap, length);
  }

  @Override
  public void held(Consumer<SortedMap<NodeName, Held>> done) {
    heldFrom(0, new TreeMap<>(), done);
  }

  private void heldFrom(
      int index, SortedMap<NodeName, Held> sum, Consumer<SortedMap<NodeName, Held>> done) {
    HandoffShard shard = shards.get(index);
    shard
        .loop()
        .execute(() -> {
          shard.held().forEach((name, held) -> sum.merge(name, held, Held::plus));
          if (index + 1 < shards.size()) {
            heldFrom(index + 1, sum, done);
          } else {
            done.accept(sum);
          }
        });
  }

  @Override
  public void pause() {
    setPaused(true);
  }

  @Override
  public void resume() {
    setPaused(false);
  }

  @Override
  public boolean isPaused() {
    return paused;
  }

  private void setPaused(boolean now) {
    paused = now;
    for (HandoffShard shard : shards) {
      shard.loop().execute(() -> shard.pause(now));
    }
  }

  @Override
  public void drop(NodeName target, LongConsumer done) {
    dropFrom(0, target, 0, done);
  }

  private void dropFrom(int index, NodeName target, long before, LongConsumer done) {
    HandoffShard shard = shards.get(index);
    LongConsumer onDropped =
        dropped -> {
          if (index + 1 < shards.size()) {
            dropFrom(index + 1, target, before + dropped, done);
          } else {
            done.accept(before + dropped);
          }
        };
    shard.loop().execute(() -> shard.drop(target, onDropped));
  }
}
