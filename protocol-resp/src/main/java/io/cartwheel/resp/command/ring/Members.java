package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.node.admin.RingView;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Members of the cluster as words of commands. */
final class Members {
  static final Reply UNKNOWN = Reply.err("no member has this name, see RING NODES");

  private Members() {}

  /**
   * The member with this name or address.
   *
   * @throws ReplyException if there is none
   */
  static NodeName named(RingView ring, byte[] word) throws ReplyException {
    return find(ring.members(), RingView.Peer::member, new String(word, ISO_8859_1))
        .orElseThrow(() -> new ReplyException(UNKNOWN))
        .member()
        .name();
  }

  /**
   * The node with this name, or else with this address of a port for peers or clients.
   *
   * @throws ReplyException if several have the address, as a dead member and its successor can
   */
  static <T> Optional<T> find(List<T> nodes, Function<T, Member> member, String place)
      throws ReplyException {
    List<T> found =
        nodes.stream().filter(node -> member.apply(node).name().value().equals(place)).toList();
    if (found.isEmpty()) {
      found = nodes.stream().filter(node -> listensAt(member.apply(node), place)).toList();
    }
    if (found.size() > 1) {
      String names = names(found.stream().map(member).map(Member::name).toList());
      throw new ReplyException(Reply.err("the nodes " + names + " have this address; give a name"));
    }
    return found.stream().findFirst();
  }

  private static boolean listensAt(Member node, String address) {
    return !address.isEmpty()
        && Stream.of(
                node.peerAddress(),
                node.respAddress(),
                node.clusterAddress(),
                node.overTls().respAddress())
            .anyMatch(address::equals);
  }

  /** Names with commas between them. */
  static String names(List<NodeName> names) {
    return names.stream().map(NodeName::value).collect(Collectors.joining(","));
  }
}
