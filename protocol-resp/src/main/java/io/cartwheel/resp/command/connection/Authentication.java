package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.acl.GatewayLogins;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** AUTH, also as an option of HELLO. */
final class Authentication {
  private static final Reply WRONG_PASS =
      new Reply.Error("WRONGPASS invalid username-password pair or user is disabled.");

  private Authentication() {}

  static Reply execute(Call call) {
    if (call.argc() > 3) {
      return Arguments.SYNTAX_ERROR;
    }
    if (call.argc() == 2 && call.services().acl().users().isOpen() && !isMembersPassword(call)) {
      return Reply.err(
          "AUTH <password> called without any password configured for the default user. Are you"
              + " sure your configuration is correct?");
    }
    String user = call.argc() == 2 ? User.DEFAULT_NAME : Args.text(call.arg(1));
    Reply wrong = check(call, user, call.arg(call.argc() - 1));
    return wrong == null ? Reply.OK : wrong;
  }

  /** Any other password gets the error of an open server, which libraries know and ignore. */
  private static boolean isMembersPassword(Call call) {
    GatewayLogins gateway = call.services().acl().gateway();
    return gateway != null && gateway.isMembersPassword(call.arg(1));
  }

  /** Authenticates the connection; returns null, or what is wrong. */
  static @Nullable Reply check(Call call, String user, byte[] password) {
    return call.client().login().authenticate(user, password) ? null : WRONG_PASS;
  }
}
