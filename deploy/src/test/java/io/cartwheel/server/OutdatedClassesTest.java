package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.server.FakeSystem.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which class files deploy/bin/test lets a build reuse. */
class OutdatedClassesTest {
  private static final String SOURCES = "cluster/src/main/java/io/x/";
  private static final String CLASSES = "cluster/target/classes";
  private static final Map<String, String> BODIES =
      Map.of(
          "Key", "static final int MAX = 7;",
          "Keyspace", "",
          "UsesConstant", "class Inner { int max() { return Key.MAX; } }",
          "UsesType", "void take(Key key) {}");

  @TempDir Path root;

  private FakeSystem system;

  @BeforeEach
  void compile() throws Exception {
    system = FakeSystem.in(root);
    List<String> arguments =
        new ArrayList<>(List.of("-proc:none", "-cp", "" + root, "-d", "" + root.resolve(CLASSES)));
    for (String name : BODIES.keySet()) {
      String source = "package io.x; class %s { %s }".formatted(name, BODIES.get(name));
      arguments.add(system.write(SOURCES + name + ".java", source).toString());
    }
    assertEquals(
        0,
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, arguments.toArray(String[]::new)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"touch -t 209901010000", "rm"})
  void changedSource_outdatesItsClassAndThoseThatUseIt(String change) throws Exception {
    assertEquals(5, classesAfter("delete_outdated_classes; delete_outdated_classes").size());

    assertEquals(
        List.of("Keyspace.class"),
        classesAfter(change + " " + SOURCES + "Key.java; delete_outdated_classes"));
  }

  @Test
  void checks_reuseNothingOfABuildWithoutThem() throws Exception {
    assertEquals(List.of(), classesAfter("delete_unchecked_classes"));
  }

  @Test
  void checks_reuseTheirOwnClasses_untilAnotherBuildReplacesOne() throws Exception {
    assertEquals(5, classesAfter("mark_classes_checked; delete_unchecked_classes").size());

    assertEquals(
        List.of(),
        classesAfter(
            "touch -t 209901010000 " + CLASSES + "/io/x/Key.class; delete_unchecked_classes"));
  }

  private List<String> classesAfter(String script) throws Exception {
    assertEquals(new Result(0, ""), system.run(". deploy/bin/test-classes.sh; " + script));
    try (Stream<Path> files = Files.walk(root)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".class"))
          .toList();
    }
  }
}
