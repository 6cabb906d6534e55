package io.cartwheel.cluster.coordinate.read;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ExecutionContext;
import io.cartwheel.cluster.collection.StepTooLarge;
import io.cartwheel.cluster.collection.StoredKey;
import io.cartwheel.cluster.collection.tree.CacheMiss;
import io.cartwheel.cluster.coordinate.operation.AttemptResult;
import io.cartwheel.cluster.coordinate.operation.KeyReplicas;
import io.cartwheel.cluster.coordinate.operation.Operation;
import io.cartwheel.cluster.coordinate.operation.PendingRequest;
import io.cartwheel.cluster.coordinate.operation.RequestShard;
import io.cartwheel.cluster.message.ForwardMessages.Forwarded.Outcome;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Quorum;
import io.cartwheel.cluster.shard.LocalElements;
import io.cartwheel.cluster.threshold.ClusterThreshold;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.cluster.version.StoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a group of requests on drafts of their keys, after a read-check. They run one after the
 * other, in one step of the loop if nothing is missing from memory; those that meet a cache miss
 * run again in a later step. What becomes of the drafts is up to the subclass: queries drop them,
 * and writes store them.
 *
 * @param <T> a request
 */
public abstract class CollectionOperation<T extends PendingRequest> extends Operation {

  /** Copying so much takes about as long as handling one element. */
  private static final int BYTES_PER_ELEMENT = 4 << 10;

  private static final Logger log = LoggerFactory.getLogger(CollectionOperation.class);

  protected final OperationKeys keys;
  private final boolean isAlone;
  private final ExecutionContext.Coordinator coordinator;

  /** Those that have not run yet. */
  private List<T> left;

  private @Nullable ReadCheck readCheck;
  private long patienceNanos;

  /** When the read-check of queries began; 0 for writes, and without a read-check. */
  private long askedMillis;

  /** The instant of the latest step; 0 before the first. */
  private long nowMillis;

  private long stepElements;

  protected CollectionOperation(RequestShard shard, List<KeyReplicas> replicas, List<T> requests) {
    super(shard);
    this.keys = new OperationKeys(shard.elements(), replicas);
    this.left = requests;
    this.isAlone = requests.size() == 1;
    this.patienceNanos = shard.settings().requestTimeoutNanos();
    int place = replicas.get(0).owners().preferenceList().indexOf(shard.self());
    long maxBytes = shard.settings().writeLimitBytes() - ClusterThreshold.STEP_BYTES.standard();
    this.coordinator =
        new ExecutionContext.Coordinator(
            shard.dots(),
            shard.hybrid(),
            place,
            maxBytes,
            shard.ring().clusterVersion(),
            shard.ring().sites().ownNumber(),
            shard.ring().completeness(),
            shard.settings().blocks(),
            shard.thresholds());
  }

  /**
   * Begins.
   *
   * @param purpose of the read-check; null if the requests read only snapshots, and need none
   */
  public final void start(ReadCheck.@Nullable Purpose purpose) {
    if (purpose == null) {
      onChecked(null);
      return;
    }
    if (purpose == ReadCheck.Purpose.LOCAL_READ) {
      // The first owner may have in memory what this node's disk is slow to deliver.
      patienceNanos = shard.settings().replicaTimeoutNanos();
    }
    KeyReplicas key = keys.replicas().get(0);
    boolean mayUseCopy =
        keys.replicas().size() == 1 && purpose != ReadCheck.Purpose.READ_ALL_OWNERS;

    LocalElements.Copy copy = mayUseCopy ? PackCheck.copyOf(shard, key, !isReadOnly()) : null;
    if (copy == null) {
      checkOpenKeys(purpose);
      return;
    }
    askedMillis = isReadOnly() ? shard.hybrid().expiry().nowMillis() : 0;
    Quorum quorum =
        purpose == ReadCheck.Purpose.CONFIRMED_READ
            ? null
            : ReadCheck.quorumOf(shard, key, purpose);
    if (!copy.isLoaded()) {
      setTimer(patienceNanos);
    }
    new PackCheck(key, copy, verdict -> onCopyChecked(copy, purpose, verdict)).start(shard, quorum);
  }

