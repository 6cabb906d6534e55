package io.cartwheel.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class SavedSecretTest {
  private String inSources = "first";
  private final SavedSecret secret = new SavedSecret("first", () -> inSources);

  @Test
  void changedSecret_isUnsavedUntilItsSourcesHaveIt() {
    secret.onAdopted("second");
    assertTrue(secret.isUnsaved());
    inSources = "second";
    secret.refresh();
    assertFalse(secret.isUnsaved());

    inSources = "for a rotation by restarts";
    secret.refresh();
    assertFalse(secret.isUnsaved());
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
