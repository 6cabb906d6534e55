package io.cartwheel.resp.command.connection;

import io.cartwheel.resp.command.Args;
import io.cartwheel.resp.command.Call;
import io.cartwheel.resp.command.ServerConfig;
import io.cartwheel.resp.command.argument.Arguments;
import io.cartwheel.resp.protocol.Reply;
import org.jspecify.annotations.Nullable;

/** AUTH: there is one user, {@code default}, with one password or none. */
final class Authentication {
  private static final Reply WRONG_PASS =
      new Reply.Error("WRONGPASS invalid username-password pair or user is disabled.");

  private Authentication() {}

  static Reply execute(Call call) {
    if (call.argc() > 3) {
      return Arguments.SYNTAX_ERROR;
    }
    if (call.argc() == 2 && !call.services().config().passwordRequired()) {
      return Reply.err(
          "AUTH <password> called without any password configured for the default user. Are you"
              + " sure your configuration is correct?");
    }
    Reply wrong =
        call.argc() == 2 ? check(call, null, call.arg(1)) : check(call, call.arg(1), call.arg(2));
    return wrong == null ? Reply.OK : wrong;
  }

  /**
   * Authenticates the connection.
   *
   * @param user null for the default user
   * @return null, or what is wrong
   */
  static @Nullable Reply check(Call call, byte @Nullable [] user, byte[] password) {
    ServerConfig config = call.services().config();
    boolean known = user == null || Args.text(user).equals("default");
    // The password is compared in any case: how long it takes does not tell whether a user exists.
    boolean matches = config.passwordMatches(password) || !config.passwordRequired();
    if (!known || !matches) {
      return WRONG_PASS;
    }
    call.client().authenticated(true);
    return null;
  }
}
