package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.ServerMode;
import io.cartwheel.resp.protocol.RedisNumbers;
import io.cartwheel.resp.protocol.Reply;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** HELLO: changes nothing unless all of it is right, except that a right AUTH counts. */
final class Hello {
  private Hello() {}

  static Reply execute(Call call) {
    int version = call.client().protocolVersion();
    if (call.argc() > 1) {
      OptionalLong wanted = RedisNumbers.parseLong(call.arg(1));
      if (wanted.isEmpty()) {
        return Reply.err("Protocol version is not an integer or out of range");
      }
      if (wanted.getAsLong() < 2 || wanted.getAsLong() > 3) {
        return new Reply.Error("NOPROTO unsupported protocol version");
      }
      version = (int) wanted.getAsLong();
    }
    Reply wrong = options(call);
    if (wrong != null) {
      return wrong;
    }
    call.client().protocolVersion(version);
    return greeting(call, version);
  }

  /** Carries out AUTH and SETNAME; null, or what is wrong. */
  private static @Nullable Reply options(Call call) {
    byte[] name = null;
    for (int i = 2; i < call.argc(); i++) {
      int following = call.argc() - 1 - i;
      if (Args.is(call.arg(i), "auth") && following >= 2) {
        Reply wrong = Authentication.check(call, Args.text(call.arg(i + 1)), call.arg(i + 2));
        if (wrong != null) {
          return wrong;
        }
        i += 2;
      } else if (Args.is(call.arg(i), "setname") && following >= 1) {
        name = call.arg(i + 1);
        if (!ClientName.isPrintable(name)) {
          return ClientName.set(call.client(), name);
        }
        i++;
      } else {
        return Reply.err("Syntax error in HELLO option '" + Args.quoted(call.arg(i), 128) + "'");
      }
    }
    if (!call.client().login().isAuthenticated()) {
      return new Reply.Error(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " <proto> AUTH <user> <pass> option can be used to authenticate the client and"
              + " select the RESP protocol version at the same time");
    }
    return name != null && ClientName.set(call.client(), name) instanceof Reply.Error refusal
        ? refusal
        : null;
  }

  private static Reply greeting(Call call, int version) {
    ServerMode mode = call.services().mode();
    String role = call.services().masterBeyondCut() == null ? "master" : "replica";
    return new Reply.Map(
        List.of(
            Reply.bulk("server"), Reply.bulk("redis"),
            Reply.bulk("version"), Reply.bulk(call.services().config().redisVersion()),
            Reply.bulk("proto"), new Reply.Int(version),
            Reply.bulk("id"), new Reply.Int(call.client().id()),
            Reply.bulk("mode"), Reply.bulk(mode.text()),
            Reply.bulk("role"), Reply.bulk(mode == ServerMode.SENTINEL ? "sentinel" : role),
            Reply.bulk("modules"), Reply.EMPTY_ARRAY));
  }
}
