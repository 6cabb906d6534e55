package io.cartwheel.server.migration.live;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cartwheel.server.migration.sink.SortSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class KeyNameFileTest {
  @TempDir private Path directory;

  private static List<byte[]> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> ("key:" + i).getBytes(UTF_8)).toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 8_192, 20_000})
  void exactlyTheAddedKeysArePresent_andNoFileStays(int count) throws IOException {
    List<byte[]> all = names(0, count + 100);
    try (KeyNameFile file = new KeyNameFile(new SortSpace(directory, () -> true))) {
      names(0, count).forEach(name -> file.add(3, name));

      assertEquals(all.subList(count, all.size()), file.absent(3, all));
      assertEquals(all, file.absent(0, all));
    }
    assertArrayEquals(new String[0], directory.toFile().list());
  }

  @Test
  void fileThatHasMissedKeys_callsNoKeyAbsent() throws IOException {
    AtomicBoolean hasSpace = new AtomicBoolean();
    try (KeyNameFile file = new KeyNameFile(new SortSpace(directory, hasSpace::get))) {
      names(0, 20_000).forEach(name -> file.add(0, name));
      hasSpace.set(true);

      assertThrows(KeyNameFile.UnusableException.class, () -> file.absent(0, names(0, 1)));
    }
  }
}
