package io.cartwheel.cluster.simulate;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.jspecify.annotations.NullMarked;

/**
 * Compiles the files that {@link Mutant}s patch against the classes of this process. All share one
 * file manager, so that each jar is opened once.
 */
@NullMarked
public final class MutantCompiler implements AutoCloseable {
  private static final List<String> OPTIONS = List.of("-nowarn", "-proc:none");

  private final Path root;
  private final JavaCompiler compiler;
  private final StandardJavaFileManager files;

  /**
   * @param root of the checkout
   * @param classes where the class files go
   */
  MutantCompiler(Path root, Path classes) throws IOException {
    this.root = root;
    compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new IllegalStateException("mutants need a JDK, for they are compiled");
    }
    files = compiler.getStandardFileManager(null, null, null);
    files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
    files.setLocationFromPaths(
        StandardLocation.CLASS_PATH,
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
            .map(Path::of)
            .toList());
  }

  /**
   * A message for each mutant that does not apply or compile.
   *
   * @param scratch a directory for class files, which no later mutant sees
   */
  public static List<String> problems(Path root, List<Mutant> mutants, Path scratch)
      throws IOException {
    List<String> problems = new ArrayList<>();
    try (MutantCompiler compiler = new MutantCompiler(root, scratch)) {
      for (Mutant mutant : mutants) {
        try {
          compiler.compile(mutant);
        } catch (IllegalStateException broken) {
          problems.add(broken.getMessage());
        }
      }
    }
    return problems;
  }

  /**
   * @throws IllegalStateException if the mutant does not apply or compile
   */
  void compile(Mutant mutant) {
    List<JavaFileObject> sources = new ArrayList<>();
    mutant.applied(root).forEach((path, text) -> sources.add(source(path, text)));
    StringWriter said = new StringWriter();
    if (!compiler.getTask(said, files, null, OPTIONS, null, sources).call()) {
      throw new IllegalStateException(mutant.name() + " does not compile: " + said);
    }
  }

  private JavaFileObject source(String path, String text) {
    return new SimpleJavaFileObject(root.resolve(path).toUri(), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoresEncodingErrors) {
        return text;
      }
    };
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
