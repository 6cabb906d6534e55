package io.cartwheel.resp.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rights that one call of a command needs. One selector must give all of them. */
public final class Needs {
  final String command;
  final Set<String> categories;
  final byte @Nullable [] firstArgument;
  final List<Need> all = new ArrayList<>(1);

  /** A right besides that to the command. */
  sealed interface Need {}

  record Key(byte[] name, KeyAccess access) implements Need {}

  record AllKeys(KeyAccess access, String error) implements Need {}

  record Channel(byte[] name, boolean isPattern) implements Need {}

  /**
   * @param command in lower case; a subcommand's name is {@code client|list}
   * @param firstArgument the word after the command's name, if there is one
   */
  public Needs(String command, Set<String> categories, byte @Nullable [] firstArgument) {
    this.command = command;
    this.categories = categories;
    this.firstArgument = firstArgument;
  }

  public void key(byte[] name, KeyAccess access) {
    all.add(new Key(name, access));
  }

  /**
   * For a command whose words do not name the keys that it uses.
   *
   * @param error what a client without the right is told
   */
  public void allKeys(KeyAccess access, String error) {
    all.add(new AllKeys(access, error));
  }

  /** A pattern is allowed only if the user has the very same pattern, or all channels. */
  public void channel(byte[] name, boolean isPattern) {
    all.add(new Channel(name, isPattern));
  }
}
