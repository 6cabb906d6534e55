package io.cartwheel.cluster.node.admin;

import io.cartwheel.cluster.message.AdminMessages;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.shard.CallGroup;
import io.cartwheel.cluster.shard.FanOut;
import io.cartwheel.cluster.shard.Handlers;
import io.cartwheel.cluster.shard.Shard;
import io.cartwheel.cluster.shard.ShardService;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checkpoints of all nodes: has the others make theirs, has this one's made when they ask, and
 * finds out who has the oldest. Safe for use by all threads.
 *
 * <p>The checkpoints of one round all carry the time at which it began. With times of their own,
 * the oldest would change as soon as the fastest node of the last round had made a new one.
 */
public final class Checkpoints implements ShardService {
  /** In place of a time: there is no checkpoint, or none is known. */
  public static final long NONE = 0;

  private final Shard shard;
  private final int timeoutMillis;
  private final Supplier<List<NodeName>> members;

  /** What each peer has last said of its latest checkpoint; on the shard's loop. */
  private final Map<NodeName, Long> lastTold = new TreeMap<>();

  private volatile @Nullable Maker maker;

  /** Makes the checkpoints of this node; called on a loop, so it must not wait. */
  public interface Maker {
    /**
     * Makes one that begins no earlier than now.
     *
     * @param roundMillis its timestamp: when the BGSAVE was issued
     * @param areAllReachable false if some member is going to make none
     * @param done told on any thread whether it was made
     */
    void make(long roundMillis, boolean areAllReachable, Consumer<Boolean> done);

    /** The timestamp of the latest checkpoint, since 1970; or {@link #NONE}. */
    long lastMillis();
  }

  /**
   * @param shard that gets the messages which name none
   * @param timeoutMillis how long to wait for what others tell
   */
  public Checkpoints(Shard shard, int timeoutMillis, Supplier<List<NodeName>> members) {
    this.shard = shard;
    this.timeoutMillis = timeoutMillis;
    this.members = members;
  }

  /** From now on others may ask for checkpoints; before, they hear that there are none. */
  public void serve(Maker own) {
    maker = own;
  }

  /**
   * Has all peers that can be reached make a checkpoint.
   *
   * @param done told on a loop, when all have ended, whether every other member has made one
   */
  public void makeElsewhere(long roundMillis, Consumer<Boolean> done) {
    Consumer<Map<NodeName, Long>> judge =
        told -> done.accept(oldestOfOthers(told, Long.MAX_VALUE) != NONE);
    // A checkpoint can take any time, so only a lost peer ends the wait for one.
    shard.loop().execute(() -> askPeers(roundMillis, CallGroup.NO_TIMEOUT, judge));
  }

  /**
   * Finds the oldest of the members' latest checkpoints. For a member that does not answer, what it
   * has said before counts.
   *
   * @param ownMillis as {@link Maker#lastMillis}; ignored at a node outside the ring, such as a
   *     gateway
   * @param done told on a loop; {@link #NONE} if any member is not known to have one
   */
  public void oldest(long ownMillis, LongConsumer done) {
    Consumer<Map<NodeName, Long>> judge =
        told -> {
          lastTold.putAll(told);
          List<NodeName> all = members.get();
          boolean countsOwn = all.isEmpty() || all.contains(shard.self());
          done.accept(oldestOfOthers(lastTold, countsOwn ? ownMillis : Long.MAX_VALUE));
        };
    shard.loop().execute(() -> askPeers(NONE, timeoutMillis, judge));
  }

  private void askPeers(long roundMillis, long waitMillis, Consumer<Map<NodeName, Long>> done) {
    new FanOut<Long>(
            shard,
            reply -> reply instanceof AdminMessages.CheckpointTold told ? told.lastMillis() : null,
            result -> done.accept(result.answers()))
        .ask(
            shard.health().reachable(),
            peer -> id -> new AdminMessages.Checkpoint(id, roundMillis),
            waitMillis);
  }

  private long oldestOfOthers(Map<NodeName, Long> times, long atMost) {
    return members.get().stream()
        .filter(member -> !member.equals(shard.self()))
        .mapToLong(member -> times.getOrDefault(member, NONE))
        .reduce(atMost, Math::min);
  }

  @Override
  public void register(Handlers handlers) {
    handlers.on(AdminMessages.Checkpoint.class, this::onCheckpoint);
  }

  private void onCheckpoint(NodeName from, AdminMessages.Checkpoint asked) {
    LongConsumer tell =
        millis -> shard.send(from, new AdminMessages.CheckpointTold(asked.id(), millis));
    Maker own = maker;
    if (own == null) {
      tell.accept(NONE);
    } else if (asked.roundMillis() != NONE) {
      own.make(
          asked.roundMillis(),
          shard.health().isWhole(),
          isMade -> shard.loop().execute(() -> tell.accept(isMade ? own.lastMillis() : NONE)));
    } else {
      tell.accept(own.lastMillis());
    }
  }
}
