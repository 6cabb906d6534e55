/**
 * The Sentinel port, which gives clients of Redis Sentinel fail-over between nodes.
 *
 * <p>Every node serves every key, so "master" only means the node to which clients are sent. {@code
 * Sentinel} chooses it, {@code SentinelCommands} reports it, and {@code SentinelServer} runs both
 * as a RESP server of their own. This package may import all others of the module, and none imports
 * it.
 */
@NullMarked
package io.cartwheel.resp.sentinel;

import org.jspecify.annotations.NullMarked;
