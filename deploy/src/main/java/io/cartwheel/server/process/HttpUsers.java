package io.cartwheel.server.process;

import io.cartwheel.resp.acl.AccessControl;
import io.cartwheel.resp.acl.Account;
import io.cartwheel.resp.acl.Denial;
import io.cartwheel.resp.acl.Origin;
import io.cartwheel.resp.acl.User;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.Rights;
import io.cartwheel.server.http.Authenticator;
import io.cartwheel.server.http.BasicLogin;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The HTTP port has the users, rights and logs of the port for clients. */
record HttpUsers(AccessControl acl, CommandTable commands) implements Authenticator {
  private record HttpClient(InetSocketAddress socket) implements Origin {
    @Override
    public String address() {
      return NetUtil.toSocketAddressString(socket);
    }

    @Override
    public String infoLine() {
      return "addr=" + address() + " name=http";
    }
  }

  @Override
  public UsersState usersState() {
    return acl.store().isAwaited()
        ? UsersState.AWAITED
        : acl.store().isMissing() ? UsersState.MISSING : UsersState.KNOWN;
  }

  @Override
  public @Nullable Account anonymous() {
    return acl.users().isOpen() ? acl.users().defaultAccount() : null;
  }

  @Override
  public boolean isNamedUser(String name) {
    return !name.equals(User.DEFAULT_NAME) && acl.users().find(name) != null;
  }

  @Override
  public boolean hasNamedUsers() {
    return acl.users().all().size() > 1;
  }

  @Override
  public @Nullable Account authenticate(BasicLogin credentials, InetSocketAddress client) {
    return acl.authenticate(credentials.user(), credentials.password(), new HttpClient(client));
  }

  @Override
  public @Nullable String denial(Account account, InetSocketAddress client, byte[][] command) {
    Denial denial = check(account, command);
    if (denial == null) {
      return null;
    }
    acl.onDenied(denial, Denial.Context.TOPLEVEL, account, new HttpClient(client));
    return denial.error(account.name());
  }

  @Override
  public boolean permits(Account account, byte[][] command) {
    return check(account, command) == null;
  }

  private @Nullable Denial check(Account account, byte[][] command) {
    return Rights.check(
        account.permissions(), Objects.requireNonNull(commands.resolve(command)), command);
  }
}
