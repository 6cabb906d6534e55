package io.cartwheel.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Engines that are compiled here, and put into jars, as others do it. */
class EnginePluginsTest {
  private static final Table ROWS = new Table("rows");

  /** Memory under another name, that forgets how to count. */
  private static final String PAPER =
      """
      package paper;
      import io.cartwheel.storage.*;
      import java.lang.reflect.*;
      import java.nio.file.Path;
      import java.util.*;
      public final class PaperProvider implements StorageEngineProvider {
        public int spiVersion() { return VERSION; }
        public String name() { return "paper"; }
        public StorageEngine open(Path directory, List<Table> tables, Map<String, String> settings) {
          StorageEngine memory = StorageEngines.open("memory", directory, tables, settings);
          return (StorageEngine) Proxy.newProxyInstance(
              PaperProvider.class.getClassLoader(), new Class<?>[] {StorageEngine.class},
              (proxy, method, arguments) -> {
                if (method.getName().equals("gauges")) throw new ArithmeticException("1, 2, many");
                return method.invoke(memory, arguments);
              });
        }
      }
      """;

  @TempDir Path temporary;
  private Path plugins;

  @BeforeEach
  void makeDirectory() throws IOException {
    plugins = Files.createDirectory(temporary.resolve("plugins"));
  }

  @Test
  void anEngineInAJarIsFound_andNamedWhereItBreaksItsContract() throws IOException {
    jar(plugins.resolve("paper.jar"), "SPI_VERSION");
    Files.writeString(plugins.resolve("notes.txt"), "not a jar");
    try (StorageEngine engine = open("paper");
        WriteBatch batch = engine.newBatch()) {
      batch.put(ROWS, "k".getBytes(UTF_8), "v".getBytes(UTF_8));
      engine.write(batch, Durability.BUFFERED);
      assertArrayEquals("v".getBytes(UTF_8), engine.get(ROWS, "k".getBytes(UTF_8)));
      StorageException breach = assertThrows(StorageException.class, engine::gauges);
      assertTrue(
          breach.getMessage().startsWith("the storage engine 'paper' breaks its contract: "),
          breach.getMessage());
    }
  }

  /** A default method that the wrapper inherits would silently hide the plugin's own. */
  @Test
  void everyMethod_reachesThePlugin() {
    assertEquals(
        List.of(),
        Stream.of(ForeignProvider.class, ForeignStore.class, ForeignEngine.class)
            .flatMap(wrapper -> Stream.of(wrapper.getMethods()))
            .filter(Method::isDefault)
            .toList());
  }

  @Test
  void anEngineMayHaveADirectoryOfJars() throws IOException {
    jar(Files.createDirectory(plugins.resolve("paper")).resolve("a.jar"), "SPI_VERSION");
    open("paper").close();
  }

  @Test
  void anEngineForAnotherVersionIsRefused() throws IOException {
    jar(plugins.resolve("old.jar"), "" + (StorageEngineProvider.SPI_VERSION + 1));
    assertRefused("old.jar", "it was made for version");
  }

  @Test
  void whatIsNoEngineIsRefused() throws IOException {
    Files.writeString(plugins.resolve("broken.jar"), "not a jar");
    assertRefused("broken.jar", "names no storage engine");
    assertRefused("node.plugins-dir", "cannot read the directory", temporary.resolve("absent"));
  }

  @Test
  void twoOfOneNameAreRefused() throws IOException {
    jar(plugins.resolve("a.jar"), "SPI_VERSION");
    jar(plugins.resolve("b.jar"), "SPI_VERSION");
    assertRefused("b.jar", "another one has an engine 'paper'");
  }

  private StorageEngine open(String name) {
    return StorageEngines.provider(plugins, name)
        .open(temporary.resolve("db"), List.of(ROWS), Map.of());
  }

  private void assertRefused(String who, String why) {
    assertRefused(who, why, plugins);
  }

  private void assertRefused(String who, String why, Path directory) {
    StorageException refusal =
        assertThrows(StorageException.class, () -> StorageEngines.provider(directory, "memory"));
    assertTrue(refusal.getMessage().contains(who), refusal.getMessage());
    assertTrue(refusal.getMessage().contains(why), refusal.getMessage());
  }

  private void jar(Path jar, String version) throws IOException {
    Path source = Files.createDirectories(temporary.resolve("source/paper"));
    Path file = source.resolve("PaperProvider.java");
    Files.writeString(file, PAPER.replace("VERSION", version));
    int status =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-cp",
                System.getProperty("java.class.path"),
                "-proc:none",
                file.toString());
    assertEquals(0, status);
    try (OutputStream out = Files.newOutputStream(jar);
        JarOutputStream entries = new JarOutputStream(out)) {
      entries.putNextEntry(new JarEntry("paper/PaperProvider.class"));
      Files.copy(source.resolve("PaperProvider.class"), entries);
      entries.putNextEntry(
          new JarEntry("META-INF/services/io.cartwheel.storage.StorageEngineProvider"));
      entries.write("paper.PaperProvider\n".getBytes(UTF_8));
    }
  }
}
