package io.cartwheel.storage.log;

import io.cartwheel.storage.StorageException;
import io.cartwheel.storage.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where the log begins. While there is a mark the engine's own files are not all there is.
 *
 * @param segment the first that holds what the engine may lack; those with lower numbers are free
 * @param sequence of the first record in it
 * @param tables which the operations name by their place here
 */
record LogMark(long segment, long sequence, List<Table> tables) {
  /** Takes the mark's place while a log is removed, which tells that from a mark that is lost. */
  static final String REMOVED = "cartwheel-log\nremoved\n";

  private static final String FORMAT =
      """
      cartwheel-log
      version=1
      segment=%s
      sequence=%s
      tables=%s
      """;
  private static final Pattern TEXT =
      Pattern.compile(FORMAT.formatted("([0-9]{1,18})", "([0-9]{1,18})", "([a-z0-9,-]*)"));

  /** The mark that was left, or null where there is no log. */
  static @Nullable LogMark read(LogFiles files, Path dataDirectory) throws IOException {
    String mark = files.mark();
    if (mark == null || mark.equals(REMOVED)) {
      return null;
    }
    Matcher text = TEXT.matcher(mark);
    if (!text.matches()) {
      throw new StorageException(
          dataDirectory + " is damaged: LOG is not as it was written; restore a copy");
    }
    return new LogMark(
        Long.parseLong(text.group(1)),
        Long.parseLong(text.group(2)),
        Pattern.compile(",").splitAsStream(text.group(3)).map(Table::new).toList());
  }

  /** Replaces the mark; it is on the disk when this returns. */
  void write(LogFiles files) throws IOException {
    String names = String.join(",", tables.stream().map(Table::name).toList());
    files.setMark(FORMAT.formatted(segment, sequence, names));
  }
}
