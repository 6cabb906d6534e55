package io.cartwheel.resp.command.script;

import io.cartwheel.cluster.request.TransactionRun;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.plan.Failures;
import io.cartwheel.resp.command.update.UpdateResult;
import io.cartwheel.resp.lua.Halt;
import io.cartwheel.resp.push.Channels;
import io.cartwheel.resp.push.CountHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The subscribers that one run of a script has counted. They stay so until {@link #release}. */
@NullMarked
final class ScriptCounts {
  /** A count of more channels holds them all. */
  private static final int MAX_NAME_BYTES = 16 << 10;

  private final TransactionRun<UpdateResult> run;
  private final ScriptThreads threads;
  private final Call call;

  /** Of the run, among those of its transaction. */
  private final int number;

  /** The run is one instant to its scripts, so the nodes are asked once for each channel. */
  private final Map<ScriptChannel, Long> receivers = new HashMap<>();

  /** Null until something is counted. */
  private @Nullable CountHold hold;

  ScriptCounts(TransactionRun<UpdateResult> run, ScriptThreads threads, Call call, int number) {
    this.run = run;
    this.threads = threads;
    this.call = call;
    this.number = number;
  }

  /** As {@link ScriptKeys#countReceivers}; on the script's thread. */
  long countReceivers(ScriptChannel channel) {
    Channels.Kind kind = channel.isSharded() ? Channels.Kind.SHARD : Channels.Kind.CHANNEL;
    return receivers.computeIfAbsent(channel, _ -> count(kind, List.of(channel.name())));
  }

  /** A subcommand of PUBSUB follows; on the script's thread. */
  void holdFor(Call report) {
    List<String> names = Stream.of(report.argv()).skip(2).map(Args::text).toList();
    boolean isNamed =
        report.name().endsWith("numsub")
            && names.stream().mapToLong(name -> 1L + name.length()).sum() <= MAX_NAME_BYTES;
    count(Channels.Kind.SHARD, isNamed ? names : null);
  }

  private long count(Channels.Kind kind, @Nullable List<String> channels) {
    CountHold held =
        hold != null
            ? hold
            : call.services().clusterChannels().newHold(run.id() + "/" + number, run::isAborted);
    hold = held;
    long askedNanos = threads.monotonicNanos();
    long count = threads.<Long>await(done -> held.count(kind, channels, done));
    if (count == CountHold.REFUSED) {
      call.client().caller().onHeldUp(threads.monotonicNanos() - askedNanos);
      run.abort();
      throw new Halt(Failures.ABORTED.text());
    }
    return count;
  }

  /** The run's messages have arrived, or it has none. */
  void release() {
    if (hold != null) {
      hold.release();
    }
  }
}
