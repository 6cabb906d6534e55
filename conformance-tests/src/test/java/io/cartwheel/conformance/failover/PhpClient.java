package io.cartwheel.conformance.failover;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Predis or phpredis, in a process that must never crash. */
@NullMarked
final class PhpClient implements CountingClient {
  private final Process process;

  PhpClient(Client client, List<Integer> ports) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("php", "src/test/php/failover.php", client.library(), client.way().mode));
    ports.forEach(port -> command.add(port.toString()));
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
  }

  String read(String key) throws IOException {
    return ask("read " + key);
  }

  @Override
  public String count(String key) throws IOException {
    return ask("count " + key);
  }

  private String ask(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
    String answer = process.inputReader().readLine();
    assertNotNull(answer, () -> "PHP has ended with status " + process.onExit().join().exitValue());
    return answer;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
