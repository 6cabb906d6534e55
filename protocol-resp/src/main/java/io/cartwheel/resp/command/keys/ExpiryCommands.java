package io.cartwheel.resp.command.keys;

import static io.cartwheel.resp.command.CommandSpec.command;
import static io.cartwheel.resp.command.update.ExpireUpdate.IF_EARLIER;
import static io.cartwheel.resp.command.update.ExpireUpdate.IF_EXISTS;
import static io.cartwheel.resp.command.update.ExpireUpdate.IF_LATER;
import static io.cartwheel.resp.command.update.ExpireUpdate.IF_NONE;

import io.cartwheel.cluster.version.HeldExpiry;
import io.cartwheel.cluster.version.Reading;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.argument.Expiry;
import io.cartwheel.resp.command.plan.Plan;
import io.cartwheel.resp.command.plan.ReplyException;
import io.cartwheel.resp.command.update.ExpireUpdate;
import io.cartwheel.resp.command.update.PersistUpdate;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;

/** EXPIRE, TTL, EXPIRETIME in all units, and PERSIST. */
final class ExpiryCommands {
  private static final long NO_KEY = -2;
  private static final long NO_EXPIRY = -1;

  private ExpiryCommands() {}

  static List<CommandSpec> specs() {
    return List.of(
        expire("expire", "1.0.0", "seconds")
            .build(
                "Sets the time to live of a key in seconds.", call -> expire(call, Expiry.Unit.EX)),
        expire("pexpire", "2.6.0", "milliseconds")
            .build(
                "Sets the time to live of a key in milliseconds.",
                call -> expire(call, Expiry.Unit.PX)),
        expire("expireat", "1.2.0", "unix-time-seconds")
            .build(
                "Sets the time at which a key expires, in seconds since 1970.",
                call -> expire(call, Expiry.Unit.EXAT)),
        expire("pexpireat", "2.6.0", "unix-time-milliseconds")
            .build(
                "Sets the time at which a key expires, in milliseconds since 1970.",
                call -> expire(call, Expiry.Unit.PXAT)),
        read("ttl", "1.0.0")
            .tips("nondeterministic_output")
            .build("Returns the time to live of a key in seconds.", call -> ttl(call, true, true)),
        read("pttl", "2.6.0")
            .tips("nondeterministic_output")
            .build(
                "Returns the time to live of a key in milliseconds.",
                call -> ttl(call, false, true)),
        read("expiretime", "7.0.0")
            .build(
                "Returns the time at which a key expires, in seconds since 1970.",
                call -> ttl(call, true, false)),
        read("pexpiretime", "7.0.0")
            .build(
                "Returns the time at which a key expires, in milliseconds since 1970.",
                call -> ttl(call, false, false)),
        command("persist", 2, "generic", "2.2.0")
            .flags("write", "fast")
            .key("RW", "update")
            .arguments("key")
            .build(
                "Removes the expiry of a key.",
                call -> new Plan.Write(call.key(), new PersistUpdate())));
  }

  private static CommandSpec.Builder expire(String name, String since, String timeArgument) {
    return command(name, -3, "generic", since)
        .flags("write", "fast")
        .key("RW", "update")
        .arguments("key " + timeArgument + " [NX | XX | GT | LT]");
  }

  private static CommandSpec.Builder read(String name, String since) {
    return command(name, 2, "generic", since)
        .flags("readonly", "fast")
        .key("RO", "access")
        .arguments("key");
  }

  private static Plan expire(Call call, Expiry.Unit unit) throws ReplyException {
    int flags = 0;
    for (int i = 3; i < call.argc(); i++) {
      flags |= condition(call.arg(i));
    }
    if ((flags & IF_NONE) != 0 && flags != IF_NONE) {
      throw new ReplyException(
          Reply.err("NX and XX, GT or LT options at the same time are not compatible"));
    }
    if ((flags & IF_LATER) != 0 && (flags & IF_EARLIER) != 0) {
      throw new ReplyException(Reply.err("GT and LT options at the same time are not compatible"));
    }
    long time = Expiry.ofKey(call, call.arg(2), unit);
    return new Plan.Write(call.key(), new ExpireUpdate(flags, time));
  }

  private static int condition(byte[] word) throws ReplyException {
    if (Args.is(word, "NX")) {
      return IF_NONE;
    } else if (Args.is(word, "XX")) {
      return IF_EXISTS;
    } else if (Args.is(word, "GT")) {
      return IF_LATER;
    } else if (Args.is(word, "LT")) {
      return IF_EARLIER;
    }
    throw new ReplyException(Reply.err("Unsupported option " + Args.text(word)));
  }

  private static Plan ttl(Call call, boolean seconds, boolean relative) {
    return new Plan.Read(
        call.key(),
        new Plan.TimedView(
            call::nowMillis,
            (reading, now) -> {
              long expiry = latestExpiry(reading);
              if (expiry < 0) {
                return Reply.integer(expiry);
              }
              long millis = relative ? Math.max(0, expiry - now) : expiry;
              return Reply.integer(seconds ? roundedSeconds(millis) : millis);
            }));
  }

  /** As Redis rounds: half a second up. */
  private static long roundedSeconds(long millis) {
    return millis / 1000 + (millis % 1000 >= 500 ? 1 : 0);
  }

  /** When the last of the live values expires. */
  private static long latestExpiry(Reading reading) {
    long latest = NO_KEY;
    for (Sibling value : reading.live()) {
      if (value.expiryMillis() == Sibling.NO_EXPIRY) {
        return NO_EXPIRY;
      }
      latest = Math.max(latest, HeldExpiry.real(value.expiryMillis()));
    }
    return latest;
  }
}
