package io.cartwheel.cluster.membership.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.NodeName;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedsTest {
  private static final Member A = member("a", "10.0.0.1:1");
  private static final Member B = member("b", "10.0.0.2:1");
  private static final Member C = member("c", "10.0.0.3:1");

  private static Member member(String name, String address) {
    return new Member(new NodeName(name), name.hashCode(), address, "", "", "", 1);
  }

  private static Seeds resolved(Member self, String seed, String... addresses) {
    Seeds seeds = new Seeds(self, List.of(seed));
    seeds.onResolved(seed, List.of(addresses));
    return seeds;
  }

  @Test
  void nameOfSeveralNodes_isMetWhenAllHaveAnswered() {
    Seeds seeds = resolved(A, "all:1", "10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1");
    seeds.onAnswered("10.0.0.1:1", A);
    seeds.onAnswered("10.0.0.2:1", B);
    assertEquals("waiting for seeds all:1 (10.0.0.3:1)", seeds.obstacle());
    seeds.onAnswered("10.0.0.3:1", C);
    assertNull(seeds.obstacle());
    assertEquals(List.of(A, B, C), List.copyOf(seeds.members().values()));
  }

  @Test
  void nameThatLeadsOnlyToThisNode_makesNoClusterOfOne() {
    Seeds seeds = resolved(A, "all:1", "10.0.0.1:1");
    seeds.onAnswered("10.0.0.1:1", A);
    assertEquals(
        "waiting for other nodes: seed all:1 leads only to this one; for a cluster of one, leave"
            + " cluster.seeds empty",
        seeds.obstacle());
    seeds.onResolved("all:1", List.of("10.0.0.1:1", "10.0.0.2:1"));
    seeds.onConnected(B);
    assertNull(seeds.obstacle());
  }

  @Test
  void ownAnnouncedName_orLocalhost_makesAClusterOfOne() {
    assertNull(resolved(member("a", "a.test:1"), "a.test:1", "10.0.0.1:1").obstacle());
    Seeds local = resolved(A, "localhost:1", "127.0.0.1:1", "[::1]:1");
    local.onAnswered("127.0.0.1:1", A);
    assertNull(local.obstacle());
  }

  @Test
  void hostWithSeveralAddresses_isMetByTheNodeThatAnnouncesIt() {
    Seeds seeds = resolved(A, "b.test:1", "10.0.0.2:1", "192.168.0.2:1");
    seeds.onAnswered("10.0.0.2:1", member("b", "b.test:1"));
    assertNull(seeds.obstacle());
  }

  @Test
  void nodeAtAnAddressThatTheNameNoLongerHas_isForgotten() {
    Seeds seeds = resolved(A, "all:1", "10.0.0.2:1");
    seeds.onAnswered("10.0.0.2:1", B);
    seeds.onResolved("all:1", List.of("10.0.0.3:1"));
    seeds.onAnswered("10.0.0.3:1", C);
    assertEquals(List.of(A, C), List.copyOf(seeds.members().values()));
  }
}
