package io.cartwheel.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where a {@link Salvage} keeps its files in a data directory, and how they replace the engine's. A
 * crash at any point leaves either the damaged files or the complete copy in effect.
 *
 * <pre>
 * salvage/         the copy, while it is being made
 * data.salvaged/   the committed copy, until the next opening renames it to data/
 * damaged/N/       what was data/ before salvage number N
 * </pre>
 */
public final class SalvageFiles {
  private static final String DATA = "data";
  private static final String FORMAT = "FORMAT";
  private static final String STAGE = "salvage";
  private static final String COMMITTED = "data.salvaged";
  private static final String SET_ASIDE = "damaged";

  /** Beyond the copy: for the engine's small files, and for the log's replay afterwards. */
  private static final long SPARE_BYTES = 16 << 20;

  private SalvageFiles() {}

  /**
   * An absent path for the copy's data directory. The caller has locked the damaged one.
   *
   * @param neededBytes about how much the copy will add to the disk
   * @throws IOException also if the disk has too little free space
   */
  public static Path stage(Path directory, long neededBytes) throws IOException {
    DurableFiles.deleteTree(directory.resolve(STAGE));
    long freeBytes = Files.getFileStore(directory).getUsableSpace();
    if (freeBytes < neededBytes + SPARE_BYTES) {
      throw new IOException(
          "it needs %d MiB of free space, and the disk has %d"
              .formatted((neededBytes + SPARE_BYTES) >> 20, freeBytes >> 20));
    }
    return directory.resolve(STAGE);
  }

  /** Deletes an unfinished copy, as far as that is possible. */
  public static void discardStage(Path directory) {
    try {
      DurableFiles.deleteTree(directory.resolve(STAGE));
    } catch (IOException e) {
      // Nothing reads it, and the next salvage deletes it.
    }
  }

  static void commit(Path directory) throws IOException {
    move(directory.resolve(STAGE).resolve(DATA), directory.resolve(COMMITTED));
  }

  /** Puts a committed copy in place, if there is one. The caller has locked the directory. */
  static void install(Path directory) throws IOException {
    Path data = directory.resolve(DATA);
    if (!Files.exists(directory.resolve(COMMITTED))) {
      return;
    }
    if (Files.exists(data)) {
      Path all = Files.createDirectories(setAside(directory));
      int number = 1;
      while (Files.exists(all.resolve(Integer.toString(number)))) {
        number++;
      }
      move(data, all.resolve(Integer.toString(number)));
    }
    move(directory.resolve(COMMITTED), data);
  }

  /** Where the files are that salvages have replaced; absent if there are none. */
  public static Path setAside(Path directory) {
    return directory.resolve(SET_ASIDE);
  }

  /** What each salvage has set aside, the earliest first. */
  public static List<Path> replaced(Path directory) throws IOException {
    if (Files.notExists(setAside(directory))) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(setAside(directory))) {
      return all.map(path -> String.valueOf(path.getFileName()))
          .filter(name -> name.matches("\\d{1,9}"))
          .sorted(Comparator.comparing(Integer::valueOf))
          .map(setAside(directory)::resolve)
          .toList();
    }
  }

  /**
   * Makes a data directory around {@link #replaced} files, so that an engine can read them again.
   * {@link #discardStage} removes it, but not those files. The caller has locked the directory.
   */
  public static Path stageReplaced(Path directory, Path replaced) throws IOException {
    Path stage = Files.createDirectory(stage(directory, 0));
    Files.copy(directory.resolve(FORMAT), stage.resolve(FORMAT));
    Files.createSymbolicLink(stage.resolve(DATA), replaced.toAbsolutePath());
    return stage;
  }

  private static void move(Path from, Path to) throws IOException {
    DurableFiles.replace(from, to);
    DurableFiles.sync(from.resolveSibling("."));
  }
}
