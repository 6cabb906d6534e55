package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.ChannelMessage;
import io.cartwheel.cluster.request.ClusterBus;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Fanout;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.Publish;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.command.update.UpdateResult.Evaluated;
import io.cartwheel.resp.command.update.UpdateResult.Evaluated.Logged;
import io.cartwheel.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * What a script publishes and logs. Once its writes are stored, the client's node logs, and
 * publishes the messages that the cluster has not taken over.
 */
final class Effects {
  private static final Logger LOG = LoggerFactory.getLogger(Effects.class);

  /** What one script logs beyond this is dropped. */
  private static final int MAX_LINES = 16;

  static final int MAX_LINE_BYTES = 1_024;

  private final List<ChannelMessage> messages = new ArrayList<>(0);
  private final List<Logged> lines = new ArrayList<>(0);

  void publish(byte[] channel, byte[] payload, boolean isSharded) {
    messages.add(new ChannelMessage(channel, payload, isSharded));
  }

  void log(String line, boolean isWarning) {
    if (lines.size() < MAX_LINES) {
      String shown =
          line.substring(0, Math.min(line.length(), MAX_LINE_BYTES)).replaceAll("\\p{Cc}", " ");
      lines.add(new Logged(shown, isWarning));
    }
  }

  /**
   * The outcome of a script that has ended by itself.
   *
   * @param reply an error, or a bulk with the bytes that the client gets
   */
  UpdateResult with(Reply reply) {
    return new Evaluated(reply, messages, lines, null);
  }

  /** Carries out the effects of a script that has ended, and then answers. */
  static Plan.Task ending(UpdateResult result, Call call) {
    if (!(result instanceof Evaluated script)) {
      return new Plan.Task(done -> done.accept(result.reply()));
    }
    Reply reply =
        script.reply() instanceof Reply.Bulk bulk
            ? new Reply.Encoded(bulk.bytes(), bulk.bytes())
            : script.reply();
    return new Plan.Task(client -> {
      var done =
          call.services().switchboard().messages().backlog().countUntil(script.messages(), client);
      write(script.lines());
      sendAll(
          script.messages(),
          call.services().switchboard().notices(),
          isConfirmed -> done.accept(isConfirmed ? reply : Publish.UNCONFIRMED));
    });
  }

  /** For code that runs at the client's node, and is not repeated. */
  void writeLog() {
    write(lines);
  }

  private static void write(List<Logged> lines) {
    for (Logged logged : lines) {
      LOG.atLevel(logged.isWarning() ? Level.WARN : Level.INFO).log("script: {}", logged.line());
    }
  }

  /** Batch after batch, since only what one thread publishes keeps its order. */
  private static void sendAll(
      List<ChannelMessage> messages, ClusterBus notices, Consumer<Boolean> done) {
    AtomicBoolean isConfirmed = new AtomicBoolean(true);
    int most = Plan.Each.AT_ONCE;
    Fanout.Step batch =
        (number, batchDone) ->
            Fanout.run(
                Math.min(most, messages.size() - number * most),
                most,
                (i, sent) -> send(messages.get(number * most + i), notices, isConfirmed, sent),
                batchDone);
    Fanout.run((messages.size() + most - 1) / most, 1, batch, () -> done.accept(isConfirmed.get()));
  }

  private static void send(
      ChannelMessage message, ClusterBus notices, AtomicBoolean isConfirmed, Runnable sent) {
    notices.publish(
        message.channel(),
        message.payload(),
        message.isSharded(),
        reached -> {
          if (reached == ClusterBus.UNCONFIRMED || reached == ClusterBus.REFUSED) {
            isConfirmed.set(false);
          }
          sent.run();
        });
  }
}
