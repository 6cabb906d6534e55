package io.cartwheel.cluster.request;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One run of a transaction's body. Commands execute on the caller's thread, which may be any
 * thread, but only one at a time. Every run ends with one call of {@link #commit} or {@link
 * #rollback}, also if it has been aborted.
 *
 * <p>Each key shows a state that it has had, but until they are validated, several keys need not
 * have had theirs at the same time. Both ends validate first.
 *
 * @param <R> the transaction's result
 */
public interface TransactionRun<R> {
  /**
   * A key that never exists. Transactions that scan read and validate it first, and so exclude each
   * other. Scans ignore locks, so this one ends only after the holder's rows have been delivered.
   */
  Key SCAN_LOCK = new Key(Database.SYSTEM, "scan/lock".getBytes(US_ASCII));

  /** The id that the transaction's values bear; the same in every run. */
  RequestId id();

  /**
   * The run's instant, by which expiry is judged. If a key that it reads later was not valid then,
   * the run is repeated.
   */
  long nowMillis();

  /**
   * Executes one command on fresh drafts, which show the changes of all earlier commands.
   *
   * @param keys at least one, without duplicates; they need not have been declared
   * @return null if a lock, a row or a page is missing, or if the event loop needs a turn: {@link
   *     #fetch}, and try the same command again. Otherwise the command's result, {@link
   *     Failure.Defect} if it has thrown, or {@link Failure.Aborted}. Only a command with a result
   *     leaves a trace
   */
  <T> @Nullable Result<T> tryExecute(List<Key> keys, Update<T> update);

  /**
   * As {@link #tryExecute}, on drafts that stay open for later commands of the batch, which is
   * cheaper. Such a draft knows only the versions that it began with, so the update must neither
   * show nor compare versions, nor use {@link WorkingSet#original}, nor abandon its execution.
   */
  <T> @Nullable Result<T> tryExecuteShared(List<Key> keys, Update<T> update);

  /**
   * Gets what the last command missed. The run must not be used meanwhile.
   *
   * @param ready run later, on an event loop or a worker thread; also if the run is aborted
   */
  void fetch(Runnable ready);

  /**
   * Locks what the run has read so far, and aborts it if that is stale. The run must not be used
   * meanwhile.
   *
   * @param ready run on an event loop, perhaps at once
   */
  void validate(Runnable ready);

  /**
   * These keys will probably be used: the next {@link #fetch} gets them too.
   *
   * @return whether all are there already
   */
  boolean expect(List<Key> keys);

  /**
   * Begins the next command of a pipeline, unless the run has woken blocked clients, who are to be
   * served first.
   *
   * @param arrivalMicros in cluster time; the command will not wait for clients that have blocked
   *     since
   */
  boolean tryBeginCommand(long arrivalMicros);

  /**
   * Aborts the run if earlier transactions of its batch have changes, which no scan would show. The
   * run is then repeated at the head of a batch.
   */
  void requireNoEarlierChanges();

  /** Whether a key that the run has used lived before the changes of its batch. */
  boolean existedBefore(Key key);

  /** Aborts the run, so that it is repeated. */
  void abort();

  /** Whether this run can no longer commit, and should end soon. Cheap, and from any thread. */
  boolean isAborted();

  /** About how much memory the keys, rows and changes take that it can see. */
  long sizeBytes();

  /** The transaction is refused once its {@link #sizeBytes} exceed this limit. */
  long limitBytes();

  /**
   * The body is about to hold so many bytes in all, such as results and Lua values. They count
   * until the transaction ends. If the node lacks them, the run is aborted, and repeated once it
   * has them.
   */
  void reserve(long bytes);

  /** Ends the run. The request gets this result once its changes are stored. */
  void commit(R result);

  /**
   * Ends the run without any change, and gives the request this result. If the run has changed
   * something, the transactions that were batched with it run again.
   */
  void rollback(R result);
}
