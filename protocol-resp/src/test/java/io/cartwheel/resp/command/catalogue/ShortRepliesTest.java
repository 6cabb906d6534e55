package io.cartwheel.resp.command.catalogue;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.command.CommandSpec;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.ReplyLength;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShortRepliesTest {
  private static final CommandTable TABLE = Commands.table();

  @Test
  void exactlyTheListedCommands_areShort() {
    Stream<String> names =
        TABLE.all().stream()
            .flatMap(spec -> Stream.concat(Stream.of(spec), spec.subcommands().stream()))
            .filter(spec -> spec.replyLength() == ReplyLength.SHORT)
            .map(CommandSpec::name);

    assertEquals(new TreeSet<>(ShortReplies.NAMES), new TreeSet<>(names.toList()));
  }

  @ParameterizedTest
  @CsvSource({
    "XAUTOCLAIM s g c 0 0, true",
    "XCLAIM s g c 0 1-1, true",
    "FUNCTION DUMP, true",
    "SET k v EX 10 get, true",
    "SET get get EX 10, false"
  })
  void reply_mayBeLong_unlessItIsKnownToBeShort(String command, boolean mayBeLong) {
    byte[][] argv =
        Stream.of(command.split(" ")).map(word -> word.getBytes(US_ASCII)).toArray(byte[][]::new);

    assertEquals(mayBeLong, TABLE.resolve(argv).mayHaveLongReply(argv));
  }
}
