package io.cartwheel.server.migration.live;

import io.cartwheel.resp.command.type.CollectionType;
import io.cartwheel.resp.command.type.DataType;
import io.cartwheel.resp.command.type.DataTypes;
import io.cartwheel.resp.command.type.ValueType;
import io.cartwheel.resp.rdb.ValueKind;
import io.cartwheel.server.client.ErrorReplyException;
import io.cartwheel.server.client.RedisConnection;
import io.cartwheel.server.client.ServerInfo;
import io.cartwheel.server.client.ServerUrl;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Which keys a server can hold. Types and databases are tried out, because managed services hide
 * their modules and settings.
 *
 * @param isCartwheel whether it also limits the values of the types that it has
 * @param kinds those of Cartwheel's types that it has
 */
@NullMarked
public record Capacity(
    boolean isCartwheel, Set<ValueKind> kinds, int databases, int maxValueBytes) {
  /** The most that a Cartwheel cluster can have, and so the most that a migration can meet. */
  private static final int MAX_DATABASES = 65_536;

  public static Capacity of(ServerUrl server) throws IOException {
    try (RedisConnection connection = RedisConnection.open(server)) {
      ServerInfo info = new ServerInfo(connection);
      Set<ValueKind> kinds = EnumSet.noneOf(ValueKind.class);
      for (DataType type : DataTypes.ALL) {
        if (info.isCartwheel()
            || type.module() == null
            || ServerTraits.knows(connection, readCommandOf(type))) {
          kinds.add(type.rdbKind());
        }
      }
      return new Capacity(
          info.isCartwheel(), kinds, countDatabases(connection), info.maxValueBytes());
    }
  }

  private static String readCommandOf(DataType type) {
    return type instanceof ValueType value
        ? value.readCommand()
        : ((CollectionType) type).pageFormat().command();
  }

  private static int countDatabases(RedisConnection connection) throws IOException {
    int present = 0;
    int missing = MAX_DATABASES;
    while (missing - present > 1) {
      int middle = (present + missing) / 2;
      try {
        connection.select(middle);
        present = middle;
      } catch (ErrorReplyException e) {
        if (!e.concernsOneKey()) {
          throw e;
        }
        missing = middle;
      }
    }
    return missing;
  }
}
