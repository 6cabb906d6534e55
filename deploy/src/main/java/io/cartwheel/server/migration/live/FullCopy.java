package io.cartwheel.server.migration.live;

import io.cartwheel.server.migration.report.Report;
import io.cartwheel.server.migration.sink.Transfer;
import java.io.IOException;
import java.util.List;

/**
 * A copy of all selected keys that has just ended, as {@link ExtraKeys} needs to know it.
 *
 * @param keys how many selected keys the source had
 * @param transfer takes the deletions, so that they are ordered with the copy's other writes
 * @param progress shows the search as a stage
 */
public record FullCopy(
    long keys, Source source, Transfer transfer, BetweenPages between, Report progress) {
  /** Tells which of the target's keys the source lacks. */
  @FunctionalInterface
  public interface Source {
    List<byte[]> absent(int database, List<byte[]> names) throws IOException;
  }
}
