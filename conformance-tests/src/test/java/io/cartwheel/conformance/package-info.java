/**
 * Cartwheel from outside: real processes, real clients (the package {@code clients}, {@code
 * redis-cli}, bare sockets), real faults. Nothing here imports the server's code; it is known by
 * what it answers, logs and leaves on the disk.
 *
 * <p>{@link io.cartwheel.conformance.kit.TestCluster} and {@link
 * io.cartwheel.conformance.kit.TestNode} start, kill, stop and pause processes; {@link
 * io.cartwheel.conformance.kit.SharedCluster} is the one that all tests use which leave its nodes
 * alone. {@link io.cartwheel.conformance.injection.FaultyCluster} puts links between nodes that can
 * be cut, silenced or slowed, and says whether the replicas are equal again; {@link
 * io.cartwheel.conformance.workload.AcknowledgedWrites} is a load that remembers what was
 * acknowledged. {@link io.cartwheel.conformance.consistency.HistoryClients} are one whose every
 * operation is written down, under {@link io.cartwheel.conformance.injection.Weather}, and judged
 * by the package {@code history}. {@link io.cartwheel.conformance.powerloss.ForgetfulDisk} is a
 * disk that loses what was not synced when its power is cut. {@link
 * io.cartwheel.conformance.kit.RawClient} shows every byte of a reply. States are waited for with
 * {@link io.cartwheel.conformance.kit.Await}, never slept for.
 */
package io.cartwheel.conformance;
