package io.cartwheel.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SavedSecretTest {
  private final Map<String, String> sources = new HashMap<>(Map.of("cluster.secret", "first"));
  private final SavedSecret secret =
      new SavedSecret(Map.copyOf(sources), () -> Map.copyOf(sources));

  @Test
  void changedSecret_isUnsavedWheneverItsSourcesLackIt() {
    secret.onAdopted("second");
    assertTrue(secret.isUnsaved());
    save("second", "first");
    assertFalse(secret.isUnsaved());

    save("for a rotation by restarts", "second");
    assertFalse(secret.isUnsaved());
    save("first", "");
    assertTrue(secret.isUnsaved());
  }

  @Test
  void password_hasAFingerprintOnlyIfItCannotBeGuessed() {
    sources.put("requirepass", "a long password, but one that a person has made up");
    secret.refresh();
    assertEquals("", secret.passwordFingerprint());
    sources.put("requirepass", "5e".repeat(24));
    secret.refresh();
    assertEquals(16, secret.passwordFingerprint().length());
  }

  private void save(String current, String old) {
    sources.putAll(Map.of("cluster.secret", current, "cluster.old-secret", old));
    secret.refresh();
  }

  @Test
  void confirmation_holdsForOneSecret() {
    secret.onAdopted("second");
    secret.confirm();
    secret.onAdopted("second");
    assertFalse(secret.isUnsaved());
    secret.onAdopted("third");
    assertTrue(secret.isUnsaved());
  }
}
