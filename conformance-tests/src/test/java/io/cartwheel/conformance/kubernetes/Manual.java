package io.cartwheel.conformance.kubernetes;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cartwheel.conformance.manual.ManualPage;
import java.io.IOException;

/** A block of commands from the manual's page on Kubernetes, with its placeholders filled in. */
record Manual(String script) {
  /** The only block that contains a text. */
  static Manual blockWith(String part) throws IOException {
    return new Manual(
        ManualPage.read("docs/operating/kubernetes.md")
            .codeBlockWith(part)
            .replace("registry.example.com/cartwheel", Kubernetes.REPOSITORY)
            .replace("image.tag=TAG", "image.tag=test")
            .replace("NAMESPACE", KubernetesTest.NAMESPACE));
  }

  Manual replace(String part, String replacement) {
    assertTrue(script.contains(part), script);
    return new Manual(script.replace(part, replacement));
  }

  /** Adds options behind a part of a command. */
  Manual add(String part, String options) {
    return replace(part, part + " " + options);
  }
}
