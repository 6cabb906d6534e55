package io.cartwheel.conformance.clients;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** What applications do with Redis, by one library. Throws what that throws. For one thread. */
public interface Driver extends AutoCloseable {
  /** The COUNT of a SCAN. */
  int PAGE_KEYS = 5000;

  /** What is subscribed to. */
  enum Topic {
    CHANNEL,
    PATTERN,
    SHARD
  }

  void put(String key, String value, Duration life);

  /** The values of keys of any slots, by a pipeline or MGET; null for a key that is missing. */
  List<String> getAll(List<String> keys);

  /** GETEX. */
  String getAndRenew(String key, Duration life);

  boolean delete(String key);

  /** The keys that match, of the whole cluster. */
  List<String> scan(String pattern);

  /** Deletes the keys of the whole cluster, if the library has a call for that. */
  default void flushAll() {
    throw new UnsupportedOperationException("this library is not asked to flush");
  }

  /** SET NX PX. */
  boolean lock(String key, String token, Duration lease);

  /** INCR and EXPIRE in a transaction where the library has them; returns the count. */
  long count(String key, Duration window);

  /**
   * Begins to subscribe; one subscription at a time.
   *
   * @param inbox gets the messages, on any thread
   * @return what unsubscribes
   */
  Runnable subscribe(Topic topic, String name, Consumer<String> inbox);

  void publish(Topic topic, String channel, String message);

  /** Reads through the library's own cache, if it has one. */
  default String getCached(String key) {
    throw new UnsupportedOperationException("this library has no cache");
  }

  Structures structures();

  @Override
  void close();
}
