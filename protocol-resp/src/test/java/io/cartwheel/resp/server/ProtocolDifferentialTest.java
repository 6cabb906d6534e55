package io.cartwheel.resp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.resp.fake.RealRedis;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If the same bytes are sent to a real Redis and to this server, the same bytes come back. */
@SuppressWarnings("StringConcatToTextBlock") // Line ends are what is tested.
class ProtocolDifferentialTest {
  /**
   * Each is sent on a connection of its own, which QUIT ends, so that everything that comes back
   * can be read.
   */
  private static final List<String> STREAMS =
      List.of(
          "PING\r\nPING x\r\nPING a b\r\nECHO\r\nECHO a\r\n",
          "\r\n\n*0\r\n*-1\r\nPING\n",
          "\"PING\" 'a b'\r\nECHO \"\\x41\\n\\\"\"\r\nECHO 'it\\'s'\r\n",
          "ECHO \"abc\r\n",
          "ECHO \"a\"b\r\n",
          "*1\r\n$4\r\nPING\r\n*2\r\n$4\r\necho\r\n$0\r\n\r\n",
          "*x\r\n",
          "*01\r\n",
          "*+1\r\n",
          "*99999999999\r\n",
          "*1\r\n:3\r\n",
          "*1\r\n\u0001\r\n",
          "*1\r\n$x\r\n",
          "*1\r\n$-1\r\n",
          "*1\r\n$99999999999\r\n",
          "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\nv1\r\n*2\r\n$3\r\nget\r\n$1\r\nk\r\n",
          "ECHO " + "a".repeat(70_000) + "\r\n",
          "a".repeat(400_000),
          "*" + "1".repeat(400_000),
          "*1\r\n$" + "1".repeat(400_000),
          "foo\r\nFOO a 'b c'\r\nfoo " + "x".repeat(200) + " y\r\n" + "z".repeat(200) + " 1\r\n",
          "foo a" + " bcdefghijk".repeat(20) + "\r\n",
          "foo \"a\\r\\nb\"\r\n",
          "get\r\n"
              + "set a\r\n"
              + "client\r\n"
              + "client foo\r\n"
              + "client foo bar\r\n"
              + "client id x\r\n"
              + "CLIENT|LIST\r\n",
          "command foo\r\ncommand count x\r\nCOMMAND GETKEYS nosuch a\r\n",
          "command getkeys mset a 1 b 2\r\ncommand getkeysandflags mset a 1 b 2\r\n",
          "command getkeysandflags set k v\r\ncommand getkeysandflags set k v ex 5 GeT\r\n"
              + "command getkeysandflags set get get\r\ncommand getkeysandflags getex k\r\n",
          "hello 4\r\nhello x\r\nhello 2 foo\r\nhello 2 setname\r\nhello 2 auth default\r\n",
          "hello 2 setname \"a b\"\r\n",
          "auth a\r\nauth default b\r\nauth a b c\r\nauth\r\n",
          "select 0\r\nselect 99\r\nselect x\r\nselect 99999999999\r\nselect\r\n",
          "client getname\r\nclient setname foo\r\nclient getname\r\nclient setname \"\"\r\n"
              + "client getname\r\nclient setname \"a b\"\r\n",
          "client reply skip\r\nping\r\nping\r\nclient reply off\r\nping\r\nclient reply skip\r\n"
              + "ping\r\nclient reply on\r\necho a\r\nclient reply x\r\n",
          "client reply off\r\nreset\r\nping\r\n",
          "client reply skip\r\nclient reply skip\r\nping\r\nping\r\n",
          "client kill\r\nclient kill 1.2.3.4:5\r\nclient kill id x\r\nclient kill id 0\r\n"
              + "client kill type x\r\nclient kill skipme x\r\nclient kill a b\r\n"
              + "client kill user nobody\r\nclient kill id 99999 addr\r\nclient kill id 99999\r\n"
              + "client kill laddr 1:1 user default skipme yes type pubsub\r\n",
          "client list foo\r\nclient list type\r\nclient list type foo\r\nclient list id\r\n"
              + "client list id x\r\nclient list id 99999\r\nclient list type pubsub\r\n",
          "client no-evict x\r\nclient no-evict on\r\nclient no-evict off\r\n",
          "command info strlen nosuch\r\n"
              + "command info client|getname\r\n"
              + "command info client|nosuch\r\n",
          "command docs nosuch\r\ncommand list filterby\r\ncommand list filterby a b\r\n"
              + "command list filterby module x\r\ncommand list filterby aclcat nosuch\r\n"
              + "command list filterby pattern GETD*\r\ncommand list x\r\n",
          "reset\r\nreset x\r\ntime x\r\necho a b\r\nquit\r\nping\r\n",
          "exec\r\ndiscard\r\nmulti x\r\nmulti\r\nmulti\r\nfoo\r\nget\r\nexec\r\nping\r\nexec\r\n",
          "multi\r\nget\r\ndiscard\r\nmulti\r\nreset\r\nping\r\nexec\r\nmulti\r\nquit\r\nping\r\n",
          "multi\r\nwatch {k}a\r\nset {k}a 1\r\nunwatch\r\nselect 0\r\nexec\r\nget {k}a\r\n",
          "multi\r\nincr {k}a\r\nset {k}b x\r\nincr {k}b\r\nget {k}b\r\nmget {k}a {k}b\r\nappend {k}b y\r\nstrlen {k}b\r\n"
              + "del {k}a {k}zz\r\nget {k}a\r\nexists {k}a {k}b {k}b\r\ngetdel {k}b\r\nget {k}b\r\nset {k}b 1 nx get\r\nexec\r\n",
          "multi\r\nset {k}a 1\r\nexpire {k}a 100\r\nttl {k}a\r\npersist {k}a\r\nttl {k}a\r\nset {k}a 2 xx keepttl\r\n"
              + "getex {k}a ex 50\r\nttl {k}a\r\nset {k}a x ex 0\r\nset {k}a x nx xx\r\nttl {k}nosuch\r\nexec\r\n",
          "multi\r\nping\r\necho {k}a\r\nclient getname\r\nclient setname x\r\nclient getname\r\nexec\r\n",
          "multi\r\nexec\r\nexec\r\nwatch\r\nunwatch\r\nunwatch x\r\ndiscard\r\n",
          "watch {k}a {k}b\r\nset {k}a 5\r\nmulti\r\nset {k}b 1\r\nping\r\nexec\r\nget {k}b\r\nmulti\r\nping\r\nexec\r\n",
          "watch {k}a\r\nunwatch\r\nset {k}a 6\r\nmulti\r\nget {k}a\r\nexec\r\nwatch {k}a\r\nmulti\r\nget {k}a\r\nexec\r\n",
          "watch {k}a\r\nset {k}a 7\r\nmulti\r\ndiscard\r\nmulti\r\nget {k}a\r\nexec\r\n",
          "set {k}a 1\r\nwatch {k}a\r\nwatch {k}a {k}a\r\ndel {k}a\r\nmulti\r\nexec\r\nwatch {k}a\r\ndel {k}a\r\nmulti\r\nexec\r\n",
          "set {k}a 1\r\nwatch {k}a\r\nincrby {k}a 0\r\nmulti\r\nget {k}a\r\nexec\r\n",
          "multi\r\nsave\r\nexec\r\nmulti\r\nshutdown abort\r\nexec\r\n",
          "role\r\nrole x\r\ncommand info role\r\n",
          """
          del s l
          sadd s 10 9 b a c
          rpush l b a
          object encoding s
          object encoding l
          eval "return redis.call('sort', 's', 'by', 'nosort')" 1 s
          eval "return redis.call('sort_ro', 's', 'by', 'nosort', 'desc', 'limit', 1, 3)" 0
          eval "return redis.call('sort', 'l', 'by', 'nosort')" 1 l
          eval "return {redis.call('wait', 0, 0), redis.call('waitaof', 0, 0, 0), type(os.clock())}" 0
          eval "return {redis.call('blpop', 'none', 'l', 0), redis.call('bzpopmin', 'none', 0)}" 0
          """,
          """
          acl setuser u reset on nopass +@all -del ~a* &a*
          acl dryrun u del a
          acl dryrun u get b
          auth u any
          del a
          get b
          publish b c
          eval "return redis.call('del', 'a')" 1 a
          eval "return redis.pcall('get', 'b')" 0
          """,
          "POST / HTTP/1.1\r\nHost: a\r\n\r\n",
          "ping\r\nhost: a\r\nping\r\n");

