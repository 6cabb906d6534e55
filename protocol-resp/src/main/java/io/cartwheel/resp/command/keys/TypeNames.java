package io.cartwheel.resp.command.keys;

import io.cartwheel.cluster.version.Sibling;

/** What Redis calls the types of values. */
final class TypeNames {
  private TypeNames() {}

  /**
   * @param type as {@link Sibling#type}
   */
  static String of(int type) {
    return switch (type) {
      case Sibling.STRING -> "string";
      case Sibling.JSON -> "ReJSON-RL";
      case Sibling.SET -> "set";
      case Sibling.HASH -> "hash";
      case Sibling.SORTED_SET -> "zset";
      case Sibling.LIST -> "list";
      case Sibling.STREAM -> "stream";
      default -> "unknown";
    };
  }
}
