/** Clusters whose nodes, links, disks and clocks fail. Start with {@code KillTest}. */
package io.cartwheel.conformance.faults;
