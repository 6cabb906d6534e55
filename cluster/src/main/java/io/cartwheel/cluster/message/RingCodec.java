package io.cartwheel.cluster.message;

import io.cartwheel.cluster.ring.Member;
import io.cartwheel.cluster.ring.MemberState;
import io.cartwheel.cluster.ring.NodeName;
import io.cartwheel.cluster.ring.PartitionTable;
import io.cartwheel.cluster.ring.PartitionTable.Entry;
import io.cartwheel.cluster.ring.Position;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.MalformedException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The binary form of members and of the partition table, between nodes and on disk. A table names
 * each node once; its entries refer to that list.
 */
public final class RingCodec {
  private static final int LEAST_MEMBER_BYTES = 14;
  private static final int LEAST_ENTRY_BYTES = 4;

  /** The layouts of a member that data directories can hold, oldest first. */
  public enum MemberLayout {
    /** Has one address for all clients. */
    ONE_CLIENT_ADDRESS,
    /** Has another for clients of Redis Cluster. */
    CLUSTER_ADDRESS,
    /** Has both for TLS too. This is the layout that is written. */
    TLS_ADDRESSES
  }

  private RingCodec() {}

  public static void writeName(ByteWriter out, NodeName name) {
    out.writeString(name.value());
  }

  /**
   * @throws MalformedException if the bytes are not a name that a node may bear
   */
  public static NodeName readName(ByteReader in) {
    String name = in.readString();
    try {
      return new NodeName(name);
    } catch (IllegalArgumentException e) {
      throw new MalformedException("a node name of " + name.length() + " characters, or strange");
    }
  }

  public static void writeMember(ByteWriter out, Member member) {
    writeName(out, member.name());
    out.writeLong(member.dataId())
        .writeString(member.peerAddress())
        .writeString(member.respAddress())
        .writeString(member.clusterAddress())
        .writeString(member.rack())
        .writeVarint(member.weight())
        .writeString(member.tls().resp())
        .writeString(member.tls().cluster());
  }

  /**
   * @throws MalformedException if the bytes are not a member
   */
  public static Member readMember(ByteReader in) {
    return readMember(in, MemberLayout.TLS_ADDRESSES);
  }

  private static Member readMember(ByteReader in, MemberLayout layout) {
    NodeName name = readName(in);
    long dataId = in.readLong();
    String peerAddress = in.readString();
    String respAddress = in.readString();
    String clusterAddress =
        layout == MemberLayout.ONE_CLIENT_ADDRESS ? respAddress : in.readString();
    String rack = in.readString();
    int weight = in.readVarint(Integer.MAX_VALUE);
    if (weight < 1) {
      throw new MalformedException("a weight of " + weight);
    }
    Member.TlsAddresses tls =
        layout == MemberLayout.TLS_ADDRESSES
            ? new Member.TlsAddresses(in.readString(), in.readString())
            : Member.TlsAddresses.NONE;
    return new Member(name, dataId, peerAddress, respAddress, clusterAddress, rack, weight, tls);
  }

