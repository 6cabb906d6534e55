package io.cartwheel.server.migration.replica;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.cluster.ring.Position;
import io.cartwheel.resp.command.CommandTable;
import io.cartwheel.resp.command.catalogue.Commands;
import io.cartwheel.server.client.LoggedCommand;
import io.cartwheel.server.client.TargetLimits;
import io.cartwheel.server.migration.sink.Selection;
import java.util.BitSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TranslatorTest {
  private static final CommandTable COMMANDS = Commands.table();

  /** Imports the keys that begin with {@code in}, except in database 1 and in one slot. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          0  | incr in                          | incr in
          0  | INCR out                         | nothing
          1  | INCR in                          | nothing
          0  | INCR in{moved}                   | nothing
          99 | INCR in                          | refused in
          0  | MSET in 1 out 2 in2 3            | MSET in 1 in2 3
          0  | MSETEX 2 out 1 in 2 PXAT 5       | MSETEX 1 in 2 PXAT 5
          0  | JSON.MSET out $ 1 in $ 2         | JSON.MSET in $ 2
          0  | UNLINK out in                    | UNLINK in
          0  | RENAME in out                    | DEL in
          0  | RENAME out in                    | recopy in
          0  | MOVE in 1                        | DEL in
          0  | MOVE in 2                        | MOVE in 2
          0  | MOVE out 2                       | nothing
          1  | MOVE in 0                        | recopy in
          0  | COPY in in DB 1                  | nothing
          0  | LMOVE in out LEFT RIGHT          | LPOP in
          0  | RPOPLPUSH out in                 | recopy in
          0  | SMOVE out in m                   | SADD in m
          0  | SMOVE in out m                   | SREM in m
          0  | ZUNIONSTORE in 2 in2 out         | recopy in
          0  | BITOP OR out in                  | nothing
          0  | SORT out STORE in                | recopy in
          0  | EVALSHA sha 2 in out             | command in
          0  | EVALSHA sha 0                    | EVALSHA sha 0
          0  | XGROUP CREATE in g 0             | XGROUP CREATE in g 0
          0  | RESTORE-ASKING in 0 x            | RESTORE in 0 x
          0  | CF.ADD in 1                      | command in
          0  | CF.ADD out 1                     | nothing
          1  | FUNCTION LOAD code               | FUNCTION LOAD REPLACE code
          0  | FUNCTION RESTORE payload APPEND  | FUNCTION RESTORE payload REPLACE
          0  | XADD in MAXLEN = 1 LIMIT 9 1 a b | XADD in MAXLEN = 1 1 a b
          0  | XADD in IDMP limit i 1 LIMIT 2   | XADD in 1 LIMIT 2
          0  | XADD in ACKED IDMPAUTO p 1 a b   | XADD in ACKED 1 a b
          0  | XTRIM in LIMIT 9 MINID = 1       | XTRIM in MINID = 1
          0  | XNACK out g FAIL IDS 1 1-1       | nothing
          0  | XCFGSET in IDMP-DURATION 5       | nothing
          0  | PFDEBUG TODENSE in               | recopy in
          0  | CLUSTER SYNCSLOTS CONF a b       | nothing
          0  | TRIMSLOTS RANGES 1 0 5           | Resync[]
          0  | CLUSTER FLUSHSLOT 5 ASYNC        | Resync[]
          0  | SCRIPT FLUSH                     | nothing
          0  | PUBLISH __sentinel__:hello x     | nothing
          0  | PUBLISH news x                   | PUBLISH news x
          0  | REPLCONF GETACK *                | nothing
          1  | FLUSHDB ASYNC                    | nothing
          2  | FLUSHDB                          | Flush[database=2]
          1  | FLUSHALL                         | Flush[database=null]
          0  | SWAPDB 1 0                       | Resync[]
          0  | SWAPDB 1 3                       | nothing
          """)
  void command_hasItsEffectOnTheImportedKeysOnly(int database, String sent, String expected) {
    BitSet slots = new BitSet();
    slots.set(0, Position.SLOTS);
    slots.clear(Position.slotOf("moved".getBytes(UTF_8)));
    Selection selection = new Selection("in*".getBytes(UTF_8), Set.of(0, 2, 99));
    LoggedCommand command =
        new LoggedCommand(
            Stream.of(sent.split(" ")).map(word -> word.getBytes(UTF_8)).toList(), false);

    Effect effect =
        new Translator(COMMANDS, selection, slots, TargetLimits.DEFAULTS)
            .translate(database, command, "7.4.0");

    assertEquals(expected, textOf(effect));
  }

  private static String textOf(Effect effect) {
    return switch (effect) {
      case Effect.Write write -> textOf(write.command());
      case Effect.Code code -> textOf(code.command());
      case Effect.Publish publish -> textOf(publish.command());
      case Effect.Recopy recopy -> "recopy " + new String(recopy.problem().key(), UTF_8);
      case Effect.Lost lost ->
          lost.problem().reason().text() + " " + new String(lost.problem().key(), UTF_8);
      case Effect.Flush _, Effect.Resync _ -> effect.toString();
      case Effect.None _ -> "nothing";
    };
  }

  private static String textOf(LoggedCommand command) {
    return command.words().stream()
        .map(word -> new String(word, UTF_8))
        .collect(Collectors.joining(" "));
  }
}
