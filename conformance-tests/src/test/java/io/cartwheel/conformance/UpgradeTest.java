package io.cartwheel.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The nodes of a cluster are upgraded one after the other, while clients write and read. */
@Timeout(240)
@Tag("long")
@Tag("faults")
class UpgradeTest {
  private static final Path SOURCES =
      Path.of("..", "cluster", "src", "main", "java", "io", "cartwheel", "cluster");

  /**
   * What a later revision of the protocol may bring: a type of message that others do not know, and
   * more at the end of one that they know. By file, what is replaced by what.
   */
  private static final Map<String, Map<String, String>> LATER =
      Map.of(
          "message/MessageCodec.java",
          Map.of("int REVISION = 0", "int REVISION = 1"),
          // It has the number by value.
          "transport/handshake/Handshake.java",
          Map.of(),
          "message/Control.java",
          Map.of(
              "  /** Asks for the partition table. */",
              "  record Greeting(long number) implements Control {}\n"),
          "message/NodeFormats.java",
          Map.of(
              "new Format<>(16, AskTable.class,",
              "new Format<>(99, Control.Greeting.class, (out, m) -> out.writeLong(m.number()),"
                  + " in -> new Control.Greeting(in.readLong())),"
                  + " new Format<>(16, AskTable.class,",
              ".writeLong(m.load().requestsPerSecond());",
              ".writeLong(m.load().requestsPerSecond()).writeLong(42);",
              "new Load(in.readLong(), in.readLong(), in.readLong())",
              "new Load(in.readLong(), in.readLong(),"
                  + " in.readLong() + (in.remaining() > 0 ? 0 * in.readLong() : 0))"),
          "membership/Membership.java",
          Map.of(
              "    for (NodeName peer : peers) {",
              "    for (NodeName peer : peers) {\n send(peer, new Control.Greeting(7));"));

  @TempDir Path classes;

  @Test
  void nodesOfTwoRevisionsWorkTogether() throws IOException {
    compile();
    try (TestCluster cluster = TestCluster.start(3, KillTest.PATIENT)) {
      FaultyCluster.awaitReachable(cluster, 3);
      for (int i = 0; i < 3; i++) {
        TestNode upgraded = cluster.node(i);
        Load during = new Load();
        during.plain("up" + i + ":", cluster.node((i + 1) % 3).port());
        during.awaitMore(300);
        upgraded.stop();
        upgraded.withClasses(classes).start().awaitServing();
        FaultyCluster.awaitReachable(cluster, 3);
        FaultyCluster.awaitCurrent(cluster);
        during.awaitMore(300);
        during.stop();
        assertEquals(List.of(), during.complaints());
        for (TestNode node : cluster.nodes()) {
          assertEquals(List.of(), during.check(node.port()));
        }
        during.close();
      }
    }
  }

  private void compile() throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, Map<String, String>> file : LATER.entrySet()) {
      String source = Files.readString(SOURCES.resolve(file.getKey()));
      for (Map.Entry<String, String> change : file.getValue().entrySet()) {
        assertTrue(source.contains(change.getKey()), file.getKey() + ": " + change.getKey());
        source = source.replace(change.getKey(), change.getValue());
      }
      Path changed = classes.resolve("source").resolve(Path.of(file.getKey()).getFileName());
      Files.createDirectories(changed.getParent());
      Files.writeString(changed, source);
      files.add(changed);
    }
    StringWriter said = new StringWriter();
    try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of(
              "-nowarn",
              "-proc:none",
              "-d",
              classes.toString(),
              "-cp",
              System.getProperty("java.class.path"));
      assertTrue(
          compiler
              .getTask(
                  said, manager, null, options, null, manager.getJavaFileObjectsFromPaths(files))
              .call(),
          said::toString);
    }
  }
}
