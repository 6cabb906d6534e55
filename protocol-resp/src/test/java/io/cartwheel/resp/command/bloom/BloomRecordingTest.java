package io.cartwheel.resp.command.bloom;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.command.bloom.Recording.Exchange;
import io.cartwheel.resp.fake.Console;
import io.cartwheel.resp.protocol.Reply;
import io.cartwheel.resp.protocol.RespEncoder;
import io.cartwheel.resp.rdb.DumpPayload;
import io.cartwheel.resp.rdb.RdbReader;
import io.cartwheel.resp.rdb.RdbRecord;
import io.cartwheel.resp.rdb.ValueKind;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compares Cartwheel with the {@link Recording}. */
class BloomRecordingTest {
  private final Console console = new Console();
  private List<Exchange> recording;

  @BeforeEach
  void read() throws IOException {
    recording = Recording.read();
  }

  @Test
  void replies_areThoseOfRedis() throws IOException {
    for (Exchange one : recording) {
      assertAnswers(one);
    }
  }

  @Test
  void payloads_areRestored() throws IOException {
    for (Exchange dump : all("DUMP")) {
      restore(dump.key(), ((Reply.Bulk) dump.reply()).bytes());
    }
    assertFiltersAreAsRecorded();
  }

  @Test
  void chunks_areLoaded() throws IOException {
    for (Exchange scan : all("BF.SCANDUMP")) {
      List<Reply> chunk = ((Reply.Array) scan.reply()).items();
      long cursor = ((Reply.Int) chunk.get(0)).value();
      String bytes = new String(((Reply.Bulk) chunk.get(1)).bytes(), ISO_8859_1);
      if (cursor != 0) {
        assertEquals("+OK\r\n", console.run("BF.LOADCHUNK", scan.key(), "" + cursor, bytes));
      }
    }
    assertFiltersAreAsRecorded();
  }

  @Test
  void rdbFile_holdsWhatTheCommandsLeaveHere() throws IOException {
    recording.forEach(one -> console.reply(one.argv()));
    List<String> filters = new ArrayList<>();
    try (InputStream file = Files.newInputStream(Recording.RDB_FILE)) {
      RdbReader reader = new RdbReader(file, 64);
      for (RdbRecord next = reader.next(); next != null; next = reader.next()) {
        if (next instanceof RdbRecord.Key key && key.kind() == ValueKind.BLOOM) {
          Reply dump = console.reply("DUMP".getBytes(ISO_8859_1), key.name());
          assertArrayEquals(
              DumpPayload.encode(key.kind(), key.value()), ((Reply.Bulk) dump).bytes());
          filters.add(new String(key.name(), ISO_8859_1));
        }
      }
    }
    assertEquals(
        List.of("f0", "f1", "f2", "f3", "f4", "i", "w"), filters.stream().sorted().toList());
  }

  private List<Exchange> all(String command) {
    return recording.stream().filter(one -> one.is(command)).toList();
  }

  private void restore(String key, byte[] payload) {
    assertEquals("+OK\r\n", console.run("RESTORE", key, "0", new String(payload, ISO_8859_1)));
  }

  private void assertFiltersAreAsRecorded() throws IOException {
    int compared = 0;
    for (Exchange one : recording) {
      if (one.key().matches("f\\d") && !console.commands().resolve(one.argv()).isWrite()) {
        assertAnswers(one);
        compared++;
      }
    }
    assertEquals(45, compared);
  }

  private void assertAnswers(Exchange one) throws IOException {
    Reply expected = one.is("DUMP") ? uncompressed((Reply.Bulk) one.reply()) : one.reply();
    assertEquals(
        resp(expected), resp(console.reply(one.argv())), one.words().get(0) + " " + one.key());
  }

  /** With Cartwheel's version and checksum. */
  private static Reply uncompressed(Reply.Bulk dump) throws IOException {
    byte[] payload = dump.bytes();
    return Reply.bulk(
        DumpPayload.encode(
            ValueKind.BLOOM, DumpPayload.value(payload, DumpPayload.body(payload, 0))));
  }

  private static String resp(Reply reply) {
    return new String(RespEncoder.encode(reply, 2), ISO_8859_1);
  }
}
