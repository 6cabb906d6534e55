package io.cartwheel.resp.command.transaction;

import io.cartwheel.cluster.request.Coordinator.WriteRequest;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Transaction;
import io.cartwheel.resp.command.argument.OneSlot;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.WriteLedger;
import io.cartwheel.resp.command.transaction.TransactionUpdate.Step;
import io.cartwheel.resp.command.transaction.TransactionUpdate.Watched;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * EXEC: makes one update of all that the commands do to keys, and their replies of what it answers.
 * What a command only asks this node or this connection is done after that, if the update was
 * carried out.
 */
final class Execution {
  private static final Reply ALONE_ONLY =
      Reply.err(
          "not possible in a transaction: CONTEXT with a token, R, and what needs more steps");

  /** For short replies and versions; a message between nodes has room for twice as much. */
  private static final int BESIDE_VALUES_BYTES = 512 << 10;

  /** Makes a command's reply; on the connection's loop. */
  private interface Part {
    Reply reply(StepAnswers answers);
  }

  private final Call exec;
  private final Transaction.Block block;
  private final Map<Key, Integer> places = new LinkedHashMap<>();
  private final List<Step> steps = new ArrayList<>();

  /** The greatest W that a command asks for, and the greatest of those that ask for none. */
  private int w;

  private int keyspaceW;

  Execution(Call exec, Transaction.Block block) {
    this.exec = exec;
    this.block = block;
  }

  Plan plan() {
    if (block.watched().isIncomplete()) {
      return new Plan.Local(() -> Reply.NULL_ARRAY);
    }
    List<Watched> watched = new ArrayList<>();
    for (Key key : block.watched().keys()) {
      Reading seen = block.watched().seen(key);
      if (seen == null) {
        // Nobody can say that it has not changed.
        return new Plan.Local(() -> Reply.NULL_ARRAY);
      }
      watched.add(new Watched(placeOf(key), seen));
    }
    List<Part> parts = new ArrayList<>();
    for (Transaction.Command command : block.commands()) {
      parts.add(
          command.spec().name().equals("unwatch")
              ? answers -> Reply.OK // After EXEC nothing is watched anyway.
              : part(command.spec().plan(command.call())));
    }
    List<Key> keys = List.copyOf(places.keySet());
    if (keys.isEmpty()) {
      return new Plan.Local(() -> replies(parts, new StepAnswers(new byte[1])));
    }
    if (keys.stream().anyMatch(key -> key.slot() != keys.get(0).slot())) {
      return new Plan.Local(() -> OneSlot.CROSS_SLOT);
    }
    long maxBytes = OneSlot.maxValueBytes(exec) + BESIDE_VALUES_BYTES;
    TransactionUpdate update = new TransactionUpdate(watched, List.copyOf(steps), maxBytes);
    WriteLedger ledger = exec.ledger();
    return new Plan.Task(
        done ->
            exec.services()
                .coordinator()
                .write(
                    WriteRequest.readModifyWrite(keys, update, quorum()),
                    result -> {
                      ledger.note(keys, result);
                      exec.client().run(() -> done.accept(reply(result, parts)));
                    }));
  }

  private int placeOf(Key key) {
    return places.computeIfAbsent(key, k -> places.size());
  }

  /** A command's own W must not weaken what the keyspaces promise to the others. */
  private int quorum() {
    return w == 0 ? 0 : Math.max(w, keyspaceW);
  }

  private Part part(Plan plan) {
    if (plan instanceof Plan.Local local) {
      return answers -> answer(local);
    } else if (plan instanceof Plan.Waiting waiting) {
      return part(waiting.atOnce());
    } else if (plan instanceof Plan.Read read && read.r() == 0) {
      steps.add(new TransactionUpdate.Read(placeOf(read.key())));
      return answers -> read.view().of(read.key(), answers.reading());
    } else if (plan instanceof Plan.Write write && write.past() == null) {
      w = Math.max(w, write.w());
      if (write.w() == 0) {
        for (Key key : write.keys()) {
          keyspaceW = Math.max(keyspaceW, exec.services().coordinator().keyspaceOf(key).w());
        }
      }
      int[] keys = write.keys().stream().mapToInt(this::placeOf).toArray();
      steps.add(new TransactionUpdate.Change(keys, write.update()));
      return StepAnswers::reply;
    } else if (plan instanceof Plan.Combine combine) {
      combine.keys().forEach(key -> steps.add(new TransactionUpdate.Read(placeOf(key))));
      return answers -> combined(combine, answers);
    } else if (plan instanceof Plan.Each each) {
      List<Part> parts = new ArrayList<>();
      each.parts().forEach(single -> parts.add(part(single)));
      return answers ->
          each.join(parts.stream().map(part -> part.reply(answers)).toArray(Reply[]::new));
    }
    return answers -> ALONE_ONLY;
  }

  private static Reply combined(Plan.Combine combine, StepAnswers answers) {
    Plan.Combination combination = combine.begin().get();
    for (int i = 0; i < combine.keys().size(); i++) {
      combination.take(i, answers.reading());
    }
    return combination.reply();
  }

  private static Reply answer(Plan.Local local) {
    try {
      return local.answer().get();
    } catch (ReplyException e) {
      return e.reply();
    }
  }

  private static Reply reply(Result<byte[]> result, List<Part> parts) {
    return Failures.orReply(
        result,
        answer -> {
          if (Arrays.equals(answer, StepAnswers.TOO_LARGE)) {
            return Failures.reply(new Failure.TooLarge());
          }
          return StepAnswers.isNothingDone(answer)
              ? Reply.NULL_ARRAY
              : replies(parts, new StepAnswers(answer));
        });
  }

  private static Reply replies(List<Part> parts, StepAnswers answers) {
    List<Reply> replies = new ArrayList<>(parts.size());
    parts.forEach(part -> replies.add(part.reply(answers)));
    return new Reply.Array(replies);
  }
}
