package io.cartwheel.resp.fake;

import io.cartwheel.cluster.node.RingAdmin;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.Ownership;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.Planner;
import io.cartwheel.cluster.ring.Seat;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Takes note of what an administrator says. */
public final class FixedAdmin implements RingAdmin {
  private final Supplier<List<Member>> members;
  private final Supplier<PartitionTable> table;

  /** What has been said, and nodes that are no members. */
  public final List<Seat> said = new ArrayList<>();

  public int commits;

  FixedAdmin(Supplier<List<Member>> members, Supplier<PartitionTable> table) {
    this.members = members;
    this.table = table;
  }

  @Override
  public List<Seat> seats() {
    List<Seat> seats = new ArrayList<>();
    members.get().forEach(member -> seats.add(Seat.of(member, Seat.Status.MEMBER)));
    for (Seat seat : said) {
      seats.removeIf(other -> other.name().equals(seat.name()));
      seats.add(seat);
    }
    return seats;
  }

  @Override
  public int copies() {
    return 3;
  }

  @Override
  public void say(Seat seat, Runnable done) {
    said.add(seat);
    done.run();
  }

  @Override
  public void commit(Runnable done) {
    commits++;
    done.run();
  }

  @Override
  public Ownership planned() {
    List<Member> lasting =
        seats().stream()
            .filter(seat -> seat.planned() == Seat.Status.MEMBER)
            .map(seat -> seat.commit().member())
            .toList();
    return new Ownership(lasting.get(0).name(), Planner.plan(lasting, 3, table.get()), lasting);
  }

  @Override
  public Progress progress() {
    return new Progress(0, 0, 0);
  }
}
