package io.cartwheel.resp.command.update;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.RequestId;
import io.cartwheel.resp.push.Tracker;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An update of a connection that does not want to be told of its own changes (NOLOOP). Other nodes
 * get only the update itself.
 */
public record SignedUpdate(CommandUpdate update, Tracker writer) implements CommandUpdate {
  /** The update, signed if the connection is such a one. On that connection's loop. */
  public static CommandUpdate of(CommandUpdate update, Tracker writer) {
    return writer.isNoLoop() ? new SignedUpdate(update, writer) : update;
  }

  @Override
  public void onNamed(RequestId request) {
    writer.onOwnWrite(request);
  }

  @Override
  public Decision decide(List<Reading> current, long nowMillis) {
    return update.decide(current, nowMillis);
  }

  @Override
  public byte @Nullable [] earlierResult(byte[] again) {
    return update.earlierResult(again);
  }

  @Override
  public List<Event> events(List<Reading> current, Decision decision, long nowMillis) {
    return update.events(current, decision, nowMillis);
  }

  @Override
  public byte[] encode() {
    return update.encode();
  }

  @Override
  public int valueBytes() {
    return update.valueBytes();
  }

  @Override
  public boolean isPlain() {
    return update.isPlain();
  }

  @Override
  public boolean answersValue() {
    return update.answersValue();
  }

  @Override
  public boolean usesElements() {
    return update.usesElements();
  }

  @Override
  public boolean isQuery() {
    return update.isQuery();
  }

  @Override
  public byte[] run(List<Draft> keys, @Nullable List<Event> events) {
    return update.run(keys, events);
  }

  @Override
  public CommandUpdate inTransaction() {
    return update.inTransaction();
  }
}
