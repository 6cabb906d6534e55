package io.cartwheel.cluster.membership.stored;

import io.cartwheel.cluster.format.DataFormat;
import io.cartwheel.cluster.message.KeyspaceCodec;
import io.cartwheel.cluster.message.RingCodec;
import io.cartwheel.cluster.message.RingCodec.MemberLayout;
import io.cartwheel.cluster.ring.KeyspaceChange;
import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a node knew of its ring when it last wrote it down.
 *
 * @param seeds as they were configured when the node got its table
 * @param answeredBy who was met at which seed
 * @param origin the cluster's id
 * @param seats in order of their names, this node's among them
 * @param table never null
 * @param keyspaces null if an earlier release has written it
 */
public record PersistedRingState(
    List<String> seeds,
    SortedMap<String, NodeName> answeredBy,
    long origin,
    List<MemberState> seats,
    PartitionTable table,
    @Nullable KeyspaceChange keyspaces) {

  private static final int FORMAT = DataFormat.RING.only();

  /** From this format on, the keyspaces are stored. */
  private static final int WITH_KEYSPACES = 5;

  /** From this format on, the cluster's id and each member's status are stored. */
  private static final int WITH_SEATS = 3;

  /** The members, in order of their names. */
  public List<Member> members() {
    return seats.stream().filter(MemberState::isMember).map(MemberState::member).toList();
  }

  /** The last known addresses of other members to whom none of these seeds leads. */
  public List<String> addressesBeside(List<String> dialled, NodeName self) {
    List<String> addresses = new ArrayList<>();
    for (Member member : members()) {
      boolean hasSeed =
          dialled.contains(member.peerAddress())
              || dialled.stream().anyMatch(seed -> member.name().equals(answeredBy.get(seed)));
      if (!member.name().equals(self) && !hasSeed && member.hasAddresses()) {
        addresses.add(member.peerAddress());
      }
    }
    return addresses;
  }

  /** How these seeds differ from those that the ring was formed from, or null. */
  public @Nullable String otherSeeds(List<String> configured, String ownAddress) {
    SortedSet<String> added = new TreeSet<>(configured);
    added.removeAll(seeds);
    added.remove(ownAddress);
    SortedSet<String> removed = new TreeSet<>(seeds);
    removed.removeAll(configured);
    removed.remove(ownAddress);
    return added.isEmpty() && removed.isEmpty()
        ? null
        : "new: " + list(added) + "; missing: " + list(removed);
  }

  private static String list(SortedSet<String> addresses) {
    return addresses.isEmpty() ? "none" : String.join(", ", addresses);
  }

  /** The same with later entries of some partitions. */
  public PersistedRingState with(Map<Integer, PartitionTable.Entry> entries) {
    PartitionTable merged = table;
    for (Map.Entry<Integer, PartitionTable.Entry> later : entries.entrySet()) {
      merged = merged.merge(later.getKey(), later.getValue());
    }
    return new PersistedRingState(seeds, answeredBy, origin, seats, merged, keyspaces);
  }

  public byte[] encode() {
    ByteWriter out = new ByteWriter();
    out.writeByte(FORMAT);
    out.writeVarint(seeds.size());
    seeds.forEach(out::writeString);
    out.writeVarint(answeredBy.size());
    answeredBy.forEach((seed, name) -> {
      out.writeString(seed);
      RingCodec.writeName(out, name);
    });
    out.writeLong(origin);
    RingCodec.writeSeats(out, seats);
    RingCodec.writeTable(out, table);
    KeyspaceCodec.writeOptional(out, keyspaces);
    return out.toByteArray();
  }

  /**
   * @throws StartRefusedException if a later version of Cartwheel wrote it
   */
  static PersistedRingState decode(byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int format = in.readByte();
    if (format < 1 || format > FORMAT) {
      throw new StartRefusedException(
          "the data directory's ring has format " + format + "; this version knows " + FORMAT);
    }
    List<String> seeds = new ArrayList<>();
    for (int n = in.readCount(1); n > 0; n--) {
      seeds.add(in.readString());
    }
    SortedMap<String, NodeName> answeredBy = new TreeMap<>();
    for (int n = in.readCount(2); n > 0; n--) {
      answeredBy.put(in.readString(), RingCodec.readName(in));
    }
    MemberLayout layout =
        switch (format) {
          case 1 -> MemberLayout.ONE_CLIENT_ADDRESS;
          case 2, 3 -> MemberLayout.CLUSTER_ADDRESS;
          default -> MemberLayout.TLS_ADDRESSES;
        };
    if (format >= WITH_SEATS) {
      return new PersistedRingState(
          seeds,
          answeredBy,
          in.readLong(),
          RingCodec.readSeats(in, layout),
          RingCodec.readTable(in),
          format >= WITH_KEYSPACES ? KeyspaceCodec.readOptional(in) : null);
    }
    List<Member> members = RingCodec.readMembers(in, layout);
    return new PersistedRingState(
        seeds,
        answeredBy,
        PartitionTable.origin(members.stream().map(Member::name).toList()),
        members.stream().map(member -> MemberState.of(member, MemberState.Status.MEMBER)).toList(),
        RingCodec.readOldTable(in),
        null);
  }
}
