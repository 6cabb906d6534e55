/**
 * A deterministic simulation of whole servers: clients send RESP bytes to the real front end, which
 * runs over real nodes, in one thread under virtual time. Only the event loops, the network and the
 * clock are fakes. A seed determines the cluster, the faults and the load.
 *
 * <p>To add a workload, implement {@code Workload} and list it in {@code Simulation}. To add a
 * fault, extend {@code Fault} and {@code FaultSchedule}. An oracle may accept an anomaly only
 * through an {@code Excuse}, which quotes the manual.
 *
 * <p>Uses the front end through {@code FrontEnd} alone. Start with {@code Simulation}; {@code
 * CombinedRun} builds on it to run the features together.
 */
package io.cartwheel.resp.simulate;
