package io.cartwheel.conformance.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/**
 * An application on the first host that must get no error, and no increment lost or doubled. It is
 * a service, so it also runs through that host's shutdown and from its boot.
 */
@NullMarked
final class CountingClient {
  private static final Path SCRIPT = Path.of("src/test/systemd/counter.sh");

  private static final String UNIT =
      """
      [Unit]
      After=cartwheel-gateway.service
      [Service]
      EnvironmentFile=/etc/default/shop
      StateDirectory=counter
      WorkingDirectory=/var/lib/counter
      ExecStart=bash /usr/local/bin/counter.sh
      KillMode=mixed
      [Install]
      WantedBy=multi-user.target
      """;

  private final Hosts hosts;

  CountingClient(Hosts hosts) {
    this.hosts = hosts;
  }

  void start() throws Exception {
    hosts.write(1, "/usr/local/bin/counter.sh", Files.readString(SCRIPT));
    hosts.write(1, "/etc/systemd/system/counter.service", UNIT);
    hosts.on(1, "sudo systemctl enable --now counter");
    assertCountsOn();
  }

  /** What an operator does between the two runs of a password's rotation. */
  void moveToNewPassword() throws Exception {
    hosts.on(
        1,
        Operator.WITH_PASSWORD
            + """
            echo REDISCLI_AUTH=$REDISCLI_AUTH | sudo tee /etc/default/shop >/dev/null
            sudo systemctl restart counter\
            """);
    assertCountsOn();
  }

  /** Waits for further increments, and fails if there has ever been a wrong reply. */
  void assertCountsOn() throws Exception {
    String before = hosts.on(1, "cat /var/lib/counter/count 2>/dev/null || echo 0");
    hosts.await(
        1, "cd /var/lib/counter; test -e errors || [ \"$(cat count)\" -gt " + before + " ]");
    assertEquals("", hosts.on(1, "cat /var/lib/counter/errors 2>/dev/null || true"));
  }

  /** Returns the last reply. */
  String stop() throws Exception {
    assertCountsOn();
    return hosts.on(
        1, "sudo systemctl stop counter; cd /var/lib/counter; test ! -e errors; cat count");
  }
}
