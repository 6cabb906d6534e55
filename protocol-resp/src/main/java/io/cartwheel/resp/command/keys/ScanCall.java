package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.walk.KeyCollector;
import io.cartwheel.resp.command.walk.KeyspaceScan;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * One SCAN. It reads one page, or the whole database if that has no more than COUNT keys.
 * Applications rely on the latter, but a page ends early after many empty partitions or tombstones.
 */
@NullMarked
final class ScanCall {
  private final Call call;
  private final ScanRequest request;
  private final long count;
  private final KeyCollector keys;
  private final Consumer<Reply> done;

  private long keysRead;
  private long nextPosition;

  ScanCall(
      Call call, ScanRequest request, long count, Predicate<byte[]> wanted, Consumer<Reply> done) {
    this.call = call;
    this.request = request;
    this.count = count;
    this.keys = new KeyCollector(call::onCollected, wanted, done);
    this.done = done;
  }

  void start() {
    call.scan(
        request,
        first -> {
          if (first.failure() != null) {
            done.accept(Failures.reply(first.failure()));
          } else {
            add(first.value(), this::onFirstPage);
          }
        });
  }

  private void add(ScanPage page, Runnable proceed) {
    keysRead += page.keys().size();
    nextPosition = page.next();
    keys.add(page.keys(), keysRead > count ? this::answer : proceed);
  }

  private void onFirstPage() {
    if (request.from() != 0 || nextPosition == 0 || keysRead == count) {
      answer();
      return;
    }
    call.count(
        request,
        size -> {
          if (size.failure() == null && size.value() <= count) {
            // After a failure, the keys so far and their cursor are still a valid reply.
            KeyspaceScan.walk(
                call::scan, request.startingAt(nextPosition), this::add, failure -> answer());
          } else {
            answer();
          }
        });
  }

  private void answer() {
    String cursor = Long.toString(nextPosition >>> (Long.SIZE - KeyspaceScan.CURSOR_BITS));
    done.accept(new Reply.Array(List.of(Reply.bulk(cursor), keys.reply())));
  }
}
