package io.cartwheel.cluster.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RacksTest {
  @Test
  void afterAnyJoinsAndLeaves_ownersSitInAsManyRacksAsTheyCan() {
    for (int seed = 1; seed <= 20; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Member> members = new ArrayList<>(List.of(member(0, 0), member(1, 1), member(2, 2)));
      PartitionTable table = Planner.firstTable(members, 3, 64);
      for (int step = 3; step < 30; step++) {
        if (members.size() > 3 && random.nextInt(5) < 2) {
          members.remove(random.nextInt(members.size()));
        } else {
          members.add(member(step, random.nextInt(4)));
        }
        table = Planner.plan(members, 3, table);
        Map<NodeName, String> racks =
            members.stream().collect(Collectors.toMap(Member::name, Member::rack));
        long possible = Math.min(3, racks.values().stream().distinct().count());
        for (Owners owners : new Ownership(members.get(0).name(), table, members).all().toList()) {
          assertEquals(
              possible,
              owners.wanted().stream().map(racks::get).distinct().count(),
              "seed " + seed + ", step " + step);
        }
      }
    }
  }

  private static Member member(int number, int rack) {
    return new Member(new NodeName("n" + number), number, "h:1", "h:2", "h:3", "rack" + rack, 1);
  }
}
