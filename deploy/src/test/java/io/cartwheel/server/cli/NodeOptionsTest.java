package io.cartwheel.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.server.client.ServerUrl;
import io.cartwheel.server.support.UserError;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Which of the options and variables wins. Nothing connects. */
class NodeOptionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          URL=                         | -p 1                | redis://127.0.0.1:1 | auth
          URL=rediss://ops:pw@a:1      | -h b                | rediss://ops:@b:1   | pw
          URL=rediss://ops:pw@a:1      | --user me           | rediss://me:@a:1    | auth
          URL=rediss://ops:pw@a:1      | -u redis://b        | redis://b:6379      | auth
          HOST=a PORT=1 USER=u TLS=yes | -p 2                | rediss://u:@a:2     | auth
          HOST=a CACERT=missing        | -u redis://:pw@b:2  | redis://b:2         | pw
          USER=u                       | -p 3 -u rediss://b  | rediss://u:@b:3     | auth
          """)
  void options_overrideTheUrl_whichOverridesTheEnvironment(
      String variables, String args, String url, String password) {
    ServerUrl resolved = resolve(variables, args);
    assertEquals(url, resolved.toString());
    assertEquals(password, resolved.password());
  }

  @ParameterizedTest
  @CsvSource({
    "PORT=secret, CARTWHEEL_CLI_PORT",
    "URL=u:secret@a, CARTWHEEL_CLI_URL",
    "TLS=secret, CARTWHEEL_CLI_TLS",
    "CACERT=missing.crt, missing.crt"
  })
  void wrongVariable_isNamed_withoutPasswords(String variable, String named) {
    String message = assertThrows(UserError.class, () -> resolve(variable, "-h a")).getMessage();
    assertTrue(message.contains(named) && !message.contains("secret"), message);
  }

  private static ServerUrl resolve(String variables, String args) {
    Map<String, String> environment = new HashMap<>(Map.of("REDISCLI_AUTH", "auth"));
    for (String variable : variables.split(" ", -1)) {
      String[] pair = variable.split("=", 2);
      environment.put(Cli.VARIABLE_PREFIX + pair[0], pair[1]);
    }
    NodeOptions node = CommandLine.populateCommand(new NodeOptions(environment), args.split(" "));
    return node.url(node.address());
  }
}
