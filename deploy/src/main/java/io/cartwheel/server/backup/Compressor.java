package io.cartwheel.server.backup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;

/**
 * Makes the files of chunks. Compression is most of a backup's CPU time, so a sample decides
 * whether it pays, and stands in for it where only the size matters. Thread-safe.
 */
final class Compressor {
  private static final int SAMPLE_PIECES = 4;
  private static final int PIECE_BYTES = 8 << 10;
  private static final int SAMPLE_BYTES = SAMPLE_PIECES * PIECE_BYTES;

  /** Shorter content, such as a delta, is compressed at once: a sample could save little. */
  private static final int UNSAMPLED_BYTES = 4 * SAMPLE_BYTES;

  /**
   * Content that keeps more of its size goes into zlib's stored blocks, which any release reads.
   */
  private static final double WORTHWHILE_RATIO = 0.9;

  private final AtomicLong compressedBytes = new AtomicLong();

  /** How much input has been compressed, samples included. */
  long compressedBytes() {
    return compressedBytes.get();
  }

  byte[] fileOf(byte[] content, int length) throws IOException {
    return length <= UNSAMPLED_BYTES || estimateFileBytes(content, length) < length
        ? compress(content, length)
        : deflate(content, length, Deflater.NO_COMPRESSION);
  }

  /** Estimates the length of {@link #fileOf} from evenly spaced pieces; exact for short content. */
  long estimateFileBytes(byte[] content, int length) throws IOException {
    if (length <= SAMPLE_BYTES) {
      return compress(content, length).length;
    }
    byte[] sample = new byte[SAMPLE_BYTES];
    for (int i = 0; i < SAMPLE_PIECES; i++) {
      System.arraycopy(content, length / SAMPLE_PIECES * i, sample, PIECE_BYTES * i, PIECE_BYTES);
    }
    double ratio = compress(sample, SAMPLE_BYTES).length / (double) SAMPLE_BYTES;
    return ratio < WORTHWHILE_RATIO ? (long) (ratio * length) : length;
  }

  private byte[] compress(byte[] content, int length) throws IOException {
    compressedBytes.addAndGet(length);
    return deflate(content, length, Deflater.BEST_SPEED);
  }

  private static byte[] deflate(byte[] content, int length, int level) throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    Deflater deflater = new Deflater(level);
    try (DeflaterOutputStream out = new DeflaterOutputStream(file, deflater, 1 << 16)) {
      out.write(content, 0, length);
    } finally {
      deflater.end();
    }
    return file.toByteArray();
  }
}
