package io.cartwheel.cluster.ring;

import org.jspecify.annotations.Nullable;

/**
 * The name of a node, unique in its cluster. Ring holders, owners and hint targets go by this name.
 * Immutable.
 */
public final class NodeName implements Comparable<NodeName> {
  private final String value;

  /** Tells most names apart: they often differ only in their last letters. */
  private final int hash;

  /**
   * @param value by default the announced {@code host:port}
   * @throws IllegalArgumentException if it is not 1 to 255 printable ASCII characters
   */
  public NodeName(String value) {
    if (value.isEmpty() || value.length() > 255 || !hasOnlyAllowedCharacters(value)) {
      throw new IllegalArgumentException(
          "node name '" + value + "': 1 to 255 printable ASCII characters, no space, no comma");
    }
    // Names are compared for every message, and most that are equal are then the same object.
    this.value = value.intern();
    this.hash = value.hashCode();
  }

  /** No stream, because decoding a message checks each name in it. */
  private static boolean hasOnlyAllowedCharacters(String value) {
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      if (c <= ' ' || c >= 127 || c == ',') {
        return false;
      }
    }
    return true;
  }

  public String value() {
    return value;
  }

  @Override
  public int compareTo(NodeName other) {
    return this == other ? 0 : value.compareTo(other.value);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof NodeName that && hash == that.hash && value.equals(that.value));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  @Override
  public String toString() {
    return value;
  }
}
