package io.cartwheel.cluster.message;

import static io.cartwheel.cluster.format.DataFormat.OLDEST_SERVED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cartwheel.cluster.format.StoredVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class LayoutsTest {
  private static final int NEXT = OLDEST_SERVED + 1;
  private static final StoredVersion FINALIZING = new StoredVersion(OLDEST_SERVED, NEXT);
  private static final Message CHANGED = new Control.LostLocks();
  private static final Message ADDED = new Control.AskLosses();

  private final Layouts layouts =
      new Layouts(
          List.of(
              Format.readOnly(1, CHANGED.getClass(), in -> null),
              layout(2, CHANGED.getClass(), OLDEST_SERVED),
              layout(3, CHANGED.getClass(), NEXT),
              layout(4, ADDED.getClass(), NEXT)),
          NEXT);

  @Test
  void newLayout_isSentOnceItsVersionIsActive() {
    assertEquals(2, layouts.of(CHANGED, StoredVersion.at(OLDEST_SERVED)).tag());
    assertEquals(2, layouts.of(CHANGED, FINALIZING).tag());
    assertEquals(3, layouts.of(CHANGED, StoredVersion.at(NEXT)).tag());
  }

  @Test
  void newMessage_canBeSentOnceItsVersionIsRequired() {
    assertNull(layouts.of(ADDED, StoredVersion.at(OLDEST_SERVED)));
    assertEquals(4, layouts.of(ADDED, FINALIZING).tag());
  }

  @Test
  void nodeWithoutAVersion_writesAsAtTheOldestServedOne() {
    assertEquals(2, layouts.of(CHANGED, StoredVersion.at(1)).tag());
    assertNull(layouts.of(ADDED, StoredVersion.at(1)));
  }

  private static <M extends Message> Format<M> layout(int tag, Class<M> type, int firstVersion) {
    return new Format<>(tag, type, (out, message) -> {}, in -> null, firstVersion);
  }
}
