package io.cartwheel.server.http;

import io.cartwheel.resp.acl.Account;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The node's users. It is asked for each request, because they change at run time. */
public interface Authenticator {
  /** How far the node knows its users. */
  enum UsersState {
    /** They are about to arrive, so a request waits. */
    AWAITED,
    /** The node could not get them, so nobody is let in. */
    MISSING,
    KNOWN
  }

  UsersState usersState();

  /** Who a client without credentials is; null if the default user needs a password. */
  @Nullable Account anonymous();

  /** Whether the user is there, and is another than the default user. */
  boolean isNamedUser(String name);

  /** Whether there is any user besides the default user. */
  boolean hasNamedUsers();

  /** Null if the credentials are wrong, which has then been logged. */
  @Nullable Account authenticate(BasicLogin credentials, InetSocketAddress client);

  /** Why a user may not run a command, which has then been logged; null if it may. */
  @Nullable String denial(Account account, InetSocketAddress client, byte[][] command);

  /** Whether a user may run a command; nothing is logged. */
  boolean permits(Account account, byte[][] command);
}
