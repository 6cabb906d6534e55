/**
 * Injects faults: links that can be cut or slowed, small disks and wrong clocks. Start with {@code
 * FaultyCluster}.
 */
package io.cartwheel.conformance.injection;
