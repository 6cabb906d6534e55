/**
 * A small HTTP server on Netty's codec: connections and their limits, routing, and access control.
 * It knows nothing of Cartwheel; {@code monitoring} and {@code console} supply the routes.
 *
 * <p>The server has one thread of its own, so that it answers probes while the node's event loops
 * are busy. A handler that waits or computes runs on {@link io.cartwheel.server.http.Workers}.
 *
 * <p>Start with {@link io.cartwheel.server.http.Router}.
 */
package io.cartwheel.server.http;
