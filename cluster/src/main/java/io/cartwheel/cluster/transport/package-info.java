/**
 * How messages travel between nodes, on Netty. Below this package are the event loops ({@code
 * loop}), TLS ({@code tls}), connections as frames ({@code frame}), and how nodes meet ({@code
 * handshake}).
 *
 * <p>{@code Transport} and {@code Network} are the ports that the floors above use. A {@code Link}
 * to a peer is made of {@code Lane}s, one connection for each loop; {@code LinkTable} makes and
 * ends links, {@code Dialer} keeps dialling. A lane takes frames from its {@code PeerChannel} and
 * sends what waits in its {@code Outbox}, once a turn. The first lane belongs to the control loop,
 * so that heartbeats never wait for a shard. {@code SecurityChange} replaces secrets and
 * certificates, and switches links to TLS, while they are in use.
 *
 * <p>The table shows where peers' bytes wait, and which {@code TransportSettings} bound them. Each
 * total is over all connections, and one outsized message may exceed it ({@link
 * io.cartwheel.cluster.environment.ByteBudget}):
 *
 * <table>
 * <caption>Bytes that wait</caption>
 * <tr><th>where</th><th>bound</th><th>beyond it</th></tr>
 * <tr><td>messages waiting to leave: {@code Outbox}</td>
 *     <td>{@code maxQueueBytes} each, {@code maxSentBytes} in total</td>
 *     <td>{@code send} returns false; whoever waits for a reply gets a {@code Refusal}, except for
 *     the answer to a write, which {@code PeerReplies} keeps</td></tr>
 * <tr><td>long messages until their last chunk: {@code Reassembly}</td>
 *     <td>{@code maxReceivedBytes} in total, and a fair share of it for each link: {@code
 *     ReceiveBudget}</td>
 *     <td>dropped, and a {@code Refusal} goes to whoever waits; the answer to a write stays with
 *     its sender, and comes when there is room</td></tr>
 * <tr><td>messages until another loop takes them: {@code Lane.Arrival}</td>
 *     <td>the same</td><td>the lane reads no further: the rest waits in the socket</td></tr>
 * <tr><td>a frame that is not complete: {@code PeerChannel}</td>
 *     <td>the longest frame, each</td><td>the connection is closed</td></tr>
 * </table>
 *
 * <p>No row is too large for a message as long as there is room: long messages travel in chunks,
 * and take turns with each other and with short ones. Only a limited number of strangers may be in
 * their handshake; further ones are hung up on.
 *
 * <p>May import {@code message} and the floor below. Start with {@link
 * io.cartwheel.cluster.transport.Network}, then {@code NettyTransport}.
 */
package io.cartwheel.cluster.transport;
