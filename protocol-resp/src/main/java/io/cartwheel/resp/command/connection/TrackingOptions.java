package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.push.TrackingMode;
import io.cartwheel.resp.push.TrackingMode.Choice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The words of CLIENT TRACKING after ON or OFF, and Redis's errors for those that do not go
 * together.
 */
final class TrackingOptions {
  private static final String SWITCH =
      " before disabling tracking for this client, and then re-enabling it with a different mode.";

  /** Each is compared with all others, and with every key that changes. */
  private static final int MAX_PREFIXES = 1024;

  private enum Flag {
    BCAST,
    OPTIN,
    OPTOUT,
    NOLOOP,
    WITHDB
  }

  private final Set<Flag> flags = EnumSet.noneOf(Flag.class);
  private final List<String> prefixes = new ArrayList<>();
  private long redirect;

  TrackingOptions(Call call) throws ReplyException {
    for (int i = 3; i < call.argc(); i++) {
      Flag flag = Args.constant(Flag.values(), call.arg(i));
      boolean hasValue = i + 1 < call.argc();
      if (flag != null) {
        flags.add(flag);
      } else if (hasValue && Args.is(call.arg(i), "prefix")) {
        prefixes.add(Args.text(call.arg(++i)));
      } else if (hasValue && Args.is(call.arg(i), "redirect")) {
        refuseIf(redirect != 0, "A client can only redirect to a single other client");
        redirect = Arguments.integer(call.arg(++i));
        refuseIf(
            call.services().switchboard().connection(redirect) == null,
            "The client ID you want redirect to does not exist");
      } else {
        throw new ReplyException(Arguments.SYNTAX_ERROR);
      }
    }
  }

  /**
   * The mode that ON leads to.
   *
   * @param before null if tracking is off
   */
  TrackingMode after(@Nullable TrackingMode before) throws ReplyException {
    boolean bcast = flags.contains(Flag.BCAST);
    boolean optIn = flags.contains(Flag.OPTIN);
    boolean optOut = flags.contains(Flag.OPTOUT);
    Choice was = before == null ? null : before.choice();
    refuseIf(!bcast && !prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
    refuseIf(
        was != null && bcast != (was == Choice.BCAST),
        "You can't switch BCAST mode on/off" + SWITCH);
    refuseIf(bcast && (optIn || optOut), "OPTIN and OPTOUT are not compatible with BCAST");
    boolean withDatabase = flags.contains(Flag.WITHDB);
    refuseIf(!bcast && withDatabase, "WITHDB option requires BCAST mode to be enabled");
    refuseIf(optIn && optOut, "You can't specify both OPTIN mode and OPTOUT mode");
    refuseIf(
        (optIn && was == Choice.OPTOUT) || (optOut && was == Choice.OPTIN),
        "You can't switch OPTIN/OPTOUT mode" + SWITCH);
    Choice choice =
        bcast ? Choice.BCAST : optIn ? Choice.OPTIN : optOut ? Choice.OPTOUT : Choice.READ;
    List<String> existing = before == null ? List.of() : before.prefixes();
    return new TrackingMode(
        choice,
        flags.contains(Flag.NOLOOP),
        withDatabase,
        redirect,
        bcast ? prefixesWith(existing) : List.of());
  }

  private List<String> prefixesWith(List<String> existing) throws ReplyException {
    refuseIf(
        existing.size() + prefixes.size() > MAX_PREFIXES,
        "A client can have at most " + MAX_PREFIXES + " prefixes");
    for (int i = 0; i < prefixes.size(); i++) {
      refuseOverlap(prefixes.get(i), existing, "an existing");
      refuseOverlap(prefixes.get(i), prefixes.subList(i + 1, prefixes.size()), "another provided");
    }
    SortedSet<String> all = new TreeSet<>(existing);
    all.addAll(prefixes.isEmpty() ? List.of("") : prefixes);
    return List.copyOf(all);
  }

  private static void refuseOverlap(String prefix, List<String> others, String which)
      throws ReplyException {
    for (String other : others) {
      if (prefix.startsWith(other) || other.startsWith(prefix)) {
        throw new ReplyException(
            Reply.err(
                "Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap."
                    .formatted(prefix, which, other)));
      }
    }
  }

  private static void refuseIf(boolean wrong, String text) throws ReplyException {
    if (wrong) {
      throw new ReplyException(Reply.err(text));
    }
  }
}
