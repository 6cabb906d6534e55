package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.request.Access;
import io.cartwheel.cluster.request.Trait;
import io.cartwheel.cluster.request.Traits;
import io.cartwheel.cluster.version.ByteReader;
import io.cartwheel.cluster.version.ByteWriter;
import io.cartwheel.cluster.version.Dot;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.cluster.version.VersionVector;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * DEL and DELEX. Answers 1, or 0 if there was nothing to delete.
 *
 * @param past null to delete all values that the coordinator knows; else the context of a token, to
 *     delete what that covers (only its dots matter here)
 */
public record DeleteUpdate(@Nullable VersionVector past) implements ValueUpdate {
  public static final UpdateCode OPCODE = new UpdateCode(2, DeleteUpdate::read);
  public static final DeleteUpdate ALL = new DeleteUpdate(null);

  private static final Decision DELETED = new Decision(List.of(Change.DELETE), Reply.ONE);
  private static final Decision NOTHING_COVERED = new Decision(List.of(Change.DELETE), Reply.ZERO);
  private static final Decision NOTHING_THERE = new Decision(List.of(Change.NONE), Reply.ZERO);

  /** Unbatched: a reply of 0 needs a read quorum, which a later overwrite would skip. */
  @Override
  public Traits traits() {
    return Traits.of(past == null ? Access.OVERWRITE : Access.READ_MODIFY_WRITE)
        .with(Trait.UNBATCHED)
        .with(Trait.IGNORES_VALUES);
  }

  @Override
  public boolean deletesHidden() {
    return past == null;
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    List<Sibling> live = current.get(0).live();
    if (past == null) {
      return live.isEmpty() ? NOTHING_THERE : DELETED;
    }
    // A tombstone in any case: the values that the token covers may live only on other nodes.
    return live.stream().anyMatch(s -> past.covers(s.dot())) ? DELETED : NOTHING_COVERED;
  }

  @Override
  public @Nullable UpdateResult earlierResult(UpdateResult again) {
    // Without a token it leaves a tombstone only if something lived.
    return past == null ? new UpdateResult.Done(Reply.ONE) : null;
  }

  @Override
  public byte[] encode() {
    if (past == null) {
      return OPCODE.begin(4).writeInt(-1).finish();
    }
    ByteWriter out = OPCODE.begin(4 + 16 * past.size()).writeInt(past.size());
    for (int i = 0; i < past.size(); i++) {
      out.writeLong(past.actorAt(i)).writeLong(past.counterAt(i));
    }
    return out.finish();
  }

  private static DeleteUpdate read(ByteReader in) {
    int entries = in.readInt();
    if (entries < 0) {
      return ALL;
    }
    VersionVector past = VersionVector.EMPTY;
    for (int i = 0; i < entries; i++) {
      past = past.join(VersionVector.of(new Dot(in.readLong(), in.readLong()), 0));
    }
    return new DeleteUpdate(past);
  }
}
