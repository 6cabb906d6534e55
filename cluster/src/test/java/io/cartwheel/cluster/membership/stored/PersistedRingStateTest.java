package io.cartwheel.cluster.membership.stored;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.cluster.membership.SimulatedMember;
import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistedRingStateTest {
  private static final NodeName A = new NodeName("a");
  private static final PartitionTable TABLE =
      new PartitionTable(List.of(new PartitionTable.Entry(1, A, List.of(A), List.of(A))));

  static PersistedRingState sample() {
    Member member =
        new Member(
            A,
            7,
            "h:17001",
            "h:7001",
            "h:8001",
            "rack",
            2,
            new Member.TlsAddresses("h:7101", "h:8101"));
    return new PersistedRingState(
        List.of("h:17001"),
        new TreeMap<>(java.util.Map.of("h:17001", A)),
        7,
        List.of(MemberState.of(member, MemberState.Status.LEAVING)),
        TABLE,
        KeyspaceChange.initial(SimulatedMember.KEYSPACES));
  }

  @Test
  void whatIsWrittenDown_isReadAgain() {
    PersistedRingState written = sample();
    assertEquals(written, PersistedRingState.decode(written.encode()));
  }

  @Test
  void directoryFromBeforeClusterAddresses_isOpenedWithOneAddressForAllClients() {
    ByteWriter out = new ByteWriter();
    out.writeByte(1).writeVarint(1).writeString("h:17001").writeVarint(0);
    out.writeVarint(1);
    RingCodec.writeName(out, A);
    out.writeLong(7)
        .writeString("h:17001")
        .writeString("h:7001")
        .writeString("rack")
        .writeVarint(2);
    // One node, one partition: epoch 1, held by the node, owned by it, and to stay so.
    out.writeVarint(1);
    RingCodec.writeName(out, A);
    out.writeVarint(1).writeVarint(1).writeVarint(0);
    out.writeVarint(1).writeVarint(0).writeVarint(1).writeVarint(0);
    PersistedRingState read = PersistedRingState.decode(out.toByteArray());
    assertEquals(
        List.of(new Member(A, 7, "h:17001", "h:7001", "h:7001", "rack", 2)), read.members());
    assertEquals(TABLE, read.table());
  }

  @Test
  void directoryFromBeforeTlsAddresses_isOpenedWithoutThem() {
    ByteWriter out = new ByteWriter();
    out.writeByte(3).writeVarint(0).writeVarint(0).writeLong(9).writeVarint(1);
    RingCodec.writeName(out, A);
    out.writeLong(7).writeString("h:17001").writeString("h:7001").writeString("h:8001");
    out.writeString("rack").writeVarint(2);
    MemberState seat =
        MemberState.of(
            new Member(A, 7, "h:17001", "h:7001", "h:8001", "rack", 2), MemberState.Status.MEMBER);
    RingCodec.writeWord(out, seat);
    RingCodec.writeTable(out, TABLE);
    PersistedRingState read = PersistedRingState.decode(out.toByteArray());
    assertEquals(List.of(seat), read.seats());
    assertEquals(TABLE, read.table());
  }

  @Test
  void directoryOfALaterFormat_isRefused() {
    assertThrows(StartRefusedException.class, () -> PersistedRingState.decode(new byte[] {6}));
  }
}
