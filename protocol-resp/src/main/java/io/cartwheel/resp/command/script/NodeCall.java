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

/**
 * A command that a script calls at its client's node, such as KEYS.
 *
 * @param command as the script has called it
 * @param script the client's own call
 */
record NodeCall(Call command, Call script, UncommittedKeys uncommitted, ScriptScans scans)
    implements Call {
  @Override
  public String name() {
    return command.name();
  }

  @Override
  public byte[][] argv() {
    return command.argv();
  }

  @Override
  public int database() {
    return command.database();
  }

  @Override
  public List<Key> keys() {
    return command.keys();
  }

  @Override
  public int protocolVersion() {
    return command.protocolVersion();
  }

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
    Result<ScanPage> page = scans.scan(request);
    done.accept(
        page.failure() != null
            ? page
            : new Result<>(uncommitted.layOver(request, page.value()), null));
  }

  @Override
  public void count(ScanRequest request, Consumer<Result<Long>> done) {
    done.accept(scans.count(request));
  }

  @Override
  public void onCollected(long bytes, Runnable proceed, Consumer<Reply> refuse) {
    scans.onCollected(bytes);
    proceed.run();
  }
}
