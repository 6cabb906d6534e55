package io.cartwheel.resp.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.resp.fake.LocalSystemDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UserTest {
  private static final CommandCatalog CATALOG =
      new CommandCatalog(
          List.of(
              new CommandCatalog.Command("get", Set.of("read", "fast"), false),
              new CommandCatalog.Command("set", Set.of("write", "slow"), false),
              new CommandCatalog.Command("select", Set.of("connection", "fast"), false),
              new CommandCatalog.Command("config", Set.of("slow"), true),
              new CommandCatalog.Command("config|get", Set.of("admin", "slow"), false),
              new CommandCatalog.Command("config|set", Set.of("admin", "slow"), false)));
  private static final RuleContext CONTEXT = new RuleContext(CATALOG, AclSettings.DEFAULT);

  private static final List<String> RULES =
      Words.split(
          "+@all -@all +@read -@admin +@slow -@fast +get -get +set -set +config -config"
              + " +config|get -config|set +select -select +select|0 +select|1 ~a* %R~b %W~b %R~* ~*"
              + " resetkeys &c &d* &* resetchannels on off >one >two nopass resetpass (+get)"
              + " (+set) clearselectors");

  private static User user(String rules) throws RuleException {
    User user = User.created(0, CONTEXT);
    for (String rule : Words.withSelectorsJoined(Words.split(rules))) {
      user = user.with(rule, CONTEXT);
    }
    return user;
  }

  @ParameterizedTest
  @CsvSource({
    "on nopass allkeys allchannels allcommands, on nopass ~* &* +@all",
    "alldbs +get (alldbs +set), off resetchannels -@all +get (resetchannels -@all +set)",
    "+@all -@array -host: -JSON.SET, off resetchannels +@all -@array -host: -json.set",
    "+stralgo|lcs +script|show, off resetchannels -@all +stralgo|lcs +script|show",
    "%R~a %w~a %W~b, off ~a %W~b resetchannels -@all",
    "+config|get +CONFIG -config|set, off resetchannels -@all +config -config|set",
    "+get -get +@all +set -migrate, off resetchannels +@all +set -migrate",
    "( ~a +get ) &c, off resetchannels &c -@all (~a resetchannels -@all +get)",
    "on nopass ~* (+get) reset, off resetchannels -@all"
  })
  void rules_areShownAsGiven_unlessALaterOneReplacesThem(String rules, String shown)
      throws RuleException {
    assertEquals("user u " + shown, user(rules).line("u"));
  }

  @ParameterizedTest
  @CsvSource({
    "%~a, Syntax error",
    "db=0, Users cannot be limited to databases",
    "(resetdbs), Users cannot be limited to databases",
    "-config.set, Unknown command",
    "%RX~a, Syntax error",
    "%R, Syntax error",
    "(on), Syntax error",
    "+get|, Syntax error",
    "(+get, Unmatched parenthesis",
    "+, Unknown command",
    "+@nothing, Unknown command",
    "-select|0, Unknown command",
    "+config|nothing, Unknown command",
    "+config|get|a, Allowing first-arg",
    "~* ~a, Adding a pattern after",
    "<absent, The password you are trying to remove",
    "'#ABC', The password hash must be"
  })
  void wrongRules_areRefused(String rules, String error) {
    String message = assertThrows(RuleException.class, () -> user(rules)).getMessage();
    assertTrue(message.startsWith(error), message);
  }

  private static User randomUser(SplittableRandom random) {
    User user = User.created(0, CONTEXT);
    for (int i = random.nextInt(12); i > 0; i--) {
      try {
        user = user.with(RULES.get(random.nextInt(RULES.size())), CONTEXT);
      } catch (RuleException afterStar) {
        i++;
      }
    }
    return user;
  }

  private static List<Needs> someCalls() {
    List<Needs> calls = new ArrayList<>();
    for (CommandCatalog.Command command : CATALOG.commands()) {
      for (String word : List.of("0", "1", "a1", "b", "c", "d1")) {
        byte[] name = word.getBytes(ISO_8859_1);
        List<Needs> variants =
            IntStream.range(0, 4)
                .mapToObj(i -> new Needs(command.name(), command.categories(), name))
                .toList();
        variants.get(1).key(name, KeyAccess.READ);
        variants.get(2).key(name, KeyAccess.WRITE);
        variants.get(3).channel(name, false);
        calls.addAll(variants);
      }
    }
    return calls;
  }

  private static boolean allows(User user, Needs needs) {
    return user.permissions().check(needs) == null;
  }

  @Test
  void randomUsers_surviveBothForms_andTheirMergeAllowsOnlyWhatBothAllow() throws RuleException {
    SplittableRandom random = new SplittableRandom(1);
    List<Needs> calls = someCalls();
    for (int i = 0; i < 100; i++) {
      User one = randomUser(random);
      User other = randomUser(random);
      User merged = one.intersection(other, CATALOG);
      String story = one.line("one") + "\n" + other.line("other") + "\n" + merged.line("merged");

      assertTrue(User.decode(merged.encode()).hasSameRules(merged), story);
      assertTrue(user(one.line("u").substring("user u".length())).hasSameRules(one), story);
      boolean isSimple =
          one.permissions().selectors().size() + other.permissions().selectors().size() == 2;
      for (Needs call : calls) {
        boolean isBoth = allows(one, call) && allows(other, call);
        assertTrue(isBoth || !allows(merged, call), story);
        assertTrue(!isBoth || !isSimple || allows(merged, call), story);
      }
      for (String password : List.of("one", "two", "three")) {
        String hash = Passwords.hashOf(password.getBytes(ISO_8859_1));
        assertEquals(
            one.passwords().accept(hash) && other.passwords().accept(hash),
            merged.passwords().accept(hash),
            story);
      }
      assertEquals(one.isEnabled() && other.isEnabled(), merged.isEnabled());
    }
  }

  @Test
  void tombstones_areBounded_andTheOldestGoFirst() {
    LocalSystemDatabase system = new LocalSystemDatabase();
    StoredUsers none = new StoredUsers(CATALOG);
    List<String> names =
        IntStream.range(0, StoredUsers.MAX_TOMBSTONES).mapToObj("u%05d"::formatted).toList();

    for (List<String> deleted : List.of(names, List.of("last"))) {
      system.write(contents -> none.after(contents).changing(Map.of(), deleted), result -> {});
    }

    assertEquals(StoredUsers.MAX_TOMBSTONES, system.contents().entries().size());
    assertFalse(system.contents().entries().containsKey("users/u00000"));
  }

  @Test
  void floodOfFailedLogins_isCounted_andHidesNoCommand() {
    List<String> lines = new ArrayList<>();
    AuditLog audit = new AuditLog(lines::add);
    Origin origin =
        new Origin() {
          @Override
          public String address() {
            return "127.0.0.1:1";
          }

          @Override
          public String infoLine() {
            return "";
          }
        };

    IntStream.range(0, 1_000).forEach(i -> audit.onLoginFailed("x".repeat(10_000), origin));
    audit.onCommand(Account.NODE, origin, new byte[][] {{'A'}});
    audit.onSecond();

    assertEquals(AuditLog.MAX_REFUSALS_PER_SECOND + 2, lines.size());
    assertTrue(lines.get(0).length() < 400);
    assertEquals("seq=22 event=refusals-omitted count=980", lines.get(21));
  }
}
