package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.Deadline;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.RequestRank;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.environment.ByteBudget;
import io.cartwheel.cluster.message.MergeMessages;
import io.cartwheel.cluster.request.Caller;
import io.cartwheel.cluster.request.Coordinator.GetRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.Keyspace;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.version.ByteRange;
import io.cartwheel.cluster.version.ErasedValues;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Row;
import io.cartwheel.cluster.version.RowNews;
import io.cartwheel.cluster.version.SlicedRow;
import io.cartwheel.cluster.version.StoredRow;
import io.cartwheel.storage.Durability;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One read: answers with what R replicas say together, and repairs those that are stale. In the
 * usual case this node has the row cached, and others only have to confirm it.
 */
public final class GetOperation {
  /** In place of the time of a question, for a row that no other replica has to confirm. */
  private static final long JUST_NOW = Long.MAX_VALUE;

  private final RequestShard shard;
  private final EntryId entry;
  private final int r;
  private final Caller caller;
  private final boolean wantsToken;
  private final Keyspace keyspace;
  private final Consumer<Result<Reading>> done;
  private final Deadline deadline;

  /** Null once whole values are needed. */
  private @Nullable List<ByteRange> ranges;

  /** Hybrid time before anything of the row was read that may be stored somewhere. */
  private long readTime;

  /** When the replicas were asked, see {@link ReadInstant}. */
  private long askedMillis = JUST_NOW;

  /** Null until the read has been sent back from a lock. */
  private @Nullable RequestRank rank;

  public GetOperation(RequestShard shard, GetRequest request, Consumer<Result<Reading>> done) {
    this.shard = shard;
    this.entry = request.entry();
    this.r = request.r();
    this.caller = request.caller();
    this.wantsToken = request.wantsToken();
    this.ranges = request.ranges();
    this.keyspace = shard.ring().keyspaces().of(entry);
    this.done = done;
    this.deadline = shard.time().deadline();
  }

  /**
   * Reads what this node can tell alone and at once, from any thread.
   *
   * @return null if another node has to be asked, or if it takes more than a look here
   */
  public static @Nullable Reading tryLocalRead(RequestShard shard, GetRequest request) {
    PartitionTable table = shard.ring().table();
    if (table == null) {
      return null;
    }
    EntryId entry = request.entry();
    Keyspace keyspace = shard.ring().keyspaces().of(entry);
    Owners owners = shard.ring().owners(table.partitionOf(entry), keyspace.n());
    boolean isEnough =
        keyspace.quorums(owners.copies()).read(request.r()).isOne() && owners.ownPlace() >= 0;
    StoredRow stored = isEnough ? lookIfCurrent(shard, entry, owners.partition()) : null;
    return stored == null || ErasedValues.areIn(stored.row(), shard.hybrid().expiry())
        ? null
        : show(shard, keyspace, stored.row(), JUST_NOW);
  }

  /** The loop itself sees more, and notes which rows are read. */
  private static @Nullable StoredRow lookIfCurrent(
      RequestShard shard, EntryId entry, int partition) {
    if (shard.locks().isLocked(entry)) {
      return null;
    }
    if (shard.loop().inLoop()) {
      return shard.freshness().isCurrent(partition) ? shard.rows().ifResident(entry) : null;
    }
    return shard.freshness().isSurelyCurrent(partition) ? shard.rows().tryLocalRead(entry) : null;
  }

  public void start() {
    KeyReplicas key = lookUp();
    Quorum quorum = key.policy().read(r);
    Row own = currentRow(key.owners());
    if (own != null && own.mayExpire()) {
      askedMillis = shard.hybrid().expiry().nowMillis();
    }
    if (own != null && quorum.isOne()) {
      answer(own);
    } else if (own == null || !confirm(key, own, quorum)) {
      gather();
    }
  }

  private KeyReplicas lookUp() {
    KeyReplicas key = KeyReplicas.of(shard.ring(), entry);
    return wantsToken ? key.forToken() : key;
  }

