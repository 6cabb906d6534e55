package io.cartwheel.resp.command.importer;

import io.cartwheel.cluster.request.Coordinator;
import io.cartwheel.cluster.request.Failure;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.request.Update;
import io.cartwheel.cluster.request.WorkingSet;
import io.cartwheel.cluster.ring.Database;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.KeyEvent;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * IMPORTER PRUNE deletes the keys that a stream has brought before its latest full resync, which
 * the source has therefore deleted meanwhile. With FLUSH it deletes the later ones too. Keys that a
 * client has written have no mark, and stay. With COUNT it only counts what FLUSH ALL would delete.
 */
record Prune(
    String job, String stream, long version, int database, boolean flushes, boolean counts) {
  static Plan plan(Call call) throws ReplyException {
    boolean flushes = call.argc() == 8 && Args.is(call.arg(6), "FLUSH");
    boolean counts = call.argc() == 7 && Args.is(call.arg(6), "COUNT");
    if (call.argc() > 6 && !flushes && !counts) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    int database =
        flushes && !Args.is(call.arg(7), "ALL")
            ? call.databases().parse(call.arg(7))
            : Database.ALL;
    Prune prune =
        new Prune(
            Names.of(call.arg(2)),
            Names.of(call.arg(3)),
            Arguments.integer(call.arg(4)),
            database,
            flushes,
            counts);
    long from = Sweep.parseCursor(call.arg(5));
    return new Plan.Task(done ->
        call.services()
            .coordinator()
            .get(
                new Coordinator.GetRequest(ImportState.KEY, 0),
                state -> prune.onState(call, state, from, done)));
  }

  private void onState(Call call, Result<Reading> read, long from, Consumer<Reply> done) {
    Failure failure = read.failure();
    if (failure != null) {
      done.accept(Failures.reply(failure));
      return;
    }
    int mark = ImportState.of(read.value()).positionOf(stream).mark();
    Predicate<Reading> isObsolete =
        key ->
            key.importMark() != Sibling.NOT_IMPORTED
                && Marks.areOfOneStream(key.importMark(), mark)
                && (flushes || counts || key.importMark() != mark);
    Sweep sweep =
        new Sweep(
            call,
            database,
            state ->
                state.isAt(job, stream, version) && state.positionOf(stream).mark() == mark
                    ? null
                    : state.stale(job),
            isObsolete,
            keys ->
                isObsolete.test(keys.original(0))
                    ? delete(keys)
                    : new UpdateResult.Done(Reply.ZERO));
    if (counts) {
      sweep.count(from, done);
    } else {
      sweep.run(from, done);
    }
  }

  private static UpdateResult delete(WorkingSet keys) {
    keys.apply(0, Update.Change.DELETE);
    List<Update.Event> events = keys.events();
    if (events != null) {
      events.add(KeyEvent.DEL.of(0));
    }
    return new UpdateResult.Done(Reply.ONE);
  }
}
