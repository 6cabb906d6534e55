package io.cartwheel.cluster.ring;

import org.jspecify.annotations.NullMarked;

/**
 * The keyspaces of a node's configuration file under each of the {@link Defaults}. A node with an
 * empty disk learns only from its peers which apply.
 */
@NullMarked
public record FileKeyspaces(Keyspaces withSafeDefaults, Keyspaces withEventualDefaults) {
  /** The keyspaces of a file that names every setting. */
  public static FileKeyspaces of(Keyspaces named) {
    return new FileKeyspaces(named, named);
  }

  public Keyspaces under(Defaults defaults) {
    return switch (defaults) {
      case SAFE -> withSafeDefaults;
      case EVENTUAL -> withEventualDefaults;
    };
  }
}
