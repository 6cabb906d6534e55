package io.cartwheel.resp.command.connection;

import static io.cartwheel.resp.command.Handler.local;
import static io.cartwheel.resp.command.connection.ClientSubcommand.plain;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandSpec.Order;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.StateBudget;
import io.cartwheel.resp.push.Tracker;
import io.cartwheel.resp.push.TrackingMode;
import io.cartwheel.resp.push.TrackingMode.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** CLIENT TRACKING, CACHING, TRACKINGINFO and GETREDIR. */
final class TrackingCommands {
  private TrackingCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        plain(
                "tracking",
                -3,
                "6.0.0",
                "ON | OFF [REDIRECT client-id] [PREFIX prefix] [BCAST] [OPTIN] [OPTOUT] [NOLOOP] [WITHDB]")
            .order(Order.ALONE)
            .build(
                "Has the client told when keys change that it may have kept.",
                TrackingCommands::tracking),
        plain("caching", 3, "6.0.0", "YES | NO")
            .order(Order.READING)
            .build(
                "Says whether the keys of the next command are tracked.",
                local(TrackingCommands::caching)),
        plain("trackinginfo", 2, "6.2.0", "")
            .build("Returns how the connection's keys are tracked.", local(TrackingCommands::info)),
        plain("getredir", 2, "6.0.0", "")
            .build(
                "Returns the id of the connection that is told of changes.",
                local(call -> Reply.integer(call.client().tracker().redirect()))));
  }

  private static Plan tracking(Call call) throws ReplyException {
    Tracker tracker = call.client().tracker();
    TrackingOptions options = new TrackingOptions(call);
    if (Args.is(call.arg(2), "on")) {
      TrackingMode mode = options.after(tracker.mode());
      return new Plan.Task(done -> {
        if (call.client().reserveState(tracker.growthBytes(mode))) {
          tracker.begin(mode, () -> done.accept(Reply.OK));
        } else {
          done.accept(StateBudget.refusal("too many tracked prefixes"));
        }
      });
    }
    if (!Args.is(call.arg(2), "off")) {
      throw new ReplyException(Arguments.SYNTAX_ERROR);
    }
    return new Plan.Local(() -> {
      tracker.end();
      return Reply.OK;
    });
  }

  private static Reply caching(Call call) {
    TrackingMode mode = call.client().tracker().mode();
    if (mode == null) {
      return Reply.err(
          "CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled");
    }
    boolean yes = Args.is(call.arg(2), "yes");
    if (!yes && !Args.is(call.arg(2), "no")) {
      return Arguments.SYNTAX_ERROR;
    }
    Choice needed = yes ? Choice.OPTIN : Choice.OPTOUT;
    if (mode.choice() != needed) {
      return Reply.err(
          "CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
              .formatted(yes ? "YES" : "NO", needed));
    }
    call.client().tracker().opted(true);
    return Reply.OK;
  }

  private static Reply info(Call call) {
    Tracker tracker = call.client().tracker();
    TrackingMode mode = tracker.mode();
    List<String> prefixes = mode == null ? List.of() : mode.prefixes();
    return new Reply.Map(
        List.of(
            Reply.bulk("flags"),
                new Reply.Set(bulks(mode == null ? List.of("off") : flags(tracker, mode))),
            Reply.bulk("redirect"), Reply.integer(tracker.redirect()),
            Reply.bulk("prefixes"), new Reply.Array(bulks(prefixes))));
  }

  private static List<String> flags(Tracker tracker, TrackingMode mode) {
    List<String> flags = new ArrayList<>(List.of("on"));
    if (mode.choice() != Choice.READ) {
      flags.add(mode.choice().name().toLowerCase(Locale.ROOT));
      if (tracker.hasOpted()) {
        flags.add(mode.choice() == Choice.OPTIN ? "caching-yes" : "caching-no");
      }
    }
    if (mode.noLoop()) {
      flags.add("noloop");
    }
    if (mode.withDatabase()) {
      flags.add("withdb");
    }
    if (tracker.isRedirectBroken()) {
      flags.add("broken_redirect");
    }
    return flags;
  }

  private static List<Reply> bulks(List<String> texts) {
    return texts.stream().map(text -> Reply.bulk(text.getBytes(ISO_8859_1))).toList();
  }
}
