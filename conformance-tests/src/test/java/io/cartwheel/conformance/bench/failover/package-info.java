/**
 * The benchmark's part {@code failover}: Cartwheel and Redis with Sentinel lose a machine while the
 * same clients write. Start with {@code Trial}. The machines are groups of processes with loopback
 * addresses of their own, which needs Linux.
 */
@NullMarked
package io.cartwheel.conformance.bench.failover;

import org.jspecify.annotations.NullMarked;