  /** All that comes back. A server that closes with unread bytes also resets the connection. */
  static String talk(InetSocketAddress address, String stream) throws IOException {
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    try (RawClient client = new RawClient(address)) {
      try {
        client.send(stream);
        client.socket.shutdownOutput();
      } catch (SocketException reset) {
        // The answer has arrived before the reset, and can still be read.
      }
      try {
        client.socket.getInputStream().transferTo(answer);
      } catch (SocketException reset) {
        // Timing decides whether the answer ends in a reset or in good order.
      }
    }
    return answer.toString(StandardCharsets.ISO_8859_1);
  }

  @Test
  void theSameBytesGetTheSameAnswer(@TempDir Path directory) throws Exception {
    try (RealRedis redis = RealRedis.start(directory);
        TestServer server = new TestServer()) {
      server.config.protoMaxBulkLenBytes = 512L << 20;
      List<String> differences = new ArrayList<>();
      for (String stream : STREAMS) {
        for (String prefix : List.of("", "HELLO 3\r\n")) {
          String expected =
              withoutGreeting(talk(redis.address(), prefix + stream + "\r\nQUIT\r\n"));
          String got = withoutGreeting(talk(server.address, prefix + stream + "\r\nQUIT\r\n"));
          if (!expected.equals(got)) {
            differences.add(
                cut(prefix + stream) + "\nredis: " + cut(expected) + "\nhere:  " + cut(got));
          }
        }
      }
      assertEquals(List.of(), differences);
      // Not in a pipeline: Redis 7.4 drops this error if earlier replies are unsent.
      for (String line : List.of("auth a b", "hello 2 auth nobody x")) {
        assertEquals(redis.run(line.split(" ")), talk(server.address, line + "\r\n"));
      }
    }
  }

  private static String cut(String text) {
    return text.substring(0, Math.min(900, text.length()));
  }

  /** The answer to HELLO has a version and an id. */
  static String withoutGreeting(String answer) {
    return answer.replaceFirst("(?s)^%7\r\n.*?modules\r\n\\*0\r\n", "");
  }
}
