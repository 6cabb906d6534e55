package io.cartwheel.server.migration.live;

import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.rdb.TooLargeException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.Retries;
import io.cartwheel.server.migration.report.Problem;
import io.cartwheel.server.migration.report.SkippedKeyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Fetches the pages of one collection in bounded memory. A command can ask only for a number of
 * elements, whose sizes are unknown. So pages start small and grow while they stay under a
 * megabyte, and one that turns out too long is discarded and fetched again element by element.
 */
final class Pager {
  static final int MAX_ELEMENTS = 1_024;

  private static final int FIRST_ELEMENTS = 8;
  private static final int USUAL_BYTES = 1 << 20;
  private static final int MAX_BYTES = 16 << 20;

  /** Asked for one element, SCAN returns a whole bucket, and a stream's entry has many fields. */
  private static final int VALUES_IN_SMALLEST_PAGE = 4;

  private final RedisConnection connection;
  private final int maxSmallestPageBytes;
  private int elements = FIRST_ELEMENTS;

  Pager(RedisConnection connection, int maxValueBytes) {
    this.connection = connection;
    long bytes = Math.max(MAX_BYTES, (long) VALUES_IN_SMALLEST_PAGE * maxValueBytes);
    this.maxSmallestPageBytes = (int) Math.min(bytes, 2L * RedisConnection.MAX_STRING_BYTES);
  }

  /** Sends a command, with the number of elements as a further word. */
  Reply fetch(Object... words) throws IOException {
    while (true) {
      List<Object> command = new ArrayList<>(Arrays.asList(words));
      command.add(elements);
      try {
        return Retries.call(connection, command, elements == 1 ? maxSmallestPageBytes : MAX_BYTES);
      } catch (TooLargeException e) {
        if (elements == 1) {
          throw new SkippedKeyException(
              Problem.Reason.TOO_LARGE,
              "its smallest page exceeds " + maxSmallestPageBytes + " bytes");
        }
        elements = 1;
      }
    }
  }

  /** Whether the latest page, with so many elements, had as many as were asked for. */
  boolean wasFull(int count) {
    return count >= elements;
  }

  /** Chooses the size of the next page by the bytes of the latest. */
  void adaptTo(long bytes) {
    elements =
        bytes < USUAL_BYTES ? Math.min(MAX_ELEMENTS, 2 * elements) : Math.max(1, elements / 2);
  }
}
