package io.cartwheel.cluster.message;

import io.cartwheel.cluster.message.Message.Reply;
import io.cartwheel.cluster.version.DotRange;
import io.cartwheel.cluster.version.NamedValue;
import io.cartwheel.cluster.version.VersionVector;
import java.util.List;

/** The messages that replicate the system database. */
public final class SystemMessages {
  private SystemMessages() {}

  /**
   * Asks for the values of the receiver's system database whose dots a vector does not cover.
   *
   * @param isFirst whether it asks for the first page; {@code known} is then the sender's version
   */
  public record SystemPull(long id, boolean isFirst, VersionVector known) implements Message {}

  /**
   * The next of those values.
   *
   * @param version of the sender's copy
   * @param removed in the last page: the dots that the version covers and no value has. Empty if
   *     the asker's version covers the sender's
   */
  public record SystemPage(
      long id,
      VersionVector version,
      List<NamedValue> values,
      boolean isLast,
      List<DotRange> removed)
      implements Reply {}

  /**
   * Asks the receiver to pull this version of the system database if it lacks it, and to store it.
   */
  public record SystemPush(long id, VersionVector version) implements Message {}

  /** That version is on the sender's disk. */
  public record SystemStored(long id) implements Reply {}
}
