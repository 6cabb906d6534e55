/**
 * Clients that keep a cluster busy and remember what it has answered. Start with {@code
 * AcknowledgedWrites}.
 */
package io.cartwheel.conformance.workload;
