package io.cartwheel.resp.command.type;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.cartwheel.cluster.collection.ElementKind;
import io.cartwheel.cluster.version.KeyType;
import io.cartwheel.cluster.version.Sibling;
import io.cartwheel.resp.rdb.ValueKind;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DataTypesTest {
  @Test
  void everyKeyType_andEveryRdbKind_hasOneDescriptor() {
    assertEquals(
        List.of(KeyType.values()), DataTypes.ALL.stream().map(DataType::keyType).sorted().toList());
    assertEquals(
        Stream.of(ValueKind.values()).filter(kind -> kind != ValueKind.OTHER).toList(),
        DataTypes.ALL.stream().map(DataType::rdbKind).sorted().toList());
  }

  @Test
  void descriptors_agreeWithTheClusterOnCodesAndLayouts() {
    for (DataType type : DataTypes.ALL) {
      byte code = type.keyType().code();
      assertSame(type.keyType(), KeyType.of(code));
      assertEquals(type instanceof CollectionType, Sibling.isCollection(code), type.name());
      assertEquals(type instanceof CollectionType, code > Sibling.EMPTIED, type.name());
      assertEquals(type instanceof ValueType, ElementKind.ofType(code).isEmpty(), type.name());
    }
  }

  /** Of concurrent types, heads and indexes must show the same one. */
  @Test
  void kindsOfElements_areInTheOrderOfTheirTypes() {
    List<Byte> codes = Stream.of(ElementKind.values()).map(ElementKind::type).toList();
    assertEquals(codes.stream().sorted().toList(), codes);
  }
}
