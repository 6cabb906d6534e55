package io.cartwheel.conformance.bench.load;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;

/** Finds where replies end in a stream of RESP2, and sums each of them up. For one thread. */
final class ReplyScanner {
  /** Who is told of each reply. */
  interface Sink {
    void onReply(Reply reply);
  }

  private static final int MAX_LINE_BYTES = 4096;

  /** Enough for a cursor. Longer strings are skipped, which saves the client a copy. */
  private static final int MAX_TEXT_BYTES = 64;

  private final Sink sink;
  private final byte[] line = new byte[MAX_LINE_BYTES];
  private int lineLength;

  /** Bytes of a bulk that are still to come, its line break included. */
  private long bulkLeft;

  /** Items that are still to come of each array that has begun, the innermost first. */
  private final ArrayDeque<Long> arrays = new ArrayDeque<>();

  // What the current reply has had so far.
  private String error;
  private int values;
  private long stringBytes;
  private long leastInteger = Reply.NO_INTEGER;
  private final byte[] firstText = new byte[MAX_TEXT_BYTES];
  private int firstTextLength;
  private int firstTextLeft;

  ReplyScanner(Sink sink) {
    this.sink = sink;
  }

  /** Takes all bytes that are left in the buffer. */
  void feed(ByteBuffer bytes) {
    while (bytes.hasRemaining()) {
      if (bulkLeft > 0) {
        int taken = (int) Math.min(bulkLeft, bytes.remaining());
        int kept = Math.min(taken, firstTextLeft);
        bytes.get(bytes.position(), firstText, firstTextLength, kept);
        firstTextLength += kept;
        firstTextLeft -= kept;
        bytes.position(bytes.position() + taken);
        bulkLeft -= taken;
        if (bulkLeft == 0) {
          onItem();
        }
      } else {
        byte next = bytes.get();
        if (next != '\n') {
          if (lineLength == line.length) {
            throw new IllegalStateException("a line of more than " + MAX_LINE_BYTES + " bytes");
          }
          line[lineLength] = next;
          lineLength++;
        } else {
          int length = lineLength - 1;
          lineLength = 0;
          onLine(length);
        }
      }
    }
  }

  private void onLine(int length) {
    switch (line[0]) {
      case '+' -> {
        values++;
        onItem();
      }
      case ':' -> {
        long integer = number(length);
        leastInteger = leastInteger == Reply.NO_INTEGER ? integer : Math.min(leastInteger, integer);
        values++;
        onItem();
      }
      case '-' -> {
        error = error == null ? text(length) : error;
        onItem();
      }
      case '$' -> onBulk(number(length));
      case '*' -> {
        long items = number(length);
        if (items <= 0) {
          onItem();
        } else {
          arrays.push(items);
        }
      }
      default -> throw new IllegalStateException("no reply of RESP2: " + (char) line[0]);
    }
  }

  private void onBulk(long size) {
    if (size < 0) {
      onItem();
      return;
    }
    firstTextLeft = values == 0 && size <= MAX_TEXT_BYTES ? (int) size : 0;
    values++;
    stringBytes += size;
    bulkLeft = size + 2;
  }

  private void onItem() {
    while (!arrays.isEmpty()) {
      long left = arrays.pop() - 1;
      if (left > 0) {
        arrays.push(left);
        return;
      }
    }
    String first = new String(firstText, 0, firstTextLength, StandardCharsets.ISO_8859_1);
    Reply reply = new Reply(error, values, stringBytes, leastInteger, first);
    error = null;
    values = 0;
    stringBytes = 0;
    leastInteger = Reply.NO_INTEGER;
    firstTextLength = 0;
    sink.onReply(reply);
  }

  private String text(int length) {
    return new String(line, 1, length - 1, StandardCharsets.ISO_8859_1);
  }

  private long number(int length) {
    return Long.parseLong(text(length));
  }
}
