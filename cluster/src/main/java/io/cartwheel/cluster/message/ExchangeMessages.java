package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.List;

/** The messages of anti-entropy and of tombstone collection. */
public final class ExchangeMessages {
  private ExchangeMessages() {}

  /**
   * Asks in which of these partitions the receiver's hash tree has a different root.
   *
   * @param roots one for each partition, in their order
   * @param ownedNanos for how long the sender has been running with its present partition table,
   *     and has lost no lock. It may not know of older locks
   */
  public record CompareRoots(long id, List<Integer> partitions, List<Long> roots, long ownedNanos)
      implements Message {}

  /**
   * The partitions whose roots differ.
   *
   * @param unready partitions whose trees the sender cannot compare now
   */
  public record RootsCompared(long id, List<Integer> differing, List<Integer> unready)
      implements Reply {}

  /** Asks for the leaves of a partition's tree below those children of the root that differ. */
  public record CompareChildren(long id, int partition, long epoch, List<Long> hashes)
      implements Request {}

  /**
   * The leaves below the children that differ.
   *
   * @param children that differ, by their places
   * @param leaves all leaves of the first of these children, then of the next
   */
  public record ChildrenCompared(long id, List<Integer> children, List<Long> leaves)
      implements Reply {}

  /**
   * Lists all entries that the sender holds from one place (inclusive) up to another (exclusive),
   * with their versions.
   *
   * @param full whether dead rows are wanted too, as they are by another site
   */
  public record CompareRows(
      long id,
      int partition,
      long epoch,
      StorageKey from,
      StorageKey to,
      List<KeyedRow> rows,
      boolean full)
      implements Request {}

  /**
   * Where the sender knows more than the asker, and where it knows less.
   *
   * @param readTime hybrid time at which the sender began to read its rows
   * @param until how far it has compared: to the end that was asked for, or an earlier place
   * @param rows entries that bring something to the asker, with their values
   * @param large further such entries, which the asker is to read one by one
   * @param wanted entries of the asker that bring something to the sender
   */
  public record RowsCompared(
      long id,
      long readTime,
      StorageKey until,
      List<KeyedRow> rows,
      List<LargeRow> large,
      List<EntryId> wanted)
      implements Reply {}

  /** An entry too large to be sent together with others, and about its size. */
  public record LargeRow(EntryId entry, long bytes) {}

  /**
   * Asks the receiver to merge these dead rows into its own, and to say for which of them it then
   * holds nothing else.
   */
  public record ConfirmDead(long id, int partition, long epoch, List<KeyedRow> rows)
      implements Request {}

  /** The entries that the sender has on its disk exactly as it was told, and nothing more. */
  public record DeadConfirmed(long id, List<EntryId> entries) implements Reply {}

  /**
   * Tells the receiver to forget these rows, unless they have changed: all owners have had them,
   * and nothing that they hide, for long enough. There is no answer.
   */
  public record ForgetDead(long id, int partition, long epoch, List<KeyedRow> rows)
      implements Request {}
}
