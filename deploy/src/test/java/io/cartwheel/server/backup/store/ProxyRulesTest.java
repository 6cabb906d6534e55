package io.cartwheel.server.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Only compares text: no name is resolved, and no connection is made. */
class ProxyRulesTest {
  @ParameterizedTest
  @CsvSource({
    "http://my_proxy.test:3128/, my_proxy.test, 3128",
    "a:b%40@my_proxy.test, my_proxy.test, 80",
    "HTTP://[::1]:8080, [::1], 8080"
  })
  void proxy_isParsed(String text, String host, int port) throws IOException {
    ProxyRules rules = ProxyRules.of(Map.of("HTTPS_PROXY", text));

    assertEquals(InetSocketAddress.createUnresolved(host, port), rules.secure().proxy().address());
  }

  @ParameterizedTest
  @ValueSource(strings = {"socks5://a.test", "http://", "a.test:65536", "a.test:x", "http://a:b@"})
  void malformedProxy_isRefused(String text) {
    assertThrows(IOException.class, () -> ProxyRules.of(Map.of("HTTPS_PROXY", text)));
  }

  @ParameterizedTest
  @CsvSource({
    "s3.test:443,     https://bucket.s3.test,  true",
    "s3.test:443,     http://s3.test,          false",
    "s3.test:443,     https://s3.test:9000,    false",
    "S3.test.:80,     http://s3.TEST,          true",
    "*.my_net.test,   https://s_3.my_net.test, true",
    "127.16.0.0/12,   https://127.31.255.1,    true",
    "127.16.0.0/12,   https://127.32.0.1,      false",
    "127.0.0.0/8,     https://localhost,       false",
    "127.0.0.1/33,    https://127.0.0.1,       false",
    "127.0.0.1:9000,  http://127.0.0.1:9000,   true",
    "::1,             https://[0:0::1]:9000,   true",
    "[::1]:443,       https://[::1],           true",
    "[::1]:443,       http://[::1],            false",
    "::/127,          https://[::1],           true",
    "::/0,            https://127.0.0.1,       false",
    "'a/b,, *',       https://s3.test,         true",
    "'',              https://s3.test,         false"
  })
  void noProxy_matchesDomainsPortsAndRanges(String list, URI url, boolean isDirect)
      throws IOException {
    ProxyRules rules = ProxyRules.of(Map.of("HTTP_PROXY", "127.0.0.1:3128", "NO_PROXY", list));

    assertEquals(isDirect, rules.routeTo(url) == null);
  }
}
