package io.cartwheel.resp.command.type;

import io.cartwheel.cluster.collection.Draft;
import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The registry of data types. */
public final class DataTypes {
  public static final List<DataType> ALL =
      List.of(
          new StringType(),
          new HashType(),
          new SetType(),
          new SortedSetType(),
          new ListType(),
          new StreamType(),
          new DocumentType(),
          new BloomType());

  private DataTypes() {}

  /** The type with this {@link KeyType#code}; null for any other, such as that of a missing key. */
  public static @Nullable DataType ofCode(int code) {
    for (DataType type : ALL) {
      if (type.keyType().code() == code) {
        return type;
      }
    }
    return null;
  }

  /** Null for {@link ValueKind#OTHER}. */
  public static @Nullable DataType of(ValueKind kind) {
    for (DataType type : ALL) {
      if (type.rdbKind() == kind) {
        return type;
      }
    }
    return null;
  }

  /**
   * @throws IllegalArgumentException unless the kind has elements
   */
  public static CollectionType collection(ValueKind kind) {
    if (of(kind) instanceof CollectionType type) {
      return type;
    }
    throw new IllegalArgumentException(kind + " is no collection");
  }

  /** The type whose keys have such elements. */
  public static CollectionType collection(ElementKind kind) {
    return (CollectionType) Objects.requireNonNull(ofCode(kind.type()));
  }

  /** What TYPE answers for a code. */
  public static String nameOf(int code) {
    DataType type = ofCode(code);
    return type != null ? type.name() : code == Draft.NONE ? "none" : "unknown";
  }
}
