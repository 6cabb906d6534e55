package io.cartwheel.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.acl.Account;
import io.cartwheel.server.http.Request.Exposure;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessPolicyTest implements Authenticator {
  private static final int ADMITTED = 200;

  private final AccessPolicy policy = new AccessPolicy(this, List.of("Node-1.example"), "");
  private String password = "";

  private UsersState state = UsersState.KNOWN;

  @Override
  public UsersState usersState() {
    return state;
  }

  @Override
  public Account anonymous() {
    return password.isEmpty() ? Account.NODE : null;
  }

  @Override
  public boolean isNamedUser(String name) {
    return name.equals("alice");
  }

  @Override
  public boolean hasNamedUsers() {
    return true;
  }

  @Override
  public Account authenticate(BasicLogin credentials, InetSocketAddress client) {
    String expected =
        Map.of("default", password, "alice", "wonderland").getOrDefault(credentials.user(), "?");
    return Arrays.equals(credentials.password(), expected.getBytes(UTF_8)) ? Account.NODE : null;
  }

  @Override
  public String denial(Account account, InetSocketAddress client, byte[][] command) {
    return null;
  }

  @Override
  public boolean permits(Account account, byte[][] command) {
    return true;
  }

  private Response refusal(String method, Access access, Exposure exposure, String... headerLines) {
    HttpHeaders headers = new DefaultHttpHeaders().set("Host", "localhost:8379");
    for (String line : headerLines) {
      headers.set(line.split(": ", 2)[0], line.split(": ", 2)[1]);
    }
    return policy.refusal(
        new Request(method, "/", headers, new byte[0], exposure, new InetSocketAddress(0)), access);
  }

  private int status(String method, Access access, Exposure exposure, String... headerLines) {
    Response refusal = refusal(method, access, exposure, headerLines);
    return refusal == null ? ADMITTED : refusal.status();
  }

  @ParameterizedTest
  @CsvSource({
    // access, exposure, without a password set, with one set that the client lacks
    "PUBLIC, REMOTE_CLIENT, 200, 200",
    "PAGE, REMOTE_CLIENT, 200, 200",
    "MONITORING, LOOPBACK_LISTENER, 200, 200",
    "MONITORING, LOOPBACK_CLIENT, 200, 401",
    "MONITORING, REMOTE_CLIENT, 403, 401",
    "DATA, LOOPBACK_LISTENER, 200, 401",
    "DATA, LOOPBACK_CLIENT, 200, 401",
    "DATA, REMOTE_CLIENT, 403, 401"
  })
  void password_isNeededBeyondLoopback_andForDataWhereverItIsSet(
      Access access, Exposure exposure, int withoutPassword, int withPassword) {
    assertEquals(withoutPassword, status("GET", access, exposure));
    password = "secret";
    assertEquals(withPassword, status("GET", access, exposure));
    assertEquals(ADMITTED, status("GET", access, exposure, "Authorization: Bearer secret"));
  }

  @Test
  void everyClientButTheConsole_isChallenged() {
    password = "secret";
    Response toOthers = refusal("GET", Access.DATA, Exposure.REMOTE_CLIENT);
    Response toConsole =
        refusal("GET", Access.DATA, Exposure.REMOTE_CLIENT, "X-Requested-With: console");

    assertEquals(List.of(401, 401), List.of(toOthers.status(), toConsole.status()));
    assertTrue(toOthers.headers().containsKey("WWW-Authenticate"));
    assertFalse(toConsole.headers().containsKey("WWW-Authenticate"));
  }

  @Test
  void basicCredentials_mustBeAUsers() {
    password = "sé:cret";
    assertEquals(ADMITTED, withBasic("default:sé:cret"));
    assertEquals(ADMITTED, withBasic(":sé:cret"));
    for (String wrong : List.of("admin:sé:cret", "default:sé", "default:", "default")) {
      assertEquals(401, withBasic(wrong), wrong);
    }
    for (String odd : List.of("Basic ???", "Basic", "Digest x")) {
      assertEquals(
          401, status("GET", Access.DATA, Exposure.REMOTE_CLIENT, "Authorization: " + odd));
    }
  }

  @Test
  void whileTheDefaultUserIsOpen_otherMachinesAreServedOnlyAsANamedUser() {
    assertEquals(ADMITTED, withBasic("alice:wonderland"));
    assertEquals(401, withBasic("alice:wrong"));
    assertEquals(403, withBasic("default:any"));
    assertEquals(403, withBasic("proxy:any"));
  }

  @Test
  void nodeWithoutItsUsers_servesOnlyWhatNeedsNoLogin() {
    state = UsersState.MISSING;
    assertEquals(503, status("GET", Access.DATA, Exposure.LOOPBACK_LISTENER));
    assertEquals(503, withBasic("alice:wonderland"));
    assertEquals(ADMITTED, status("GET", Access.MONITORING, Exposure.LOOPBACK_LISTENER));
    assertEquals(ADMITTED, status("GET", Access.PUBLIC, Exposure.REMOTE_CLIENT));
  }

  private int withBasic(String pair) {
    String encoded = Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    return status("GET", Access.DATA, Exposure.REMOTE_CLIENT, "Authorization: Basic " + encoded);
  }

  @ParameterizedTest
  @CsvSource({
    "localhost, 200",
    "127.0.0.1:9001, 200",
    "[::1]:9001, 200",
    "[::1], 200",
    "NODE-1.example.:443, 200",
    "other.example, 403",
    "localhost.other.example, 403",
    "127.0.0.1.other.example:9001, 403"
  })
  void host_mustBeAnAddressOrAKnownName_exceptForProbes(String host, int expected) {
    String header = "Host: " + host;
    assertEquals(expected, status("GET", Access.DATA, Exposure.LOOPBACK_LISTENER, header));
    assertEquals(expected, status("GET", Access.MONITORING, Exposure.LOOPBACK_LISTENER, header));
    assertEquals(ADMITTED, status("GET", Access.PUBLIC, Exposure.REMOTE_CLIENT, header));
  }

  @ParameterizedTest
  @CsvSource({
    "application/json, Accept: */*, 200",
    "application/json; charset=utf-8, Sec-Fetch-Site: same-origin, 200",
    "application/json, Origin: http://localhost:8379, 200",
    "application/json, Origin: http://localhost:3000, 403",
    "application/json, Origin: null, 403",
    "application/json, Sec-Fetch-Site: same-site, 403",
    "application/json, Sec-Fetch-Site: cross-site, 403",
    "text/plain; application/json, Accept: */*, 403",
    "application/x-www-form-urlencoded, Accept: */*, 403"
  })
  void post_mustBeJsonFromTheSameOrigin(String type, String header, int expected) {
    assertEquals(
        expected,
        status("POST", Access.DATA, Exposure.LOOPBACK_LISTENER, "Content-Type: " + type, header));
  }
}
