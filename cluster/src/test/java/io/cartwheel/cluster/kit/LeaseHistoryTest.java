package io.cartwheel.cluster.kit;

import static io.cartwheel.cluster.kit.LeaseHistory.Kind.GRANT;
import static io.cartwheel.cluster.kit.LeaseHistory.Kind.READ;
import static io.cartwheel.cluster.kit.LeaseHistory.Kind.RENEWAL;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LeaseHistoryTest {
  private final LeaseHistory history = new LeaseHistory(100, 0);

  @Test
  void slowGrants_mustFitOneAfterTheOther() {
    add(GRANT, "a", 0, 150);
    add(GRANT, "b", 0, 150);
    assertFinds();

    add(GRANT, "c", 0, 150);
    assertFinds("too many holders");
  }

  @Test
  void slowRead_mustNotMissALeaseThatWasRenewed() {
    add(GRANT, "a", 0, 1);
    add(READ, null, 10, 150);
    assertFinds();

    add(RENEWAL, "a", 90, 91);
    assertFinds("expired early");
  }

  @Test
  void slowRenewal_mustNotReviveALease() {
    add(GRANT, "a", 0, 1);
    add(RENEWAL, "a", 2, 160);
    add(READ, null, 110, 111);
    assertFinds();

    add(READ, "a", 170, 171);
    assertFinds("alive again");
  }

  private void add(
      LeaseHistory.Kind kind, @Nullable String holder, long fromMillis, long toMillis) {
    history.add(new LeaseHistory.Event(kind, holder, fromMillis * 1_000_000, toMillis * 1_000_000));
  }

  private void assertFinds(String... rules) {
    assertEquals(
        List.of(rules),
        history.violations().stream().map(text -> text.split(":", 2)[0]).distinct().toList());
  }
}
