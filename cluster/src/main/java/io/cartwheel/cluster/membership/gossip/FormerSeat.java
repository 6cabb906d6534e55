package io.cartwheel.cluster.membership.gossip;

import io.cartwheel.cluster.message.Control;
import io.cartwheel.cluster.ring.Member;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * What a member that has left the ring hands to the gateway which takes its place in the process.
 *
 * @param member as the ring knew it
 * @param ring all that it knew. The gateway passes it on, because the members may have missed the
 *     last handovers, or the end of the leave
 * @param seeds the members' addresses for peers
 */
@NullMarked
public record FormerSeat(Member member, Control.TellRing ring, List<String> seeds) {}
