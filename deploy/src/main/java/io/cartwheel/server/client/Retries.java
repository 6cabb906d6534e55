package io.cartwheel.server.client;

import io.cartwheel.cluster.environment.Backoff;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;

/** Waits between attempts, longer each time, for a minute in all. */
public final class Retries {
  private static final long FIRST_MILLIS = 20;
  private static final long LONGEST_MILLIS = 2_000;
  private static final long PATIENCE_MILLIS = 60_000;

  private final Backoff backoff = new Backoff(FIRST_MILLIS, LONGEST_MILLIS);
  private long waitedMillis;

  /** Waits, or throws the failure of the last attempt if patience has run out. */
  public void awaitRetry(IOException failure) throws IOException {
    if (waitedMillis >= PATIENCE_MILLIS) {
      throw failure;
    }
    pause();
  }

  /** Waits, for a caller that never gives up. */
  public void pause() throws InterruptedIOException {
    long millis = backoff.nextMillis();
    waitedMillis += millis;
    sleep(millis);
  }

  /** Sends a command that may be repeated, until its reply is no transient error. */
  public static Reply call(RedisConnection connection, Object... words) throws IOException {
    return call(connection, Arrays.asList(words), RedisConnection.MAX_STRING_BYTES);
  }

  /** The same, with a limit as in {@link RespInput#read}. */
  public static Reply call(RedisConnection connection, List<?> words, int maxBytes)
      throws IOException {
    Retries retries = new Retries();
    while (true) {
      try {
        connection.send(words);
        return Replies.checked(connection.receive(maxBytes));
      } catch (ErrorReplyException e) {
        if (!e.isTransient()) {
          throw e;
        }
        retries.awaitRetry(e);
      }
    }
  }

  /** An interrupt is how work is cancelled, so it throws like any failure of I/O. */
  public static void sleep(long millis) throws InterruptedIOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("cancelled");
    }
  }

  /** Throws if the thread has been interrupted. */
  public static void checkCancelled() throws InterruptedIOException {
    if (Thread.interrupted()) {
      throw new InterruptedIOException("cancelled");
    }
  }
}
