package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of IMPORTER ADVANCE: a compare-and-set of a stream's position.
 *
 * @param resyncs whether a new generation of marks begins with this batch
 * @param updates whether the commands change what earlier batches have brought
 * @param onConflict null unless the commands bring the keys of a snapshot
 */
record Advance(
    String job,
    String stream,
    long version,
    byte[] offset,
    boolean resyncs,
    boolean updates,
    SnapshotWrite.@Nullable OnConflict onConflict) {
  /** The offsets of all streams are rewritten with each batch. */
  private static final int MAX_OFFSET_BYTES = 4_096;

  static Advance parse(byte[][] argv) throws ReplyException {
    if (argv[5].length == 0 || argv[5].length > MAX_OFFSET_BYTES) {
      throw new ReplyException(Reply.err("a position has 1 to " + MAX_OFFSET_BYTES + " bytes"));
    }
    boolean resyncs = false;
    boolean updates = false;
    SnapshotWrite.OnConflict onConflict = null;
    for (int i = 6; i < argv.length; i++) {
      SnapshotWrite.OnConflict named = Args.constant(SnapshotWrite.OnConflict.values(), argv[i]);
      if (Args.is(argv[i], "RESYNC")) {
        resyncs = true;
      } else if (Args.is(argv[i], "UPDATE")) {
        updates = true;
      } else if (named != null && onConflict == null) {
        onConflict = named;
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
    return new Advance(
        Names.of(argv[2]),
        Names.of(argv[3]),
        Arguments.integer(argv[4]),
        argv[5],
        resyncs,
        updates,
        onConflict);
  }

  /** The first step of a batch. If its condition holds, the later steps write as the import. */
  UpdateResult compare(WorkingSet keys) {
    ImportState state = ImportState.of(keys.reading(0));
    boolean isNext =
        state.isAt(job, stream, version) && (resyncs || !state.positionOf(stream).isLost());
    if (isNext) {
      keys.drafts().get(0).execution().importAs(state.nextMark(stream, resyncs));
    }
    return UpdateResult.ofCondition(isNext);
  }

  /** The last step of a batch. */
  UpdateResult set(WorkingSet keys, List<StreamPosition.Note> notes) {
    ImportState state = ImportState.of(keys.reading(0));
    StreamPosition next =
        new StreamPosition(version + 1, state.nextMark(stream, resyncs), offset, notes);
    state.with(stream, next).store(keys);
    return new UpdateResult.Done(next.notesAsReply());
  }

  /** The reply if the comparison has failed: the same as before, if this batch is a repetition. */
  Reply refusal(ImportState state) {
    StreamPosition stored = state.positionOf(stream);
    return state.isAt(job, stream, version + 1) && Arrays.equals(stored.offset(), offset)
        ? stored.notesAsReply()
        : state.stale(job);
  }
}
