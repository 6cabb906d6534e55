package io.cartwheel.resp.json;

import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Outline}s of a large document's long values, so that a path need not scan them. Each
 * is made when a read first passes its value. Safe for use by all threads.
 *
 * <p>An index is found by the identity of the document's array, and so lasts while the row cache
 * keeps that version. It changes no reply and no {@link WorkBudget}, which is why all nodes of a
 * process can share the indexes.
 */
final class DocumentIndex {
  /** A shorter value is scanned. */
  static final int LONG_VALUE_BYTES = 512;

  /** The row cache hands out a new array for each read of a shorter document. */
  private static final int LARGE_DOCUMENT_BYTES = 16 << 10;

  /** Of all indexes together. Beyond it, all are dropped, and those in use are made again. */
  private static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

  @SuppressWarnings("UndefinedEquals") // An index belongs to one array, not to its contents.
  private static final Map<byte[], DocumentIndex> ALL = new WeakHashMap<>();

  /** Since the indexes were last dropped; those of collected documents still count. */
  private static final AtomicLong TOTAL_BYTES = new AtomicLong();

  private final Map<Integer, Outline> outlines = new ConcurrentHashMap<>();
  private final AtomicLong sizeBytes = new AtomicLong();

  /** Whether an outline has not fitted. Making more would only cost more than a scan. */
  private volatile boolean isFull;

  /** Null for a small document, and at the first read of a version, which may be its only one. */
  static @Nullable DocumentIndex of(byte[] text) {
    if (text.length < LARGE_DOCUMENT_BYTES) {
      return null;
    }
    synchronized (ALL) {
      return ALL.putIfAbsent(text, new DocumentIndex());
    }
  }

  /** Of the value that begins at {@code start}; null if the caller has to scan it. */
  @Nullable Outline outline(byte[] text, int start) {
    int limit = start + LONG_VALUE_BYTES;
    if (!(text[start] == '"' || JsonScanner.levelChange(text[start]) > 0)
        || JsonScanner.endOfValue(text, start, limit) <= limit) {
      return null;
    }
    Outline outline = outlines.get(start);
    if (outline == null && !isFull) {
      outline = Outline.of(text, start);
      keep(start, outline);
    }
    return outline;
  }

  private void keep(int start, Outline outline) {
    if (sizeBytes.addAndGet(outline.sizeBytes()) > MAX_BYTES / 2) {
      isFull = true;
      return;
    }
    outlines.put(start, outline);
    if (TOTAL_BYTES.addAndGet(outline.sizeBytes()) > MAX_BYTES) {
      synchronized (ALL) {
        ALL.clear();
        TOTAL_BYTES.set(0);
      }
    }
  }
}
