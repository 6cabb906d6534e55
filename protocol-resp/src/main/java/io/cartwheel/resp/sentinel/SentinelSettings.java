package io.cartwheel.resp.sentinel;

import io.cartwheel.cluster.transport.tls.TlsAcceptor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * @param masterName by which clients ask for the master
 * @param announce {@code host:port} at which clients reach this Sentinel
 * @param allowsFailover whether clients of this port may send SENTINEL FAILOVER
 * @param tls null for a port without TLS
 */
public record SentinelSettings(
    String masterName,
    String announce,
    BooleanSupplier allowsFailover,
    @Nullable TlsAcceptor tls) {}
