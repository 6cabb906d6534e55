package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scheduled backups that go on after a mistaken flush. */
@Tag("slow")
class ShrunkBackupTest extends GatewayFixture {
  private OneNode member;

  private CliRun tool(String words) throws Exception {
    boolean connects = words.startsWith("restore") || words.startsWith("backup create");
    return CliRun.of(
        words.replace("PLACE", directory.resolve("backups").toString())
            + (connects ? " --port " + member.port() : ""));
  }

  private String create(String options) throws Exception {
    return tool("backup create PLACE" + options).text();
  }

  private static String idOf(String output) {
    return output
        .lines()
        .filter(line -> line.matches("backup: \\w+"))
        .findFirst()
        .orElseThrow()
        .replace("backup: ", "");
  }

  @Test
  void lastGoodBackup_isKeptAndNamed_untilTheDropIsAccepted() throws Exception {
    member = member();
    ask(member, "MSET a 1 b 1 c 1 d 1 e 1");
    String good = idOf(create(""));
    ask(member, "FLUSHALL");
    ask(member, "SET a new");

    assertFinds("warning: .* has 1 keys, under half the 5 of backup " + good, create(""));
    String second = create("");
    assertFinds("under half the 5 of backup " + good, second);

    assertFinds("under half the keys of backup " + good, doctor(member, "backup"));
    assertFinds(good + " stays", tool("backup prune PLACE --keep 1").text());
    assertFinds(
        good + " +finished.*\n" + idOf(second) + " +shrunk", tool("backup list PLACE").text());
    CliRun refused = tool("restore PLACE --replace");
    assertEquals(1, refused.code());
    assertFinds("nothing was restored.*" + good, refused.err());
    assertFinds("keys restored: 1", tool("restore PLACE --overwrite --accept-drop").text());
    assertFinds("keys restored: 1", tool("restore PLACE " + idOf(second) + " --overwrite").text());

    assertFalse(create(" --accept-drop").contains("warning"));

    assertFalse(create("").contains("warning"));
    assertEquals("", doctor(member, "backup"));
    assertFinds("keys restored: 1", tool("restore PLACE --overwrite").text());
    assertFinds("backups kept: 1", tool("backup prune PLACE --keep 1").text());
  }

  @Test
  void backup_isGoodAgain_onceHalfTheKeysAreBack() throws Exception {
    member = member();
    ask(member, "MSET a 1 b 1 c 1 d 1");
    create("");
    ask(member, "FLUSHALL");
    assertFinds("under half", create(""));

    ask(member, "MSET a 1 b 1");

    assertFalse(create("").contains("warning"));
    assertEquals("", doctor(member, "backup"));
  }
}
