package io.cartwheel.server.migration.replica;

/**
 * A place in a source's replication stream.
 *
 * @param replicationId names the stream's history
 * @param offset how many bytes of it come before
 */
record StreamOffset(String replicationId, long offset) {
  /** Whether all that comes before the other place also comes before this one. */
  boolean includes(StreamOffset other) {
    return replicationId.equals(other.replicationId) && offset >= other.offset;
  }
}