  private void onCopyChecked(
      LocalElements.Copy copy, ReadCheck.Purpose purpose, PackCheck.Verdict verdict) {
    if (isEnded()) {
      return;
    }
    KeyReplicas key = keys.replicas().get(0);
    if (verdict == PackCheck.Verdict.DIFFERENT && purpose == ReadCheck.Purpose.LOCAL_READ) {
      finish(AttemptResult.of(Outcome.UNREAD, 0, key.policy().read().size()));
      return;
    }
    if (verdict == PackCheck.Verdict.CONFIRMED
        && (!needsLatestRows() || copy.isCurrent())
        && refusal(left, key.owners().copies() == 1) == null) {
      keys.use(copy);
      step();
    }
    if (left.isEmpty()) {
      finish(AttemptResult.BUSY);
    } else {
      checkOpenKeys(purpose == ReadCheck.Purpose.CONFIRMED_READ ? ReadCheck.Purpose.READ : purpose);
    }
  }

  /** A query may answer as of its start, but a probe that did would park a client after a push. */
  private boolean needsLatestRows() {
    boolean needs = !isReadOnly();
    for (int i = 0; i < left.size() && !needs; i++) {
      needs = isProbe(left.get(i));
    }
    return needs;
  }

  private boolean isProbe(T request) {
    return request.requester().update().traits().has(Trait.PROBE);
  }

  private void checkOpenKeys(ReadCheck.Purpose purpose) {
    CollectionReadCheck check =
        new CollectionReadCheck(
            shard,
            keys.pin(),
            purpose,
            PendingRequest.lastDeadlineNanos(left),
            null,
            this::onChecked);
    // A probe of several keys is only a hint, and a transaction follows it.
    boolean isHint = keys.replicas().size() > 1 && left.stream().allMatch(this::isProbe);
    boolean isExact =
        isReadOnly()
            && !isHint
            && keys.replicas().stream().anyMatch(key -> key.keyspace().isStrict());
    readCheck = isExact ? check.exact() : check;
    nowMillis = 0;
    askedMillis = isReadOnly() ? shard.hybrid().expiry().nowMillis() : 0;
    readCheck.start();
  }

  /** Whether the requests are queries, which do not keep writes from their keys. */
  protected boolean isReadOnly() {
    return true;
  }

  /** Why no step may run now; null if one may. */
  protected abstract @Nullable AttemptResult refusal(List<T> requests, boolean hasHeardAllOwners);

  /** The id under which a request's writes are stamped, and by which it draws random numbers. */
  protected abstract RequestId idOf(T request);

  /**
   * Runs one request, by way of {@link #execute}. May throw what a {@link Draft} does.
   *
   * @return why it is refused, or null
   */
  protected abstract @Nullable AttemptResult run(T request, List<Draft> drafts);

  /** How many bytes of new rows this step has made. */
  protected long stepBytes() {
    return 0;
  }

  /** Whether no further request may run until {@link #awaitNextStep} says so. */
  protected boolean isStepFull() {
    return shard.thresholds().get(ClusterThreshold.STEP_BYTES).isReachedBy(stepBytes())
        || shard.thresholds().get(ClusterThreshold.STEP_ELEMENTS).isReachedBy(stepElements);
  }

  /** Runs the task once the requests that are left may be tried again. */
  protected void awaitNextStep(Runnable task) {
    keys.pin().whenFetched(task);
  }

  /** A request that has just been executed keeps a result of this size. */
  protected void onResult(long bytes) {}

  /** These requests have run in this step and were not refused; they are to be answered. */
  protected abstract void onStep(List<T> executed);

  /** A request was refused in a step, which has ended. */
  protected void onRefused(T request, AttemptResult why) {
    request.end(why);
  }

  /** All requests have run or been refused: the next group of the keys may begin. */
  protected abstract void onFinished();

  private void onChecked(@Nullable AttemptResult unchecked) {
    if (isEnded()) {
      return;
    }
    AttemptResult refusal = refusal(left, readCheck == null || readCheck.hasHeardAllOwners());
    if (refusal != null || unchecked != null) {
      finish(refusal != null ? refusal : Objects.requireNonNull(unchecked));
      return;
    }
    step();
    if (left.isEmpty() || keys.pin().any(LocalElements.Held::isCrowded)) {
      boolean neverFits =
          isAlone && !left.isEmpty() && keys.pin().any(LocalElements.Held::isTooLarge);
      finish(neverFits ? AttemptResult.TOO_LARGE : AttemptResult.BUSY);
      return;
    }
    setTimer(patienceNanos);
    awaitNextStep(this::onFetched);
  }

