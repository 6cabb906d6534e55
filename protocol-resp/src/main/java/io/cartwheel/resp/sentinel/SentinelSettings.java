package io.cartwheel.resp.sentinel;

import java.util.function.BooleanSupplier;

/**
 * @param masterName by which clients ask for the master
 * @param announce {@code host:port} at which clients reach this Sentinel
 * @param allowsFailover whether clients of this port may send SENTINEL FAILOVER
 */
public record SentinelSettings(
    String masterName, String announce, BooleanSupplier allowsFailover) {}
