package io.cartwheel.resp.command.bloom;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.cartwheel.resp.protocol.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Commands of ours, with the RESP2 replies of RedisBloom 8.2.12 in Redis 8.8. The RDB file is what
 * that server held afterwards.
 */
final class Recording {
  static final Path RDB_FILE = Path.of("src/test/resources/bloom/dump.rdb");
  private static final Path REPLIES = Path.of("src/test/resources/bloom/replies.jsonl");

  record Exchange(List<String> words, Reply reply) {
    byte[][] argv() {
      return words.stream().map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    boolean is(String command) {
      return words.get(0).equals(command);
    }

    String key() {
      return words.get(1);
    }
  }

  private Recording() {}

  static List<Exchange> read() throws IOException {
    List<Exchange> all = new ArrayList<>();
    try (JsonParser in = new JsonFactory().createParser(Files.readAllBytes(REPLIES))) {
      while (in.nextToken() != null) {
        List<Reply> line = ((Reply.Array) replyAt(in)).items();
        List<Reply> words = ((Reply.Array) line.get(0)).items();
        all.add(
            new Exchange(
                words.stream().map(word -> ((Reply.Simple) word).text()).toList(), line.get(1)));
      }
    }
    return all;
  }

  private static Reply replyAt(JsonParser in) throws IOException {
    return switch (in.currentToken()) {
      case VALUE_NUMBER_INT -> Reply.integer(in.getLongValue());
      case VALUE_STRING -> new Reply.Simple(in.getText());
      case START_ARRAY -> {
        List<Reply> items = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
          items.add(replyAt(in));
        }
        yield new Reply.Array(items);
      }
      case START_OBJECT -> {
        boolean isBulk = in.nextFieldName().equals("hex");
        String text = in.nextTextValue();
        in.nextToken();
        yield isBulk ? Reply.bulk(HexFormat.of().parseHex(text)) : new Reply.Error(text);
      }
      default -> Reply.NULL;
    };
  }
}
