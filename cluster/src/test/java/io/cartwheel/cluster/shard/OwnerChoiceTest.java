package io.cartwheel.cluster.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.kit.FakeRing;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.Owners;
import io.cartwheel.cluster.ring.QuorumPolicy;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The rules side by side. The owners are a, b and c, the fallback is d, and a gateway g chooses. A
 * row names what is wrong with which nodes, and then what each rule answers; "-" is nobody.
 */
class OwnerChoiceTest {
  private static final NodeName A = new NodeName("a");
  private static final QuorumPolicy MAJORITY = new QuorumPolicy(3, 2, 2, 2, 0, false);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # faults                | head | master | maintainer | evictor
          none                    | a    | a      | a          | a
          down:a                  | b    | b      | b          | b
          full:a                  | b    | a      | b          | b
          stalled:a               | b    | a      | b          | b
          drained:a               | a    | b      | b          | b
          stopping:a              | a    | a      | a          | a
          slow:a overdue:a        | a    | a      | a          | a
          recovering:a            | a    | a      | a          | a
          drained:a full:b        | a    | b      | c          | c
          drained:a full:bc       | a    | b      | b          | b
          down:a full:bc          | b    | b      | b          | b
          drained:abc full:a      | b    | a      | a          | a
          down:a drained:bc       | b    | b      | a          | b
          down:abc                | a    | a      | a          | d
          down:abcd               | a    | a      | a          | g
          """)
  void rolesThatAllNodesAgreeOn(
      String faults, String head, String master, String maintainer, String evictor) {
    Cluster cluster = new Cluster(faults);
    OwnerChoice choice = cluster.choice();
    Owners owners = cluster.owners(0);

    assertEquals(head, text(choice.head(owners)), "head");
    assertEquals(master, text(choice.master(owners)), "master");
    assertEquals(maintainer, text(choice.maintainer(owners)), "maintainer");
    assertEquals(evictor, text(choice.evictor(owners)), "evictor");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # faults                | writes | lock | prompt lock | query | besides a | all prompt
          none                    | abcd   | a    | a           | a     | b         | true
          down:a                  | bcd    | b    | b           | b     | b         | false
          full:a                  | bcd    | b    | b           | b     | b         | false
          stalled:a               | abcd   | a    | a           | a     | b         | false
          drained:a               | bcd    | b    | b           | b     | b         | true
          stopping:ab             | cd     | c    | c           | c     | b         | true
          full:abc                | abcd   | a    | a           | a     | b         | false
          full:ab down:c          | d      | d    | d           | d     | b         | false
          full:abcd               | abcd   | a    | a           | a     | b         | false
          down:abcd               | -      | a    | a           | a     | -         | false
          suspect:a               | abcd   | b    | b           | b     | b         | true
          suspect:abc             | abcd   | a    | a           | a     | -         | true
          slow:a                  | abcd   | a    | b           | b     | b         | false
          overdue:a               | abcd   | a    | b           | b     | b         | false
          slow:a recovering:a     | abcd   | a    | a           | a     | b         | false
          overdue:a recovering:a  | abcd   | a    | b           | b     | b         | false
          cold:a                  | abcd   | a    | a           | a     | b         | false
          cold:a hinted:a         | abcd   | a    | b           | b     | b         | false
          recovering:a hinted:a   | abcd   | a    | a           | a     | b         | false
          cold:ab hinted:a        | abcd   | a    | a           | a     | b         | false
          cold:a hinted:a down:b  | acd    | a    | a           | a     | c         | false
          slow:ab                 | abcd   | a    | a           | a     | b         | false
          slow:a stalled:c        | abcd   | a    | a           | a     | b         | false
          slow:a recovering:c     | abcd   | a    | a           | a     | b         | false
          slow:a drained:b        | acd    | a    | c           | c     | b         | false
          slow:a suspect:b        | abcd   | a    | c           | b     | c         | false
          slow:a drained:abcd     | abcd   | a    | a           | b     | b         | false
          """)
  void coordinators(
      String faults,
      String writes,
      String lock,
      String promptLock,
      String query,
      String besides,
      boolean areAllPrompt) {
    Cluster cluster = new Cluster(faults);
    OwnerChoice choice = cluster.choice();
    Owners owners = cluster.owners(0);
    Set<NodeName> suspects = cluster.with("suspect");
    NodeName usual = choice.lockCoordinator(owners, suspects);

    assertEquals(
        writes, text(owners.preferenceList().stream().filter(choice.coordinators(owners))));
    assertEquals(lock, text(usual), "lock");
    assertEquals(promptLock, text(choice.promptLockCoordinator(owners, MAJORITY, usual, suspects)));
    assertEquals(query, text(choice.promptQueryCoordinator(owners, MAJORITY, usual)), "query");
    assertEquals(besides, text(choice.lockCoordinatorBesides(owners, A, suspects)), "besides");
    assertEquals(areAllPrompt, choice.areAllPrompt(owners));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # faults                | asking order | key counter | conflict lister
          none                    | abcd         | a           | a
          down:a                  | abcd         | b           | b
          full:a                  | abcd         | b           | b
          drained:a               | abcd         | a           | a
          slow:a                  | bcad         | b           | b
          overdue:b               | acbd         | a           | a
          cold:a                  | bcad         | b           | b
          slow:ab                 | cabd         | c           | c
          slow:abc                | abcd         | a           | a
          stalled:a slow:bc       | abcd         | b           | b
          silent:a full:bc slow:b | acbd         | c           | a
          failed:ab silent:c      | abcd         | c           | c
          failed:a down:bc        | abcd         | -           | -
          """)
  void replicasToRead(String faults, String order, String counter, String lister) {
    Cluster cluster = new Cluster(faults);
    OwnerChoice choice = cluster.choice();
    Owners owners = cluster.owners(0);

    assertEquals(order, text(choice.askingOrder(owners).stream()));
    assertEquals(
        counter,
        text(choice.keyCounter(owners, cluster.with("failed")::contains, cluster.with("silent"))));
    assertEquals(lister, text(choice.conflictLister(owners, cluster.with("failed"))));
  }

  private static String text(NodeName node) {
    return text(Stream.ofNullable(node));
  }

  private static String text(Stream<NodeName> nodes) {
    String names = nodes.map(NodeName::value).collect(Collectors.joining());
    return names.isEmpty() ? "-" : names;
  }

  private static List<NodeName> nodes(String letters) {
    return letters.chars().mapToObj(letter -> new NodeName(Character.toString(letter))).toList();
  }

  /** The gateway's view of the members, with the faults of a row. */
  private static final class Cluster extends FakeRing {
    private final String faults;

    Cluster(String faults) {
      super(new NodeName("g"), FakeRing.table(1, nodes("abc")), null);
      this.faults = faults;
      members = nodes("abcd");
      reachable.addAll(members);
      reachable.removeAll(with("down"));
    }

    Set<NodeName> with(String fault) {
      return Stream.of(faults.split(" "))
          .filter(word -> word.startsWith(fault + ":"))
          .flatMap(word -> nodes(word.substring(fault.length() + 1)).stream())
          .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public boolean isDiskLow(NodeName node) {
      return with("full").contains(node);
    }

    @Override
    public boolean isCold(NodeName member) {
      return with("cold").contains(member);
    }

    @Override
    public boolean isHintedBesides(NodeName owner, int partition) {
      return with("hinted").contains(owner);
    }

    @Override
    public boolean isStalled(NodeName node) {
      return with("stalled").contains(node);
    }

    @Override
    public boolean isDrained(NodeName node) {
      return with("drained").contains(node);
    }

    @Override
    public boolean isStopping(NodeName node) {
      return with("stopping").contains(node) || isDrained(node);
    }

    @Override
    public boolean isSlow(NodeName node) {
      return with("slow").contains(node);
    }

    @Override
    public boolean isOverdue(NodeName node) {
      return with("overdue").contains(node);
    }

    @Override
    public boolean isRecovering(NodeName node) {
      return with("recovering").contains(node) || isCold(node);
    }
  }
}
