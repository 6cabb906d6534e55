package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cartwheel.resp.acl.Account;
import java.net.InetSocketAddress;
import java.util.stream.Stream;

/**
 * The user on whose behalf a request is served.
 *
 * @param isAnonymous whether the client has not signed in, and so is the default user
 */
public record Visitor(
    Account account, InetSocketAddress address, boolean isAnonymous, Authenticator users) {

  /**
   * Ends the request unless the user may run the command that would show the same.
   *
   * @param words byte arrays, or strings with one char for each byte
   */
  public void require(Object... words) {
    String denial = users.denial(account, address, command(words));
    if (denial != null) {
      throw new HttpException(403, denial);
    }
  }

  /** Whether {@link #require} would let the request go on. */
  public boolean may(Object... words) {
    return users.permits(account, command(words));
  }

  /**
   * Whether the client must say who it is before it changes anything. Otherwise a read-only user
   * who has not signed in yet would write as a default user that has no password.
   */
  public boolean mustSignInToWrite() {
    return isAnonymous && users.hasNamedUsers();
  }

  private static byte[][] command(Object[] words) {
    return Stream.of(words)
        .map(word -> word instanceof byte[] raw ? raw : word.toString().getBytes(ISO_8859_1))
        .toArray(byte[][]::new);
  }
}
