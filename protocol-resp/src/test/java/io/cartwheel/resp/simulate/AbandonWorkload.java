package io.cartwheel.resp.simulate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.cluster.kit.FaultInjector;
import io.cartwheel.cluster.message.Message;
import io.cartwheel.cluster.message.TransactionMessages.StoreRecord;
import io.cartwheel.cluster.ring.NodeName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Clients write keys of their own. One that gets no reply closes its connection, and writes a newer
 * value at another machine. Its abandoned write must not take effect after that, except where the
 * manual admits it. At the higher levels, a frozen node may complete only a write whose commit
 * record it had already sent.
 */
final class AbandonWorkload implements Workload {
  private static final Pattern KEY = Pattern.compile("abandoned:\\d+:");
  private static final String SCRIPT = "return redis.call('SET', KEYS[1], ARGV[1])";
  private static final String NEWER = "newer";

  /** The timeout that the manual recommends for clients. */
  private static final int RECOMMENDED_MILLIS = 3_000;

  private static final List<Integer> PATIENCES_MILLIS = List.of(1_000, 2_000, RECOMMENDED_MILLIS);

  private record Write(String key, String value, Call call) {}

  private record Writer(String node, String key) {}

  /** An attempt, and when its commit record first left the executor. */
  private record Sent(Object attemptId, long nanos) {}

  private final Simulation simulation;
  private final Queue<String> freeKeys = new ArrayDeque<>();
  private final List<Write> abandoned = new ArrayList<>();
  private final Map<Writer, Sent> latestRecords = new HashMap<>();
  private int writes;

  AbandonWorkload(Simulation simulation) {
    this.simulation = simulation;
    simulation.clients.add(6, this::write);
    simulation.observe((from, to, message, arrives) -> onSent(from, message));
  }

  private void write(Connection connection, Runnable done) {
    String key = freeKeys.isEmpty() ? "abandoned:" + writes + ":" : freeKeys.remove();
    String value = "v" + writes++;
    List<Call> calls =
        switch (simulation.random.nextInt(4)) {
          case 0 -> Call.transaction(List.of(new Call("SET", key, value)));
          case 1 -> List.of(new Call("EVAL", SCRIPT, 1, key, value));
          default -> List.of(new Call("SET", key, value));
        };
    Call call = Call.last(calls);
    connection.patienceMillis = simulation.any(PATIENCES_MILLIS);
    connection.send(
        calls,
        () -> {
          if (call.isUnknown() && call.reply == null) {
            writeElsewhere(new Write(key, value, call), done);
            return;
          }
          if (call.isAcknowledged()) {
            freeKeys.add(key);
          }
          done.run();
        });
  }

  private void writeElsewhere(Write old, Runnable done) {
    Connection connection = simulation.connectAwayFrom(old.call.node, simulation.database);
    Call newer = new Call("SET", old.key, NEWER);
    connection.send(
        newer,
        () -> {
          connection.reset();
          if (newer.isAcknowledged()) {
            abandoned.add(old);
          }
          done.run();
        });
  }

  private void onSent(NodeName from, Message message) {
    if (message instanceof StoreRecord record) {
      Sent sent = new Sent(record.attemptId(), simulation.time.monotonicNanos());
      Matcher keys = KEY.matcher(new String(record.chunk(), ISO_8859_1));
      while (keys.find()) {
        latestRecords.merge(
            new Writer(from.value(), keys.group()),
            sent,
            (before, now) -> before.attemptId.equals(now.attemptId) ? before : now);
      }
    }
  }

  @Override
  public void check() {
    for (Write write : abandoned) {
      simulation.count("abandoned writes");
      Call read = simulation.query("GET", write.key, "CONTEXT");
      boolean isLate = read.texts().contains(write.value);
      if (isLate ? !mayRunLate(write) : !read.texts().contains(NEWER)) {
        throw new AssertionError(
            "%s has run the abandoned %s over a newer write: %s"
                .formatted(write.call.node, write.call, read));
      }
    }
  }

  private boolean mayRunLate(Write write) {
    Call call = write.call;
    MachineOutages.Outage outage = simulation.outages.at(call.node, call.endedNanos).orElse(null);
    boolean hadBegun = outage != null && call.beganNanos < outage.beganNanos();
    Sent record = latestRecords.get(new Writer(call.node.name, write.key));
    boolean wasSentOff =
        hadBegun
            && (!simulation.isTransactional()
                || (record != null
                    && call.beganNanos < record.nanos
                    && record.nanos <= outage.beganNanos()));
    boolean wasRunning = outage == null || outage.kind() == FaultInjector.Outage.CUT;
    // A node that is cut off refuses a new command within the recommended timeout.
    boolean wasHasty =
        call.endedNanos - call.beganNanos < TimeUnit.MILLISECONDS.toNanos(RECOMMENDED_MILLIS);
    return (wasSentOff && simulation.excuses(call, Excuse.SENT_WRITE))
        || (wasRunning
            && (hadBegun || wasHasty)
            && simulation.excuses(call, Excuse.CLOSED_WITHOUT_PAUSE));
  }
}