  /** A large value may be evicted meanwhile, and no budget would count it. So it is not held. */
  private boolean confirm(KeyReplicas key, Row own, Quorum quorum) {
    Row held = own.omittingValueOver(ByteBudget.SMALL_BYTES);
    return DigestRead.begin(shard, key, held, quorum, same -> onDigests(held, same));
  }

  private void onDigests(Row held, boolean areSame) {
    Row own = !areSame ? null : suffices(held) ? held : findAgain(held);
    if (own != null) {
      answer(own);
    } else {
      gather();
    }
  }

  private @Nullable Row findAgain(Row versions) {
    StoredRow stored = shard.rows().ifResident(entry);
    return (stored != null && stored.row().sameDots(versions) && stored.row().sibling(0).hasValue())
        ? stored.row()
        : null;
  }

  /** Whether a row of this node can answer the read; one of the length alone needs no bytes. */
  private boolean suffices(Row own) {
    return own.isWhole()
        || (ranges != null
            && own.count() == 1
            && SlicedRow.canBeMadeOf(own, ranges, shard.settings().blocks()));
  }

  /** The row at this node, if that is a current owner and has it cached; else null. */
  private @Nullable Row currentRow(Owners owners) {
    if (owners.ownPlace() < 0
        || shard.votes().abstainsOn(entry)
        || !shard.freshness().isCurrent(owners.partition())
        || shard.locks().get(entry) != null) {
      return null;
    }
    StoredRow stored = shard.rows().ifResident(entry);
    if (stored == null && ranges != null && shard.rows().isCommitted(entry)) {
      StoredRow versions = shard.rows().latestVersions(entry);
      stored = versions != null && suffices(versions.row()) ? versions : null;
    }
    return stored == null || ErasedValues.areIn(stored.row(), shard.hybrid().expiry())
        ? null
        : stored.row();
  }

  private void gather() {
    readTime = shard.hybrid().now();
    askedMillis = shard.hybrid().expiry().nowMillis();
    KeyReplicas key = lookUp();
    QuorumRead.Plan plan = QuorumRead.Plan.forClient(key.policy().read(r), deadline);
    new RowQuorumRead(shard, key, plan, true, this::onGathered).start(ranges);
  }

  private void onGathered(RowQuorumRead gather, QuorumRead.End end) {
    switch (end) {
      case MOVED -> gather();
      case LOCKED -> onLocked(gather.isBlocked());
      case TOO_FEW -> {
        shard.metrics().noQuorums.inc();
        int needed = gather.needed();
        int answered = Math.min(gather.answered(), needed - 1);
        long waitedMillis = deadline.waitedMillis();
        finish(new Result<>(null, new Failure.NoQuorum(answered, needed, waitedMillis, false)));
      }
      case ENOUGH -> {
        if (keyspace.isStrict() && !shard.isRecent(readTime)) {
          // After a long pause, one answer may show a value whose tombstone the other has purged.
          gather();
          return;
        }
        long nowMillis = shard.hybrid().expiry().nowMillis();
        Row merged = gather.answers().merged();
        if (ReadInstant.lacksValue(merged, askedMillis, nowMillis)) {
          gather();
          return;
        }
        SlicedRow sliced = gather.sliced();
        List<NodeName> stale = repairable(gather, sliced, nowMillis);
        if (!sliced.values().isEmpty()
            && (!stale.isEmpty() || sliced.needsWholeValues(nowMillis))) {
          ranges = null;
          gather();
          return;
        }
        if (!gather.answers().hasOwner()) {
          shard.events().onReadWithoutOwners(entry);
        }
        Runnable answer =
            () -> {
              answer(sliced);
              repair(gather, stale, nowMillis);
            };
        NodeName sole =
            keyspace.isStrictButUnsynced() ? gather.answers().holderWithoutQuorum() : null;
        if (sole == null) {
          answer.run();
        } else {
          new CommitConfirmation(
                  shard,
                  gather.owners,
                  entry,
                  merged,
                  isCommitted -> (isCommitted ? answer : (Runnable) this::gatherAgain).run())
              .start(sole);
        }
      }
    }
  }

