package io.cartwheel.resp.command.stream;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.collection.Action;
import io.cartwheel.resp.command.collection.Step;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;

/** The subcommands of XGROUP. */
final class GroupCommands {
  private static final int OPTIONS_AT = 5;

  private record Options(boolean makesStream, long entriesRead) {}

  private GroupCommands() {}

  private static Options options(byte[][] argv, boolean isCreating) throws ReplyException {
    boolean makesStream = false;
    long entriesRead = Totals.UNKNOWN;
    for (int i = OPTIONS_AT; i < argv.length; i++) {
      if (isCreating && Args.is(argv[i], "mkstream")) {
        makesStream = true;
      } else if (i + 1 < argv.length && Args.is(argv[i], "entriesread")) {
        entriesRead = Arguments.integer(argv[++i]);
        Replies.require(
            entriesRead >= Totals.UNKNOWN, "value for ENTRIESREAD must be positive or -1");
      } else {
        throw new ReplyException(Arguments.wrongSubcommand("XGROUP", argv[1]));
      }
    }
    return new Options(makesStream, entriesRead);
  }

  private static StreamKey existingStream(Step step) throws ReplyException {
    StreamKey stream = StreamKey.of(step, 0);
    Replies.require(
        stream.exists(),
        "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
    return stream;
  }

  private static Group existingGroup(Step step, byte[][] argv) throws ReplyException {
    Group group = new Group(existingStream(step), argv[3]);
    if (!group.exists()) {
      throw new ReplyException(Replies.noGroup(argv[2], argv[3]));
    }
    return group;
  }

  static Action create(byte[][] argv) throws ReplyException {
    Options options = options(argv, true);
    return step -> {
      StreamKey stream = options.makesStream ? StreamKey.of(step, 0) : existingStream(step);
      if (argv.length > OPTIONS_AT + 3) {
        return Arguments.wrongSubcommand("XGROUP", argv[1]);
      }
      StreamId id = Args.is(argv[4], "$") ? stream.lastId() : StreamId.parse(argv[4]);
      Group group = new Group(stream, argv[3]);
      if (group.exists()) {
        return new Reply.Error("BUSYGROUP Consumer Group name already exists");
      }
      if (!stream.exists()) {
        stream.reset(StreamId.MIN, StreamId.MIN, 0);
      }
      group.store(new GroupProgress(0, id, id, options.entriesRead, List.of()));
      step.tell(0, KeyEvent.XGROUP_CREATE);
      return Reply.OK;
    };
  }

  static Action setId(byte[][] argv) throws ReplyException {
    Options options = options(argv, false);
    return step -> {
      Group group = existingGroup(step, argv);
      if (argv.length > OPTIONS_AT + 2) {
        return Arguments.wrongSubcommand("XGROUP", argv[1]);
      }
      StreamId id =
          Args.is(argv[4], "$") ? group.stream().lastId() : Interval.parseBound(argv[4], 0);
      group.store(
          new GroupProgress(group.progress().epoch() + 1, id, id, options.entriesRead, List.of()));
      step.tell(0, KeyEvent.XGROUP_SETID);
      return Reply.OK;
    };
  }

  static Action destroy(byte[][] argv) {
    return step -> {
      Group group = new Group(existingStream(step), argv[3]);
      if (!group.exists()) {
        return Reply.ZERO;
      }
      if (!group.destroy(Portion.toRemove(step))) {
        return step.goOn(Reply.ZERO, argv);
      }
      step.tell(0, KeyEvent.XGROUP_DESTROY);
      return Reply.ONE;
    };
  }

  static Action createConsumer(byte[][] argv) {
    return step -> {
      Group group = existingGroup(step, argv);
      if (group.has(argv[4])) {
        return Reply.ZERO;
      }
      group.onSeen(argv[4], step, 0);
      return Reply.ONE;
    };
  }

  static Action deleteConsumer(byte[][] argv) {
    return step -> {
      Group group = existingGroup(step, argv);
      PendingList pending = group.pending();
      Ranks owned = pending.of(argv[4], Interval.ALL);
      long removed = pending.remove(pending.ids(Portion.toRemove(step).of(owned)));
      if (removed < owned.size()) {
        return step.goOn(Reply.integer(removed), argv);
      }
      if (group.remove(argv[4])) {
        step.tell(0, KeyEvent.XGROUP_DELCONSUMER);
      }
      return Reply.integer(removed);
    };
  }
}
