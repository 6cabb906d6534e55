package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.Coordinator.ScanPage;
import io.cartwheel.cluster.request.Coordinator.ScanRequest;
import io.cartwheel.cluster.request.Result;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.Services;
import io.cartwheel.resp.command.session.Client;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command that a script calls at its client's node, such as KEYS.
 *
 * @param script the client's own call
 */
record NodeCall(
    String name,
    byte[][] argv,
    int database,
    List<Key> keys,
    int protocolVersion,
    Call script,
    UncommittedKeys uncommitted,
    ScriptScans scans)
    implements Call {

  /** RANDOMKEY picks one of about this many keys. */
  private static final int RANDOM_PAGE_KEYS = 16;

  @Override
  public Client client() {
    return script.client();
  }

  @Override
  public Services services() {
    return script.services();
  }

  @Override
  public void scan(ScanRequest request, Consumer<Result<ScanPage>> done) {
    done.accept(new Result<>(pageOf(request), null));
  }

  private ScanPage pageOf(ScanRequest request) {
    return uncommitted.layOver(request, scans.scan(request));
  }

  @Override
  public void count(ScanRequest request, Consumer<Result<Long>> done) {
    Result<Long> count = scans.count(request);
    done.accept(
        count.failure() != null
            ? count
            : new Result<>(count.value() + uncommitted.growthOf(request.database()), null));
  }

  /** The coordinator would read its candidates, and so wait for the script's own locks. */
  @Override
  public void randomKey(ScanRequest request, Consumer<Result<byte @Nullable []>> done) {
    byte[] key = keyAfter(scans.random().nextLong(), request);
    done.accept(new Result<>(key != null ? key : keyAfter(0, request), null));
  }

  private byte @Nullable [] keyAfter(long position, ScanRequest all) {
    long from = position;
    do {
      ScanPage page = pageOf(all.startingAt(from, RANDOM_PAGE_KEYS));
      if (!page.keys().isEmpty()) {
        return page.keys().get(scans.random().nextInt(page.keys().size())).bytes();
      }
      from = page.next();
    } while (from != 0);
    return null;
  }

  @Override
  public void onCollected(long bytes, Runnable proceed, Consumer<Reply> refuse) {
    Reply refusal = scans.onCollected(bytes);
    if (refusal == null) {
      proceed.run();
    } else {
      refuse.accept(refusal);
    }
  }
}