  /** Elements may have arrived from peers meanwhile, so the read-check has its say again. */
  private void onFetched() {
    if (readCheck == null || isEnded()) {
      onChecked(null);
    } else {
      readCheck.conclude();
    }
  }

  private long instantMillis() {

    long clockMillis = shard.hybrid().expiry().nowMillis();
    if (askedMillis == 0) {
      // A run after a cache miss must look for the same elements.
      return nowMillis == 0 ? clockMillis : nowMillis;
    }
    long instant = askedMillis;
    for (int k = 0; k < keys.replicas().size() && instant != clockMillis; k++) {
      StoredRow head = keys.get(k).find(keys.get(k).key(), StoredKey.Use.READ);
      instant = head == null ? instant : ReadInstant.of(head.row(), instant, clockMillis);
    }
    return instant;
  }

  private void step() {
    nowMillis = instantMillis();
    stepElements = 0;
    List<T> executed = new ArrayList<>(left.size());
    List<T> later = new ArrayList<>(0);
    List<Runnable> refusals = new ArrayList<>(0);
    boolean missTheSame = false;
    for (T request : left) {
      if (missTheSame || isStepFull()) {
        later.add(request);
        continue;
      }
      int missingBefore = keys.get(0).missing();
      try {
        AttemptResult refusal = tryRun(request);
        if (refusal == null) {
          executed.add(request);
        } else {
          refusals.add(() -> onRefused(request, refusal));
        }
      } catch (CacheMiss miss) {
        later.add(request);
        // It missed only what others had, and so would the next, as pops do.
        missTheSame = keys.get(0).missing() == missingBefore;
      }
    }
    left = later;
    if (!executed.isEmpty()) {
      onStep(executed);
    }
    refusals.forEach(Runnable::run);
  }

  private @Nullable AttemptResult tryRun(T request) {
    ExecutionContext context =
        new ExecutionContext(coordinator, idOf(request), nowMillis, shard.events().lines());
    try {
      AttemptResult refusal = run(request, keys.drafts(request.entries(), context));
      if (refusal == null) {
        context.onAccepted();
      }
      return refusal;
    } catch (StepTooLarge tooMuch) {
      return AttemptResult.TOO_LARGE;
    } catch (CacheMiss miss) {
      if (context.isOverdue()) {
        return AttemptResult.BUSY;
      }
      throw miss;
    } finally {
      stepElements += context.work();
    }
  }

  /** Executes a request's update; returns why it is refused, or null. */
  protected final @Nullable AttemptResult execute(T request, WorkingSet drafts) {
    try {
      request.requester().execute(drafts);
      if (isReadOnly() && drafts.drafts().get(0).execution().hasVisited() && !isProbe(request)) {
        // Fails every time, whereas the lost wake-up would need a write during the read-check.
        throw new IllegalStateException(
            "a query that visits a line of blocked clients lacks PROBE");
      }
    } catch (CacheMiss | StepTooLarge expected) {
      throw expected;
    } catch (RuntimeException defect) {
      // It has touched only its drafts, so it need not stop this node, and then each next one.
      log.error("a command on a collection has failed", defect);
      return AttemptResult.refused(Outcome.DEFECT);
    }
    long bytes = request.requester().resultBytes();
    onResult(bytes);
    return bytes > maxBytes() ? AttemptResult.TOO_LARGE : null;
  }

  /** Asks for maintenance of those keys whose heads disagree with their elements. */
  protected final void reportUnsettled(List<Draft> drafts) {
    for (int k = 0; k < drafts.size(); k++) {
      if (!drafts.get(k).isSettled()) {
        keys.get(keys.indexOf(drafts.get(k).key(), k)).onUnsettled();
      }
    }
  }

  /** A write has made so many bytes of rows, which counts as work of this step. */
  protected final void onCopied(long bytes) {
    stepElements += bytes / BYTES_PER_ELEMENT;
  }

  /** The limit of one request's result, and of its new rows. */
  protected final long maxBytes() {
    return coordinator.maxBytes();
  }

  private void finish(AttemptResult ofTheRest) {
    end();
    keys.release();
    onFinished();
    left.forEach(request -> request.end(ofTheRest));
  }

  /** The disk takes long, or many deleted elements must be skipped. */
  @Override
  protected final void onTimer() {
    finish(AttemptResult.BUSY);
  }
}
