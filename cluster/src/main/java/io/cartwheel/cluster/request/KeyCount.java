package io.cartwheel.cluster.request;

/**
 * @param live how many keys there are
 * @param expiring how many of them have a time to live
 */
public record KeyCount(long live, long expiring) {}
