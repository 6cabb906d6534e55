package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.CommandSpec.subcommand;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.inspect.UsageView;
import io.cartwheel.cluster.ring.Key;
import io.cartwheel.cluster.version.HybridClock;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.EncodingLimits;
import io.cartwheel.resp.command.Handler;
import io.cartwheel.resp.command.Help;
import io.cartwheel.resp.command.collection.CollectionCommand;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.protocol.Reply;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** OBJECT. Each subcommand answers null for a key without a value. */
final class ObjectCommands {

  private static final Reply NO_FREQUENCY =
      Reply.err(
          "An LFU maxmemory policy is not selected, access frequency not tracked. Please note that"
              + " when switching between policies at runtime LRU and LFU data will take some time"
              + " to adjust. Use RING HOTKEYS to find the busiest keys.");

  private static final String ENCODING =
      "Returns how a Redis would keep the value; a string, after a SET.";
  private static final String FREQ = "Refused: RING HOTKEYS finds the busiest keys.";
  private static final String IDLETIME =
      "Returns the seconds since the key was last read or written.";
  private static final String REFCOUNT = "Returns 1: keys share no values.";

  private ObjectCommands() {}

  static CommandSpec spec() {
    Handler help =
        Help.of(
            "OBJECT",
            "ENCODING <key>",
            ENCODING,
            "FREQ <key>",
            FREQ,
            "IDLETIME <key>",
            IDLETIME,
            "REFCOUNT <key>",
            REFCOUNT);
    List<CommandSpec> subcommands =
        List.of(
            ofKey("encoding", "2.2.3")
                .build(
                    ENCODING,
                    new CollectionCommand(
                        argv -> step -> encoding(step.key(0), step.limits()), true)),
            ofKey("freq", "4.0.0").build(FREQ, call -> read(call, value -> NO_FREQUENCY)),
            ofKey("idletime", "2.2.3").build(IDLETIME, ObjectCommands::idleTime),
            ofKey("refcount", "2.2.3").build(REFCOUNT, call -> read(call, value -> Reply.ONE)),
            subcommand("object", "help", 2)
                .flags("loading", "stale")
                .acl("keyspace")
                .since("6.2.0")
                .build("Lists the subcommands.", help));
    return command("object", -2, "generic", "2.2.3")
        .subcommands(subcommands)
        .build("Tells about the value of a key.", null);
  }

  private static CommandSpec.Builder ofKey(String name, String since) {
    return subcommand("object", name, 3)
        .flags("readonly")
        .keys(2, 2, 1, "RO")
        .tips("nondeterministic_output")
        .since(since)
        .arguments("key");
  }

  private static Plan.Read read(Call call, Function<Sibling, Reply> describe) {
    Plan.MetadataView view = (key, reading) -> ofLatest(reading, describe);
    return new Plan.Read(call.key(), view);
  }

  /** Of several values the latest is described: tools that survey all keys expect no error. */
  private static Reply ofLatest(Reading reading, Function<Sibling, Reply> describe) {
    return reading.live().stream()
        .max(Comparator.comparingLong(Sibling::time))
        .map(describe)
        .orElse(Reply.NULL);
  }

  private static Reply encoding(Draft key, EncodingLimits limits) {
    DataType type = DataTypes.ofCode(key.type());
    return type == null ? Reply.NULL : Reply.bulk(type.encoding(key, limits));
  }

  /** The least of the times since the last write, and since the last use at each node. */
  private static Plan idleTime(Call call) {
    UsageView usage = call.services().ring().usage();
    // Later commands of the same pipeline or MULTI touch the key before the reply is made.
    long hereMillis = usage.idleMillisHere(call.key());
    Plan.View sinceWrite =
        new Plan.TimedView(
            call::nowMillis, (reading, now) -> ofLatest(reading, value -> idleSeconds(value, now)));
    return new Plan.Refined(
        new Plan.Read(call.key(), sinceWrite),
        reply -> askOtherNodes(usage, call.key(), atMost(reply, hereMillis)),
        read(call, value -> Reply.integer(0)));
  }

  private static Plan.Task askOtherNodes(UsageView usage, Key key, Reply bound) {
    return bound instanceof Reply.Int seconds && seconds.value() > 0
        ? new Plan.Task(
            done -> usage.idleMillisElsewhere(key, millis -> done.accept(atMost(bound, millis))))
        : new Plan.Task(done -> done.accept(bound));
  }

  private static Reply atMost(Reply reply, long millis) {
    return reply instanceof Reply.Int seconds
        ? Reply.integer(Math.min(seconds.value(), TimeUnit.MILLISECONDS.toSeconds(millis)))
        : reply;
  }

  private static Reply idleSeconds(Sibling value, long nowMillis) {
    long idleMillis = nowMillis - HybridClock.millisOf(value.time());
    return Reply.integer(TimeUnit.MILLISECONDS.toSeconds(Math.max(0, idleMillis)));
  }
}
