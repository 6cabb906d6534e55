package io.cartwheel.cluster.ring;

/**
 * What an administrator has decided about a node, and wants to decide next. All nodes learn it from
 * each other; the later word wins.
 *
 * @param member as the node was last known, but for its weight, which is the administrator's
 * @param version grows with every word
 * @param status what it is now
 * @param planned what the next commit makes of it; the same as {@code status} for no change
 * @param plannedWeight its weight from the next commit on
 */
public record MemberState(
    Member member, long version, Status status, Status planned, int plannedWeight) {
  /** What a node is to the ring. */
  public enum Status {
    /** It has introduced itself, and is no member yet. */
    WAITING(0),
    /** It owns its share. */
    MEMBER(1),
    /** It hands all it has to the others. */
    LEAVING(2),
    /** It is no member any more. */
    GONE(3);

    private final int code;

    Status(int code) {
      this.code = code;
    }

    /** As which it is stored and sent. */
    public int code() {
      return code;
    }
  }

  /** The seat of a node that has just come. */
  public static MemberState of(Member member, Status status) {
    return new MemberState(member, 0, status, status, member.weight());
  }

  public NodeName name() {
    return member.name();
  }

  /** Whether it is in preference lists. */
  public boolean isMember() {
    return status == Status.MEMBER || status == Status.LEAVING;
  }

  /** Whether the next commit changes it. */
  public boolean isChanging() {
    return planned != status || plannedWeight != member.weight();
  }

  /** A later word: what the next commit is to make of it. */
  public MemberState plan(Status next, int weight) {
    return new MemberState(member, version + 1, status, next, weight);
  }

  /** What has been planned is so now. */
  public MemberState commit() {
    return isChanging() ? become(planned) : this;
  }

  /** A later word: what it is now. */
  public MemberState become(Status now) {
    return new MemberState(member.withWeight(plannedWeight), version + 1, now, now, plannedWeight);
  }

  /** The node has come with another address or directory. */
  public MemberState meet(Member now) {
    Member weighted = now.withWeight(member.weight());
    return weighted.equals(member)
        ? this
        : new MemberState(weighted, version, status, planned, plannedWeight);
  }

  /** Whether the administrator's word is the same; what the node says of itself may differ. */
  public boolean saysTheSame(MemberState other) {
    return version == other.version
        && status == other.status
        && planned == other.planned
        && plannedWeight == other.plannedWeight;
  }

  /** The later word of two. */
  public MemberState merge(MemberState other) {
    if (other.version != version) {
      return other.version > version ? other : this;
    }
    int order = other.status.compareTo(status);
    order = order != 0 ? order : other.planned.compareTo(planned);
    order = order != 0 ? order : Integer.compare(other.plannedWeight, plannedWeight);
    return order > 0 ? other : this;
  }
}
