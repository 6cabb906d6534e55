package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Files that use each other in a circle can only be understood all at once. There are none, except
 * for the pairs below.
 */
@Tag("slow")
class FileCirclesTest {
  /** Two files that use each other on purpose. */
  private record Pair(String one, String other, String reason) {}

  private static final List<Pair> DELIBERATE =
      List.of(
          new Pair(
              "io.cartwheel.cluster.request.Update",
              "io.cartwheel.cluster.request.WorkingSet",
              "a transaction is an update that executes other updates on parts of its working set"),
          new Pair(
              "io.cartwheel.resp.lua.Sandbox",
              "io.cartwheel.resp.lua.Machine",
              "the machine calls builtins, which call Lua functions through their sandbox"),
          new Pair(
              "io.cartwheel.resp.lua.Sandbox",
              "io.cartwheel.resp.lua.Operators",
              "an operator may call a metamethod, which is a function that uses operators"),
          new Pair(
              "io.cartwheel.resp.lua.LuaValue",
              "io.cartwheel.resp.lua.Varargs",
              "a list holds values, and a value is a list of one, which saves an allocation"),
          new Pair(
              "io.cartwheel.resp.lua.LuaValue",
              "io.cartwheel.resp.lua.LuaNumber",
              "the class of all values makes and recognizes its subclass for numbers"),
          new Pair(
              "io.cartwheel.resp.lua.LuaValue",
              "io.cartwheel.resp.lua.LuaString",
              "the class of all values makes and recognizes its subclass for strings"),
          new Pair(
              "io.cartwheel.resp.lua.compiler.Expression",
              "io.cartwheel.resp.lua.compiler.Statement",
              "statements hold expressions, and a function is an expression that holds statements"),
          new Pair(
              "io.cartwheel.resp.lua.compiler.Parser",
              "io.cartwheel.resp.lua.compiler.ExpressionParser",
              "recursive descent follows the grammar, where statements and expressions nest"),
          new Pair(
              "io.cartwheel.resp.lua.compiler.StatementCompiler",
              "io.cartwheel.resp.lua.compiler.ExpressionCompiler",
              "they follow the syntax tree, where statements and expressions nest"),
          new Pair(
              "io.cartwheel.storage.rocksdb.RocksDbEngine",
              "io.cartwheel.storage.rocksdb.RocksDbIterator",
              "an iterator is a part of its engine, which must not be closed under it"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "io.cartwheel.storage",
        "io.cartwheel.cluster",
        "io.cartwheel.resp",
        "io.cartwheel.server"
      })
  void noFilesUseEachOtherInACircle_butDeliberatePairs(String module) {
    FileCircles circles =
        new FileCircles(
            new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(module));
    for (Pair pair : DELIBERATE) {
      if (pair.one.startsWith(module + ".")) {
        assertTrue(circles.ignore(pair.one, pair.other), pair + " is no pair any more");
      }
    }
    assertEquals(Set.of(), circles.find());
  }
}
