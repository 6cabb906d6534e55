package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.fail;

import com.google.gson.Gson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The result of carrying out the Dockerfile in a chroot, which stands for its base image. */
final class Image {
  private static final String FROM_STAGE = "--from=";

  private final Chroot chroot;
  private final Map<String, String> environment = new HashMap<>();

  /** The arguments of the instructions that only describe how a container is run. */
  private final Map<String, String> configuration = new HashMap<>();

  private Image(Chroot chroot) {
    this.chroot = chroot;
  }

  static Image build(Path directory) throws Exception {
    String dockerfile =
        Files.readString(Distribution.unpacked().resolve("Dockerfile")).replace("\\\n", "");
    List<String> stages = List.of(dockerfile.split("\n(?=FROM )", -1));
    Map<String, Chroot> earlier = new HashMap<>();
    try {
      // Only comments precede the first stage, and the last is the image.
      for (String stage : stages.subList(1, stages.size() - 1)) {
        String name = stage.replaceFirst("(?s)FROM \\S+ AS (\\S+).*", "$1");
        earlier.put(
            name,
            buildStage(stage, Files.createDirectory(directory.resolve(name)), earlier).chroot);
      }
      return buildStage(stages.get(stages.size() - 1), directory, earlier);
    } finally {
      for (Chroot stage : earlier.values()) {
        stage.delete();
      }
    }
  }

  private static Image buildStage(String stage, Path directory, Map<String, Chroot> earlier)
      throws Exception {
    Image image = new Image(Chroot.fresh(directory));
    // A container engine provides this mount point.
    Files.writeString(image.chroot.file("/etc/hosts"), "");
    for (String line : stage.lines().filter(text -> text.matches("[^#].*")).toList()) {
      String[] parts = line.split(" ", 2);
      switch (parts[0]) {
        case "RUN" -> image.chroot.shell(parts[1]);
        case "COPY" -> image.copy(earlier, List.of(parts[1].split(" ", -1)));
        case "ENV" -> image.setVariables(parts[1]);
        case "FROM",
            "LABEL",
            "USER",
            "WORKDIR",
            "VOLUME",
            "EXPOSE",
            "HEALTHCHECK",
            "ENTRYPOINT",
            "CMD" ->
            image.configuration.put(parts[0], parts[1]);
        default -> fail("this builder does not know " + line);
      }
    }
    return image;
  }

  /** As in Docker, a directory's contents are copied, not the directory. */
  private void copy(Map<String, Chroot> stages, List<String> words) throws Exception {
    Chroot from =
        words.get(0).startsWith(FROM_STAGE)
            ? stages.get(words.get(0).substring(FROM_STAGE.length()))
            : null;
    List<String> paths = words.subList(from == null ? 0 : 1, words.size());
    Path target = Files.createDirectories(chroot.file(paths.get(paths.size() - 1)));
    for (String name : paths.subList(0, paths.size() - 1)) {
      Path source = from == null ? Distribution.unpacked().resolve(name) : from.file(name);
      Job.run("cp", "-a", source + (Files.isDirectory(source) ? "/." : ""), target.toString());
    }
  }

  private void setVariables(String assignments) {
    for (String assignment : assignments.split(" ", -1)) {
      String[] pair = assignment.split("=", 2);
      environment.put(pair[0], pair[1]);
    }
  }

  Chroot chroot() {
    return chroot;
  }

  Map<String, String> environment() {
    return environment;
  }

  String text(String instruction) {
    return configuration.get(instruction);
  }

  /** The JSON array with which an instruction ends. */
  List<String> command(String instruction) {
    String text = text(instruction);
    return List.of(new Gson().fromJson(text.substring(text.indexOf('[')), String[].class));
  }
}