  /**
   * @throws MalformedException if the bytes are not members
   */
  public static List<Member> readMembers(ByteReader in, MemberLayout layout) {
    int count = in.readCount(LEAST_MEMBER_BYTES);
    List<Member> members = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      members.add(readMember(in, layout));
    }
    return List.copyOf(members);
  }

  public static void writeSeats(ByteWriter out, List<MemberState> seats) {
    out.writeVarint(seats.size());
    for (MemberState state : seats) {
      writeMember(out, state.member());
      writeWord(out, state);
    }
  }

  /**
   * @throws MalformedException if the bytes are not seats
   */
  public static List<MemberState> readSeats(ByteReader in) {
    return readSeats(in, MemberLayout.TLS_ADDRESSES);
  }

  /** As {@link #readSeats(ByteReader)}, from a data directory of any age. */
  public static List<MemberState> readSeats(ByteReader in, MemberLayout layout) {
    int count = in.readCount(LEAST_MEMBER_BYTES);
    List<MemberState> seats = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      seats.add(
          new MemberState(
              readMember(in, layout),
              in.readLong(),
              readStatus(in),
              readStatus(in),
              in.readVarint(Integer.MAX_VALUE)));
    }
    return List.copyOf(seats);
  }

  private static MemberState.Status readStatus(ByteReader in) {
    int code = in.readByte();
    for (MemberState.Status status : MemberState.Status.values()) {
      if (status.code() == code) {
        return status;
      }
    }
    throw new MalformedException("a node of status " + code);
  }

  /** An administrator's word about a node. */
  public static void writeWord(ByteWriter out, MemberState state) {
    out.writeLong(state.version())
        .writeByte(state.status().code())
        .writeByte(state.planned().code())
        .writeVarint(state.plannedWeight());
  }

  public static void writeEntry(ByteWriter out, Entry entry) {
    writeEntries(out, List.of(entry));
  }

  /**
   * @throws MalformedException if the bytes are not an entry
   */
  public static Entry readEntry(ByteReader in) {
    List<Entry> entries = readEntries(in, true);
    if (entries.size() != 1) {
      throw new MalformedException(entries.size() + " entries for one partition");
    }
    return entries.get(0);
  }

  public static void writeTable(ByteWriter out, PartitionTable table) {
    writeEntries(out, table.entries());
  }

  /**
   * @throws MalformedException if the bytes are not a table
   */
  public static PartitionTable readTable(ByteReader in) {
    return readTable(in, true);
  }

  /**
   * A table as it was written on disk before there were plans.
   *
   * @throws MalformedException if the bytes are not such a table
   */
  public static PartitionTable readOldTable(ByteReader in) {
    return readTable(in, false);
  }

  private static PartitionTable readTable(ByteReader in, boolean havePlans) {
    List<Entry> entries = readEntries(in, havePlans);
    if (Integer.bitCount(entries.size()) != 1) {
      throw new MalformedException("a table of " + entries.size() + " partitions");
    }
    return new PartitionTable(entries);
  }

  /** Entries of any partitions. */
  static void writeEntries(ByteWriter out, List<Entry> entries) {
    Map<NodeName, Integer> numbers = new LinkedHashMap<>();
    for (Entry entry : entries) {
      number(numbers, entry.holder());
      entry.committed().forEach(name -> number(numbers, name));
      entry.target().forEach(name -> number(numbers, name));
      entry.placing().wanted().forEach(name -> number(numbers, name));
    }
    out.writeVarint(numbers.size());
    numbers.keySet().forEach(name -> writeName(out, name));
    out.writeVarint(entries.size());
    for (Entry entry : entries) {
      out.writeVarint(entry.epoch()).writeVarint(number(numbers, entry.holder()));
      writeNumbers(out, entry.committed(), numbers);
      writeNumbers(out, entry.target(), numbers);
      out.writeVarint(entry.placing().plan());
      boolean isThere = entry.placing().wanted().equals(entry.target());
      writeNumbers(out, isThere ? List.of() : entry.placing().wanted(), numbers);
    }
  }

  /** The number of a node; a new one if it has none yet. */
  private static int number(Map<NodeName, Integer> numbers, NodeName name) {
    return numbers.computeIfAbsent(name, added -> numbers.size());
  }

  private static void writeNumbers(
      ByteWriter out, List<NodeName> names, Map<NodeName, Integer> numbers) {
    out.writeVarint(names.size());
    names.forEach(name -> out.writeVarint(number(numbers, name)));
  }

  /**
   * @throws MalformedException if the bytes are not entries
   */
  static List<Entry> readEntries(ByteReader in) {
    return readEntries(in, true);
  }

  private static List<Entry> readEntries(ByteReader in, boolean havePlans) {
    int nodes = in.readCount(2);
    List<NodeName> names = new ArrayList<>(nodes);
    for (int i = 0; i < nodes; i++) {
      names.add(readName(in));
    }
    int count = in.readCount(LEAST_ENTRY_BYTES);
    if (count > Position.SLOTS) {
      throw new MalformedException("a table of " + count + " partitions");
    }
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(readEntry(in, names, havePlans));
    }
    return entries;
  }

  private static Entry readEntry(ByteReader in, List<NodeName> names, boolean hasPlan) {
    long epoch = in.readVarint();
    NodeName holder = readName(in, names);
    List<NodeName> committed = readNames(in, names);
    List<NodeName> target = readNames(in, names);
    long plan = hasPlan ? in.readVarint() : 1;
    List<NodeName> wanted = hasPlan ? readNames(in, names) : List.of();
    try {
      return new Entry(
          epoch,
          committed,
          target,
          new PartitionTable.Placing(plan, holder, wanted.isEmpty() ? target : wanted));
    } catch (IllegalArgumentException e) {
      throw new MalformedException("an entry that cannot be: " + e.getMessage());
    }
  }

  private static List<NodeName> readNames(ByteReader in, List<NodeName> names) {
    int count = in.readCount(1);
    List<NodeName> list = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      list.add(readName(in, names));
    }
    return List.copyOf(list);
  }

  private static NodeName readName(ByteReader in, List<NodeName> names) {
    return names.get(in.readVarint(names.size() - 1));
  }
}
