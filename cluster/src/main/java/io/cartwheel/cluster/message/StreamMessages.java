package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.ExchangeMessages.LargeRow;
import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.message.Message.Request;
import io.cartwheel.cluster.ring.EntryId;
import io.cartwheel.cluster.ring.StorageKey;
import java.util.List;

/** The messages by which a node fetches all rows of a partition, page by page. */
public final class StreamMessages {
  private StreamMessages() {}

  /**
   * Asks for the first rows from one place (inclusive) up to another (exclusive), dead ones too.
   *
   * @param isMove whether it means the rows that a move gives the asker; otherwise those that both
   *     nodes own
   * @param maxBytes the page ends once it has this much
   * @param held fingerprints of the asker's rows in the range; equal rows are left out
   * @param keptForOthers in a move, the entries in the range for which the asker holds hints
   * @param keepsPacks whether a pack within the range has one fingerprint and travels whole; never
   *     together with {@code keptForOthers}
   */
  public record FetchPage(
      long id,
      int partition,
      long epoch,
      boolean isMove,
      StorageKey from,
      StorageKey to,
      int maxBytes,
      List<Long> held,
      List<EntryId> keptForOthers,
      boolean keepsPacks)
      implements Request {}

  /**
   * The rows that the asker lacks.
   *
   * @param readTime hybrid time at which the sender began to read them
   * @param until where the next page begins
   * @param packs further rows, if the asker keeps packs
   * @param large further rows, which the asker is to read one by one
   * @param coveredBytes the size of all rows up to there, also of those that were left out
   * @param isFromEmpty whether the sender has yet to get all rows itself
   */
  public record FetchedPage(
      long id,
      long readTime,
      StorageKey until,
      List<KeyedRow> rows,
      List<KeyedPack> packs,
      List<LargeRow> large,
      long coveredBytes,
      boolean isFromEmpty)
      implements Reply {}

  /**
   * The giver of a partition tells the taker to fetch it. It repeats this until it is answered.
   *
   * @param move stands for an unbroken time in which the giver keeps a hint of each change
   */
  public record TakePartition(long id, int partition, long epoch, long move) implements Request {}

  /** All pages have been read during that move, and are on the taker's disk. */
  public record Taken(long id) implements Reply {}

  /**
   * A comparison was refused, because the sender is fetching all of the partition from the asker.
   *
   * @param partitions of which the same is true
   */
  public record Filling(long id, List<Integer> partitions) implements Reply {}
}
