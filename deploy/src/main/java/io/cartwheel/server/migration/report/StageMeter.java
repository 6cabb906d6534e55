package io.cartwheel.server.migration.report;

/**
 * Measures one stage of a migration against an estimated total: the keys of a server, or the bytes
 * of a file. The elements of a large key are read long before they are written, and take as long as
 * many keys, so they are counted too. Not safe for several threads.
 */
final class StageMeter {
  /** About so many elements of a large key are written in the time of one small key. */
  private static final double ELEMENTS_PER_KEY = 4;

  private final String name;
  private final long total;
  private final boolean countsBytes;
  private long keys;
  private long done;
  private long elementsRead;
  private long elementsWritten;

  /** The counts when all elements that were read had last been written. */
  private long settledDone;

  private long settledElements;

  /**
   * @param total 0 if unknown
   */
  StageMeter(String name, long total, boolean countsBytes) {
    this.name = name;
    this.total = total;
    this.countsBytes = countsBytes;
  }

  void advance(long moreKeys, long units) {
    keys += moreKeys;
    done += units;
  }

  void advanceElements(long read, long written) {
    if (elementsRead == elementsWritten) {
      settledDone = done;
      settledElements = elementsWritten;
    }
    elementsRead += read;
    elementsWritten += written;
  }

  Progress progress(long elapsedMillis) {
    long estimatedKeys =
        done == 0 || total == 0 ? 0 : Math.round((double) keys * Math.max(done, total) / done);
    double share = total == 0 ? -1 : Math.min(1, countsBytes ? shareOfBytes() : shareOfKeys());
    return new Progress(name, keys, estimatedKeys, elementsWritten, share, elapsedMillis);
  }

  /** The bytes of elements count as far as those are written. */
  private double shareOfBytes() {
    long unwritten = elementsRead - elementsWritten;
    double pendingBytes =
        unwritten <= 0
            ? 0
            : (double) (done - settledDone) * unwritten / (elementsRead - settledElements);
    return (done - pendingBytes) / total;
  }

  /** Elements are further work, which is known only once they are read. */
  private double shareOfKeys() {
    return (done + elementsWritten / ELEMENTS_PER_KEY) / (total + elementsRead / ELEMENTS_PER_KEY);
  }
}
