package io.cartwheel.cluster.message;

/**
 * What stands for the elements that a replica holds of one key.
 *
 * @param digest of those that live
 * @param run stays the same as long as they change by nothing but writes of one actor. So whoever
 *     mints that actor need not look at them again, however much the replica lacks
 * @param actor that one; 0 for none
 * @param changes differs after each of them. The digest does not tell of a remove whose element had
 *     never come
 */
public record ElementState(long digest, long run, long actor, long changes) {}
