package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/** A copy of the project's scripts, whose PATH has only basic tools and a test's own stand-ins. */
record FakeSystem(Path root) {
  private static final String BASIC_TOOLS =
      "awk bash cat comm cp cut dirname env find grep head mkdir mktemp mv paste readlink rm sed sh"
          + " sleep sort tail touch wc";

  record Result(int code, String output) {}

  static FakeSystem in(Path root) throws IOException {
    FakeSystem system = new FakeSystem(root);
    for (String folder : List.of("deploy/bin", ".ci")) {
      Path copy = Files.createDirectories(root.resolve(folder));
      try (Stream<Path> files = Files.list(Path.of("..", folder))) {
        for (Path file : files.toList()) {
          Files.copy(file, copy.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
      }
    }
    system.write("pom.xml", "");
    system.program("bin/id", "echo 1000");
    for (String tool : BASIC_TOOLS.split(" ", -1)) {
      system.program(
          "bin/" + tool, "exec \"$(PATH=/usr/bin:/bin; command -v " + tool + ")\" \"$@\"");
    }
    return system;
  }

  /** As on macOS, the programs on the PATH are wrappers, and no links into the JDK. */
  void installJdk() throws IOException {
    program("jdk/bin/java", "echo 'version \"25\"'; echo \"    java.home = $HOME/jdk\"");
    program("jdk/bin/javac", "");
    program("bin/java", "exec \"$HOME/jdk/bin/java\"");
    program("bin/javac", "");
  }

  Path write(String name, String text) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  void program(String name, String body) throws IOException {
    Files.setPosixFilePermissions(
        write(name, "#!/bin/sh\n" + body + "\n"), PosixFilePermissions.fromString("rwx------"));
  }

  Result run(String script) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(root + "/bin/bash", "-c", script)
            .directory(root.toFile())
            .redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().put("PATH", root + "/bin");
    builder.environment().put("HOME", root.toString());
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Result(process.waitFor(), output);
  }
}
