package io.cartwheel.resp.command.ring;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Needs;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.PeerProbe.CommandTotals;
import io.cartwheel.resp.command.PeerProbe.Gathered;
import io.cartwheel.resp.command.PeerProbe.SlowCommand;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.plan.ReportPlans;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** RING SLOWLOG and RING COMMANDSTATS: where the time of all members and gateways goes. */
@NullMarked
final class ProfileCommands {
  private static final int DEFAULT_COUNT = 10;
  private static final Set<String> SLOW_LOG_CATEGORIES = Set.of("admin", "slow", "dangerous");

  private ProfileCommands() {}

  static CommandSpec slowLogSpec() {
    return spec("slowlog", -2)
        .acl("admin", "dangerous")
        .arguments("[COUNT count]")
        .build(
            "Returns the latest slow commands of all members and gateways.",
            ProfileCommands::slowLog);
  }

  static CommandSpec commandStatsSpec() {
    return spec("commandstats", 2)
        .acl("dangerous")
        .build(
            "Returns the calls and the time of each command, summed over all members and gateways.",
            ProfileCommands::commandStats);
  }

  private static CommandSpec.Builder spec(String name, int arity) {
    return CommandSpec.subcommand("ring", name, arity)
        .group("ring")
        .flags("noscript", "loading", "stale")
        .complexity("O(N), N the number of members and gateways");
  }

  private static Plan slowLog(Call call) throws ReplyException {
    long count = call.argc() == 2 ? DEFAULT_COUNT : HotKeysCommand.count(call);
    requireRightToSlowLog(call);
    long thresholdMicros = call.services().config().slowLogMicros();
    return ReportPlans.<Gathered<SlowCommand>>of(
        call.services().process().peers()::slowCommands,
        log ->
            new Reply.Map(
                List.of(
                    Reply.bulk("commands"),
                    array(log.items().stream().limit(count).map(ProfileCommands::render)),
                    Reply.bulk("silent"),
                    array(log.silentNodes().stream().map(Reply::bulk)),
                    Reply.bulk("threshold-micros"),
                    new Reply.Int(thresholdMicros))));
  }

  /** The log holds other users' keys and values, which a rule such as -slowlog is meant to hide. */
  private static void requireRightToSlowLog(Call call) throws ReplyException {
    Needs needs = new Needs("slowlog|get", SLOW_LOG_CATEGORIES, "get".getBytes(US_ASCII));
    Denial denial = call.account().permissions().check(needs);
    if (denial != null) {
      throw new ReplyException(new Reply.Error(denial.error(call.account().name())));
    }
  }

  private static Plan commandStats(Call call) {
    return ReportPlans.<Gathered<CommandTotals>>of(
        call.services().process().peers()::commandTotals,
        totals ->
            new Reply.Map(
                List.of(
                    Reply.bulk("commands"),
                    array(totals.items().stream().map(ProfileCommands::render)),
                    Reply.bulk("silent"),
                    array(totals.silentNodes().stream().map(Reply::bulk)))));
  }

  private static Reply render(SlowCommand command) {
    return new Reply.Map(
        List.of(
            Reply.bulk("node"),
            Reply.bulk(command.node()),
            Reply.bulk("time-ms"),
            new Reply.Int(command.timeMillis()),
            Reply.bulk("micros"),
            new Reply.Int(command.micros()),
            Reply.bulk("words"),
            array(command.words().stream().map(Reply::bulk)),
            Reply.bulk("client"),
            Reply.bulk(command.client())));
  }

  private static Reply render(CommandTotals totals) {
    return new Reply.Map(
        List.of(
            Reply.bulk("name"),
            Reply.bulk(totals.name()),
            Reply.bulk("calls"),
            new Reply.Int(totals.calls()),
            Reply.bulk("micros"),
            new Reply.Int(totals.micros()),
            Reply.bulk("rejected"),
            new Reply.Int(totals.rejected()),
            Reply.bulk("failed"),
            new Reply.Int(totals.failed())));
  }

  private static Reply array(Stream<Reply> items) {
    return new Reply.Array(items.toList());
  }
}
