package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.collection.Together;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One run of XDELEX or XACKDEL, which answer for each ID what has become of it. */
final class EntryDeletion {
  private static final Reply NOT_FOUND = Reply.integer(-1);
  private static final Reply DELETED = Reply.ONE;
  private static final Reply STILL_REFERENCED = Reply.integer(2);

  private final Step step;
  private final StreamKey stream;
  private @Nullable ReferencePolicy policy;
  private byte[][] idWords = {};

  /** As in Redis, a wrong type is reported before wrong words. */
  private EntryDeletion(Step step, byte[][] argv, int optionsAt) throws ReplyException {
    this.step = step;
    this.stream = StreamKey.of(step, 0);
    for (int i = optionsAt; i < argv.length; i++) {
      ReferencePolicy named = Args.constant(ReferencePolicy.values(), argv[i]);
      if (named != null && policy == null) {
        policy = named;
      } else if (Args.is(argv[i], "ids") && i + 1 < argv.length) {
        long count = RedisNumbers.parseLong(argv[++i]).orElse(0);
        Replies.require(count > 0, "Number of IDs must be a positive integer");
        Replies.require(
            count < argv.length - i, "The `numids` parameter must match the number of arguments");
        idWords = Arrays.copyOfRange(argv, i + 1, i + 1 + (int) count);
        i += idWords.length;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
  }

  /** XDELEX. */
  static Action delete(byte[][] argv) {
    return step -> new EntryDeletion(step, argv, 2).delete();
  }

  /** XACKDEL. */
  static Action acknowledgeAndDelete(byte[][] argv) {
    return step -> new EntryDeletion(step, argv, 3).acknowledgeAndDelete(argv[2]);
  }

  private Reply delete() throws ReplyException {
    if (!stream.exists()) {
      return noneFound();
    }
    List<StreamId> ids = StreamId.parseAll(idWords, 0);
    List<Ranks> entries = Together.map(ids, stream::withId);
    Set<StreamId> kept = deleteUnlessReferenced(ids);
    Set<StreamId> seen = new HashSet<>();
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < ids.size(); i++) {
      boolean wasThere = seen.add(ids.get(i)) && entries.get(i).size() > 0;
      replies.add(kept.contains(ids.get(i)) ? STILL_REFERENCED : wasThere ? DELETED : NOT_FOUND);
    }
    return new Reply.Array(replies);
  }

  /** An ID counts as found if it is pending in the group, whether or not its entry is left. */
  private Reply acknowledgeAndDelete(byte[] groupName) throws ReplyException {
    Group group = new Group(stream, groupName);
    if (!group.exists()) {
      return noneFound();
    }
    List<StreamId> ids = StreamId.parseAll(idWords, 0);
    List<StreamId> acknowledged = group.pending().among(ids);
    group.pending().remove(acknowledged);
    Set<StreamId> kept = deleteUnlessReferenced(acknowledged);
    Set<StreamId> unanswered = new HashSet<>(acknowledged);
    List<Reply> replies = new ArrayList<>();
    for (StreamId id : ids) {
      replies.add(
          !unanswered.remove(id) ? NOT_FOUND : kept.contains(id) ? STILL_REFERENCED : DELETED);
    }
    return new Reply.Array(replies);
  }

  private Reply noneFound() {
    return new Reply.Array(Collections.nCopies(idWords.length, NOT_FOUND));
  }

  /** Returns the IDs that ACKED has kept. */
  private Set<StreamId> deleteUnlessReferenced(List<StreamId> ids) {
    Set<StreamId> kept = new HashSet<>();
    if (policy == ReferencePolicy.ACKED) {
      References references = new References(stream);
      StreamId deliveredUpTo = references.deliveredUpTo();
      Together.map(ids, id -> references.pending(new Interval(id, id))).forEach(kept::addAll);
      ids.stream().filter(id -> id.isAfter(deliveredUpTo)).forEach(kept::add);
    } else if (policy == ReferencePolicy.DELREF) {
      new References(stream).remove(ids);
    }
    if (stream.delete(ids.stream().filter(id -> !kept.contains(id)).toList()) > 0) {
      step.tell(0, KeyEvent.XDEL);
    }
    return kept;
  }
}