  private void gatherAgain() {
    if (deadline.restartAfterLock()) {
      gather();
    } else {
      finish(
          new Result<>(
              null, shard.failureOf(AttemptResult.BUSY, deadline.begunMachineNanos(), false)));
    }
  }

  private void onLocked(boolean isBlocked) {
    if (deadline.restartAfterLock()) {
      if (rank == null) {
        rank = new RequestRank(shard, List.of(entry), shard.settings().requestTimeoutMillis());
      }
      // A blocked lock does not end in its turn.
      if (!isBlocked) {
        shard.lockWaits().onPollEnded(caller::onHeldUp);
        rank.keep();
      }
      gather();
    } else {
      finish(
          new Result<>(
              null, shard.failureOf(AttemptResult.LOCKED, deadline.begunMachineNanos(), false)));
    }
  }

  private void answer(Row row) {
    finish(new Result<>(show(shard, keyspace, row, askedMillis), null));
  }

  private void answer(SlicedRow sliced) {
    if (sliced.values().isEmpty()) {
      answer(sliced.row());
      return;
    }
    Reading reading = show(shard, keyspace, sliced.withLengths(), askedMillis);
    SlicedRow.Value only =
        reading.live().size() == 1 ? sliced.valueOf(reading.live().get(0)) : null;
    finish(new Result<>(only == null ? reading : reading.with(only.slices()), null));
  }

  static Reading show(RequestShard shard, Keyspace keyspace, Row row, long askedMillis) {
    long nowMillis = row.mayExpire() ? shard.hybrid().expiry().nowMillis() : 0;
    // A later write was live when it was made, so its timestamp need not be trusted here.
    Reading reading =
        Reading.of(
            row, keyspace.showsNewest(row.hasTokenWrite()), Math.min(askedMillis, nowMillis));
    shard.metrics().siblingsPerRead.update(reading.live().size());
    return row.mayExpire() ? reading.at(ReadInstant.of(row, askedMillis, nowMillis)) : reading;
  }

  private void finish(Result<Reading> result) {
    if (rank != null) {
      rank.release();
    }
    shard.onAnswered(
        shard.metrics().getMicros, shard.time().machineNanos() - deadline.begunMachineNanos());
    done.accept(result);
  }

  /** The stale replicas, except those whose disks would refuse the value at every read. */
  private List<NodeName> repairable(RowQuorumRead gather, SlicedRow sliced, long nowMillis) {
    long youngestMillis = shard.hybrid().nowMillis() - shard.settings().requestTimeoutMillis();
    List<NodeName> stale = gather.answers().stale(nowMillis, youngestMillis);
    return stale.isEmpty()
            || (sliced.values().isEmpty() && !RowNews.hasValueBeside(sliced.row(), Row.EMPTY))
        ? stale
        : stale.stream().filter(replica -> !shard.health().isImpaired(replica)).toList();
  }

  private void repair(RowQuorumRead gather, List<NodeName> stale, long nowMillis) {
    ReadResolver quorum = gather.answers();
    Owners owners = gather.owners;
    if (stale.isEmpty()) {
      return;
    }
    Row row = quorum.storable(nowMillis, shard.settings().clockToleranceMillis());
    if (row == null) {
      return;
    }
    for (NodeName replica : stale) {
      shard.metrics().readRepairs.inc();
      if (replica.equals(shard.self())) {
        mergeIntoOwn(row);
      } else {
        shard
            .calls()
            .tell(
                replica,
                id ->
                    new MergeMessages.Merge(
                        id,
                        owners.partition(),
                        owners.epoch(),
                        entry,
                        row,
                        readTime,
                        false,
                        null,
                        false));
      }
    }
  }

  private void mergeIntoOwn(Row row) {
    shard
        .rows()
        .update(
            List.of(entry),
            rows -> shard.isRecent(readTime) ? List.of(rows.get(0).merge(row)) : rows,
            Durability.BUFFERED,
            () -> {});
  }
}
