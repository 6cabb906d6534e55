package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.session.Transaction;
import io.cartwheel.resp.command.transaction.ReplyCollector;
import io.cartwheel.resp.command.transaction.TransactionBuilder;
import io.cartwheel.resp.command.update.CommandUpdate;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The EXEC of a MULTI that begins with IMPORTER ADVANCE. One transaction compares the stream's
 * position, runs the commands, and stores the next position, so the commands run exactly once
 * however often the batch is sent.
 *
 * <p>As on a Redis replica, a command that fails does not undo the others. Its error is stored with
 * the position, so that a repetition of the batch reports it too. On the connection's loop.
 */
public final class ImportBatch {
  static final String ADVANCE = "importer|advance";

  private static final int MAX_NOTE_CHARS = 200;

  /** IMPORTER MARKED within a batch, which answers only by notes. */
  private static final TransactionStep NOTE_IF_UNMARKED =
      keys ->
          new UpdateResult.Done(
              keys.original(0).importMark() == Sibling.NOT_IMPORTED
                  ? new Reply.Error("UNMARKED")
                  : Reply.OK);

  private final Advance advance;
  private final TransactionBuilder transaction;
  private final Coordinator coordinator;

  /** For each command, the index of its first step; then that of the step after them. */
  private final List<Integer> firstSteps = new ArrayList<>();

  /** Of the commands that have failed without a step, such as those with wrong arguments. */
  private final List<StreamPosition.Note> refused = new ArrayList<>();

  /** What scripts publish and log after the commit. */
  private final List<Plan.Task> scriptEndings = new ArrayList<>(0);

  private ImportBatch(Advance advance, TransactionBuilder transaction, Coordinator coordinator) {
    this.coordinator = coordinator;
    this.advance = advance;
    this.transaction = transaction;
  }

  /** A handler for EXEC that leaves all other transactions to {@code ordinary}. */
  public static Handler orElse(Handler ordinary) {
    return exec ->
        !exec.block().isRefused()
                && exec.block().commands().stream().anyMatch(ImportBatch::isAdvance)
            ? plan(exec, exec.block())
            : ordinary.plan(exec);
  }

  private static boolean isAdvance(Transaction.Command command) {
    return command.name().equals(ADVANCE);
  }

  private static Plan plan(Call exec, Transaction.Block block) throws ReplyException {
    List<Transaction.Command> commands = block.commands();
    if (!isAdvance(commands.get(0)) || !block.watched().keys().isEmpty()) {
      throw new ReplyException(
          Reply.err("IMPORTER ADVANCE must come first, and without WATCH; nothing was written"));
    }
    ImportBatch batch =
        new ImportBatch(
            Advance.parse(commands.get(0).argv()),
            new TransactionBuilder(exec, block.sizeBytes()),
            exec.services().coordinator());
    return new Plan.Task(done -> batch.run(commands.subList(1, commands.size()), done));
  }

  private void run(List<Transaction.Command> commands, Consumer<Reply> done) {
    Supplier<Reply> refusal =
        transaction.add(
            new Plan.Read(ImportState.KEY, (key, state) -> advance.refusal(ImportState.of(state))));
    transaction.require(ImportState.KEY, (TransactionStep) advance::compare);
    try {
      for (Transaction.Command command : commands) {
        add(command);
      }
    } catch (ReplyException wrong) {
      done.accept(wrong.reply());
      return;
    }
    firstSteps.add(transaction.stepCount());
    Supplier<Reply> notes =
        transaction.add(new Plan.Write(ImportState.KEY, new LastStep(List.of())));
    transaction.commit(
        () -> {
          if (transaction.failedCondition() > 0) {
            done.accept(refusal.get());
          } else {
            ReplyCollector.gather(scriptEndings, ended -> done.accept(notes.get()));
          }
        },
        done);
  }

  private void add(Transaction.Command command) throws ReplyException {
    int index = firstSteps.size();
    firstSteps.add(transaction.stepCount());
    Plan plan = command.plan();
    if (command.name().equals("select")) {
      // The commands after it would go to another database.
      if (((Plan.Local) plan).reply() instanceof Reply.Error error) {
        throw new ReplyException(error);
      }
    } else if (command.name().equals("importer|marked")) {
      Supplier<Reply> unusedReply =
          transaction.add(new Plan.Write(command.keys().get(0), NOTE_IF_UNMARKED));
    } else if (plan instanceof Plan.Script) {
      scriptEndings.add(transaction.addCommand(plan, command.keys()));
    } else if (command.keys().isEmpty()) {
      // It would run outside the transaction, and so perhaps twice.
      throw new ReplyException(
          Reply.err(
              "'" + command.name() + "' cannot be in a batch of an import; nothing was written"));
    } else {
      Supplier<Reply> reply =
          transaction.add(plan, mayMeetEvictedKey(command) ? CacheUpdate::new : this::guarded);
      if (transaction.stepCount() == firstSteps.get(index)) {
        addNote(refused, index, reply.get());
      }
    }
  }

  private boolean mayMeetEvictedKey(Transaction.Command command) {
    return advance.updates()
        && command.keys().stream().anyMatch(key -> coordinator.keyspaceOf(key).isCache())
        && CacheUpdate.buildsOnItsKeys(command.name(), command.argv());
  }

  private CommandUpdate guarded(CommandUpdate write) {
    SnapshotWrite.OnConflict onConflict = advance.onConflict();
    return onConflict == null ? write : new SnapshotWrite(write, onConflict);
  }

  private List<StreamPosition.Note> notesOf(List<UpdateResult> results) {
    List<StreamPosition.Note> notes = new ArrayList<>(refused);
    for (int command = 0; command < firstSteps.size() - 1; command++) {
      for (UpdateResult result :
          results.subList(firstSteps.get(command), firstSteps.get(command + 1))) {
        addNote(notes, command, replyOf(result));
      }
    }
    notes.sort(Comparator.comparingInt(StreamPosition.Note::command));
    return notes;
  }

  private static @Nullable Reply replyOf(UpdateResult result) {
    return result instanceof UpdateResult.Read ? null : result.reply();
  }

  private static void addNote(List<StreamPosition.Note> notes, int command, @Nullable Reply reply) {
    if (reply instanceof Reply.Error error) {
      String text = error.text();
      notes.add(
          new StreamPosition.Note(
              command, text.substring(0, Math.min(text.length(), MAX_NOTE_CHARS))));
    } else if (reply instanceof Reply.Simple simple
        && (simple.equals(SnapshotWrite.KEPT) || simple.equals(SnapshotWrite.REPLACED))) {
      notes.add(new StreamPosition.Note(command, simple.text()));
    }
  }

  /** Stores the next position, with the notes on the steps before it. */
  private final class LastStep implements TransactionStep {
    private final List<StreamPosition.Note> notes;

    LastStep(List<StreamPosition.Note> notes) {
      this.notes = notes;
    }

    @Override
    public CommandUpdate after(List<UpdateResult> earlier) {
      return new LastStep(notesOf(earlier));
    }

    @Override
    public UpdateResult execute(WorkingSet keys) {
      return advance.set(keys, notes);
    }
  }
}
